package io.herald.health.liveness;

import io.herald.model.nodes.Outage;
import java.time.Duration;

/**
 * How long a node that seems to have failed keeps its addresses.
 *
 * @param delay the wait before every takeover, which only an operator sets
 * @param proof how long a failure must last before it may end sessions
 */
public record TakeoverTiming(Duration delay, Duration proof) {

  /** The timing with which no takeover waits. */
  public static final TakeoverTiming IMMEDIATE = new TakeoverTiming(Duration.ZERO, Duration.ZERO);

  /**
   * Returns the timing with which only harmful takeovers wait. A timeout of zero turns off passing
   * packets between nodes, which makes every takeover harmful, so the default applies then.
   */
  public static TakeoverTiming waitingFor(Duration silentNodeTimeout) {
    return new TakeoverTiming(
        Duration.ZERO, silentNodeTimeout.isZero() ? Outage.DEFAULT_PROOF : silentNodeTimeout);
  }
}
