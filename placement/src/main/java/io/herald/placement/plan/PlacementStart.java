package io.herald.placement.plan;

import java.time.Duration;

/**
 * Decides when a newly started allocator may make its first plan. It waits for a report from every
 * reachable speaker, because a speaker without one would count as dead and lose its addresses. The
 * very first plan of a cluster waits for a speaker on every Node, because the first speaker would
 * otherwise get all addresses and keep them. Either wait ends after {@link #WAIT}. Not thread-safe.
 */
public final class PlacementStart {

  /**
   * How long the allocator's first plan waits for the reports of further speakers, once one speaker
   * has reported.
   */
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

  /**
   * Returns whether the wait for the speakers' reports is over, and the allocator has begun to make
   * plans.
   */
  public boolean hasStarted() {
    return state == State.STARTED;
  }

  /**
   * Returns whether the allocator may make a plan. It never may while no speaker has reported.
   *
   * @param speakers the number of live speakers that have reported
   * @param complete whether all expected speakers have reported
   */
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
