package io.herald.model.plan;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Maps equal objects to a single instance, as {@link String#intern} does, for as long as that
 * instance is referenced elsewhere. The speaker that runs the allocator also reads its own plan
 * back from replication twice, and three copies of thousands of assignments would fill its memory.
 * Thread-safe.
 */
final class Interner<T> {
  private final Map<T, WeakReference<T>> instances = new WeakHashMap<>();

  /**
   * Returns the interned instance that is equal to {@code value}. If there is none yet, {@code
   * value} becomes that instance.
   */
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
