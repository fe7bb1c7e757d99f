package io.herald.model.plan;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Keeps one instance for all equal objects while it is referenced. The allocator's speaker reads
 * its own plan back twice, and copies of thousands of addresses would fill its memory. Thread-safe.
 */
final class Interner<T> {
  private final Map<T, WeakReference<T>> instances = new WeakHashMap<>();

  /** Returns the canonical instance, which is {@code value} if there is none yet. */
  synchronized T of(T value) {
    WeakReference<T> reference = instances.get(value);
    T first = reference == null ? null : reference.get();
    if (first != null) {
      return first;
    }
    instances.put(value, new WeakReference<>(value));
    return value;
  }
}
