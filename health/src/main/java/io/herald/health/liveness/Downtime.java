package io.herald.health.liveness;

import io.herald.model.nodes.Outage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The recent outages of a node or an interface. Something that is down for half of a minute is
 * broken, even if each outage is too short to prove that. Not thread-safe; times are those of
 * {@link System#nanoTime}.
 */
public final class Downtime {

  /** The downtime that proves a failure if it accumulates within twice this time. */
  private static final Duration ACCUMULATED_PROOF = Duration.ofSeconds(30);

  private record Period(long from, long until) {}

  private final Deque<Period> periods = new ArrayDeque<>();

  /** Records an outage that has ended. */
  public void add(long from, long until) {
    periods.add(new Period(from, until));
  }

  /**
   * Returns whether the present outage proves a failure.
   *
   * @param proof how long a single outage must last. If the operator has raised it above the
   *     default, the accumulated downtime must be longer in proportion
   */
  public boolean proves(long since, Duration proof, long now) {
    long required = required(proof);
    long start = now - 2 * required;
    expire(proof, now);
    long total = now - since;
    for (Period period : periods) {
      total += Math.min(period.until - period.from, period.until - start);
    }
    return now - since >= proof.toNanos() || total >= required;
  }

  /** Forgets the outages that no longer count, and returns whether none is left. */
  public boolean expire(Duration proof, long now) {
    while (!periods.isEmpty() && now - periods.peek().until >= 2 * required(proof)) {
      periods.remove();
    }
    return periods.isEmpty();
  }

  private static long required(Duration proof) {
    long factor = ACCUMULATED_PROOF.toNanos() / Outage.DEFAULT_PROOF.toNanos();
    return Math.max(ACCUMULATED_PROOF.toNanos(), proof.toNanos() * factor);
  }
}
