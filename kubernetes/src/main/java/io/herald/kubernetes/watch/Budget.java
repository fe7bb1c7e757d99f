package io.herald.kubernetes.watch;

import java.util.Map;
import java.util.Optional;

/**
 * The memory that the allocator may use to cache the objects of one kind, such as Services, so that
 * tenants cannot exhaust its heap. It also defines what stays cached of a namespace that exceeds
 * its limit. A {@link Ledger} enforces the budget.
 */
interface Budget<K, V> {
  long bytesPerNamespace();

  /**
   * Returns the memory limit for the cached objects of this kind in all namespaces together. It can
   * shrink when the objects of another kind use more.
   */
  long totalBytes();

  /**
   * Receives the estimated memory that the allocator's cached objects of this kind use, whenever
   * one is added, replaced or removed.
   */
  default void onUse(long bytes) {}

  /** Returns the namespace toward whose memory limit the object with this key counts. */
  String namespace(K key);

  /** Estimates the heap that an object causes the allocator to use. */
  long bytes(V value);

  /**
   * Returns whether an object should stay cached although its namespace exceeds its memory limit.
   *
   * @param wasKept whether the allocator already knows the object
   */
  boolean isNeeded(V value, boolean wasKept);

  /**
   * Returns a copy of an object with only its essential fields, which is cached even if its
   * namespace has no memory left. Returns empty if the object may be dropped instead.
   */
  Optional<V> minimum(V value);

  /** Estimates the heap of a map of labels, whose keys and values are ASCII. */
  static long bytesOfLabels(Map<String, String> labels) {
    return labels.entrySet().stream()
        .mapToLong(label -> 100L + label.getKey().length() + label.getValue().length())
        .sum();
  }
}
