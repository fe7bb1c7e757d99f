package io.herald.placement.plan;

import java.time.Duration;

/**
 * Decides when a newly started allocator may make its first plan. It waits for a report from every
 * reachable speaker, because a speaker without one would count as dead and lose its addresses. The
 * very first plan of a cluster waits for a speaker on every Node, because the first speaker would
 * otherwise get all addresses and keep them. Either wait ends after {@link #WAIT}, except in a
 * migration. Not thread-safe.
 */
public final class PlacementStart {

  /**
   * How long the allocator's first plan waits for the reports of further speakers, once one speaker
   * has reported.
   */
  public static final Duration WAIT = Duration.ofSeconds(3);

  /**
   * How many times the wait is repeated for a speaker that is starting on a node from which MetalLB
   * may have announced an address. Giving that address to another node would cut its connections.
   */
  static final int WAITS_IN_A_MIGRATION = 10;

  private int waits;
  private boolean started;

  /** Records that {@link #WAIT} has passed once more. */
  public void endWait() {
    waits++;
  }

  /**
   * Returns whether the wait for the speakers' reports is over, and the allocator has begun to make
   * plans.
   */
  public boolean hasStarted() {
    return started;
  }

  /**
   * Returns whether the allocator may make a plan. It never may while no speaker has reported.
   *
   * @param speakers the number of live speakers that have reported
   * @param complete whether all expected speakers have reported
   * @param migrating whether a speaker is still starting in a cluster that MetalLB has served
   */
  public boolean tryStart(int speakers, boolean complete, boolean migrating) {
    if (speakers == 0) {
      return false;
    }
    started |= complete || waits >= (migrating ? WAITS_IN_A_MIGRATION : 1);
    return started;
  }
}
