package io.herald.speaker.simulation;

/** Ends a run in which an invariant does not hold. */
public final class Violation extends RuntimeException {
  private static final long serialVersionUID = 1;

  public Violation(String message) {
    super(message);
  }
}
