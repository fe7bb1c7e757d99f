package io.herald.placement.spread;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Measures how long states, such as a node being down, have lasted over successive runs of {@link
 * SpreadPlanner}. A state's timer starts with the first call of {@link #hasLasted} for it, and is
 * dropped after a run that makes no such call.
 */
final class StateTimers<K> {
  private final Map<K, Long> since = new HashMap<>();
  private final Set<K> queriedKeys = new HashSet<>();
  private boolean running;

  boolean hasLasted(K state, Duration duration, long now) {
    queriedKeys.add(state);
    boolean lasted = now - since.computeIfAbsent(state, unused -> now) >= duration.toNanos();
    running |= !lasted;
    return lasted;
  }

  /**
   * Ends a run of the planner, and drops the timers that this run has not queried. Returns whether
   * any queried timer has yet to expire, so that the planner must run again.
   */
  boolean endPass() {
    boolean waiting = running;
    since.keySet().retainAll(queriedKeys);
    queriedKeys.clear();
    running = false;
    return waiting;
  }
}
