package io.herald.placement.incremental;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Holds the small passes against the full pass. While a check is due, each step of a pass decides
 * in both ways from the same input, reports the differences here, and goes on with the full result.
 * Not thread-safe.
 */
public final class PassCheck {
  private final Consumer<String> report;
  private boolean due;
  private long differences;

  /**
   * Creates a check that is not due.
   *
   * @param report receives an example for each step whose results differ
   */
  public PassCheck(Consumer<String> report) {
    this.report = report;
  }

  /** Returns a check for callers that never make it due. */
  public static PassCheck never() {
    return new PassCheck(example -> {});
  }

  public void setDue(boolean next) {
    due = next;
  }

  public boolean isDue() {
    return due;
  }

  /** Counts the facts in which the results of a small and a full pass differ. */
  public void compare(String step, Set<?> small, Set<?> full) {
    Set<?> wrong = without(small, full);
    Set<?> missing = without(full, small);
    if (!wrong.isEmpty() || !missing.isEmpty()) {
      differences += Math.max(wrong.size(), missing.size());
      report.accept(
          "%s: the small pass has %s, and the full pass %s"
              .formatted(step, example(wrong), example(missing)));
    }
  }

  public long differences() {
    return differences;
  }

  private static Set<?> without(Set<?> facts, Set<?> others) {
    Set<Object> rest = new HashSet<>(facts);
    rest.removeAll(others);
    return rest;
  }

  private static String example(Set<?> facts) {
    return facts.stream().findAny().map(Object::toString).orElse("nothing");
  }
}
