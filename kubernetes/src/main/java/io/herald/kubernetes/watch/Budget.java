package io.herald.kubernetes.watch;

import java.util.Map;
import java.util.Optional;

/**
 * The memory that the allocator may spend on the objects of one kind that tenants can write, and
 * the rules for a namespace that needs more. A {@link Ledger} applies them.
 */
interface Budget<K, V> {
  long bytesPerNamespace();

  /** Returns the limit for all namespaces together, which may change with other kinds' use. */
  long totalBytes();

  /** Receives the bytes that the kept objects use, after each change. */
  default void onUse(long bytes) {}

  /** Returns the namespace that is charged for an object. */
  String namespace(K key);

  /** Estimates the heap that an object causes the allocator to use. */
  long bytes(V value);

  /**
   * Returns whether an object is kept although its namespace is over budget.
   *
   * @param wasKept whether the allocator already knows the object
   */
  boolean isNeeded(V value, boolean wasKept);

  /**
   * Returns the smallest form of a needed object, which is kept even if it does not fit. The result
   * is empty if the object can be left out instead.
   */
  Optional<V> minimum(V value);

  /** Estimates the heap of a map of labels, whose keys and values are ASCII. */
  static long bytesOfLabels(Map<String, String> labels) {
    return labels.entrySet().stream()
        .mapToLong(label -> 100L + label.getKey().length() + label.getValue().length())
        .sum();
  }
}
