package io.herald.allocator.plan;

import java.time.Duration;

/**
 * Decides when a new allocator may first place addresses. A speaker that has not reported yet would
 * count as dead and lose its addresses. And the first speaker of a new cluster would get every
 * address and keep it. So it waits a little for the others. Not thread-safe.
 */
public final class PlacementStart {

  /** How long the first plan waits for further speakers after the first one. */
  public static final Duration WAIT = Duration.ofSeconds(3);

  private enum State {
    WAITING,
    WAIT_OVER,
    STARTED
  }

  private State state = State.WAITING;

  public void endWait() {
    if (state == State.WAITING) {
      state = State.WAIT_OVER;
    }
  }

  /** Whether this term has made plans. */
  public boolean hasStarted() {
    return state == State.STARTED;
  }

  /** Whether a plan may be made; {@code complete} is true once all expected speakers reported. */
  public boolean tryStart(int speakers, boolean complete) {
    if (speakers == 0) {
      return false;
    }
    if (complete || state == State.WAIT_OVER) {
      state = State.STARTED;
    }
    return hasStarted();
  }
}
