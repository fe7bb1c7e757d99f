package io.herald.allocator.spread;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Measures how long states have lasted. A state ends when a pass does not query it. */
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

  /** Ends a pass, and returns whether a state has not lasted long enough yet. */
  boolean endPass() {
    boolean waiting = running;
    since.keySet().retainAll(queriedKeys);
    queriedKeys.clear();
    running = false;
    return waiting;
  }
}
