package io.herald.health.deadnodes.verdict;

import io.herald.runtime.threads.BackOff;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Delays the vote on a node that has repeatedly been declared dead and has returned. Each verdict
 * makes Kubernetes rewrite all Services of the node's pods twice, which delays the endpoints of
 * every other application. Not thread-safe; times are those of {@link System#nanoTime}.
 */
final class Flapping {

  /** The delay after the second wrong verdict. Each further one doubles it. */
  private static final Duration FIRST_DELAY = Duration.ofSeconds(2);

  private static final Duration MAX_DELAY = Duration.ofSeconds(16);

  /** A node's wrong verdicts are forgotten when it has not been silent for this long. */
  private static final Duration MEMORY = Duration.ofMinutes(1);

  private record History(BackOff delays, Duration delay, long returnedAt) {}

  private final Map<String, History> nodes = new HashMap<>();

  /**
   * Records that a silent node has returned.
   *
   * @param wronglyDead whether it had been declared dead, although it has not rebooted
   */
  void recordReturn(String node, boolean wronglyDead, long now) {
    History before = nodes.get(node);
    if (before != null) {
      Duration delay = wronglyDead ? before.delays().next() : before.delay();
      nodes.put(node, new History(before.delays(), delay, now));
    } else if (wronglyDead) {
      nodes.put(node, new History(BackOff.exact(FIRST_DELAY, MAX_DELAY), Duration.ZERO, now));
    }
  }

  /** Returns how long a node that has just fallen silent must stay silent before a vote. */
  Duration delay(String node, long now) {
    nodes.values().removeIf(history -> now - history.returnedAt() >= MEMORY.toNanos());
    History history = nodes.get(node);
    return history == null ? Duration.ZERO : history.delay();
  }
}
