package io.herald.placement.incremental;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Remembers the result of a computation for as long as its inputs stay equal. Not thread-safe. */
public final class LastResult<T> {
  private List<?> inputs = List.of();
  private @Nullable T result;

  /**
   * Returns the result for some immutable inputs, and computes it unless they equal the last ones.
   */
  public T get(List<?> next, Supplier<T> compute) {
    if (result == null || !next.equals(inputs)) {
      result = compute.get();
    }
    inputs = next;
    return result;
  }
}
