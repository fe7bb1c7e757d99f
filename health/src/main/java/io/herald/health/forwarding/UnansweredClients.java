package io.herald.health.forwarding;

import io.herald.health.forwarding.ClientWatch.Sample;
import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import io.herald.model.plan.Plan;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Decides whether the clients of a suspected node prove that it forwards nothing. They do if the
 * node has served none of them for the time that proves a failure, although they kept trying for
 * half of that time. Only the suspected IP families count, because a kernel can stop forwarding
 * just one. Not thread-safe; times are those of {@link System#nanoTime}.
 */
final class UnansweredClients {
  /** Attempts that are further apart do not add up, because each may be a single lost packet. */
  private static final Duration MAX_GAP = Duration.ofSeconds(10);

  private final Duration proof;
  private final Set<IpFamily> proven = EnumSet.noneOf(IpFamily.class);
  private Set<IpFamily> watched = Set.of();

  /** When a client was last served, or else when the observation began. */
  private long servedAt;

  private OptionalLong firstAttempt = OptionalLong.empty();
  private long lastAttempt;

  /**
   * Whether the node has accepted a new connection during the suspicion. The suspicion is wrong
   * then, so clients that fail later have another cause, such as a NetworkPolicy.
   */
  private boolean accepted;

  UnansweredClients(Duration proof) {
    this.proof = proof;
  }

  /** Samples the clients while they can decide a suspicion, and otherwise stops the watch. */
  void observe(ClientWatch watch, Plan plan, Set<IpFamily> suspected, long now) {
    proven.retainAll(suspected);
    Set<IpFamily> open = EnumSet.noneOf(IpFamily.class);
    List<IpRange> pools =
        plan.pools().stream()
            .filter(pool -> suspected.contains(pool.first().family()))
            .filter(pool -> !proven.contains(pool.first().family()))
            .toList();
    pools.forEach(pool -> open.add(pool.first().family()));
    if (!open.equals(watched)) {
      watched = open;
      accepted = false;
      restart(now);
    }
    if (open.isEmpty() || accepted) {
      watch.stop();
    } else {
      record(
          watch.sample(new Plan(plan.version(), plan.assignments(), pools, plan.probeTargets())),
          now);
    }
  }

  private void record(Sample sample, long now) {
    accepted = sample == Sample.ACCEPTED;
    if (sample == Sample.SERVED) {
      restart(now);
    } else if (sample == Sample.UNANSWERED) {
      if (firstAttempt.isEmpty() || now - lastAttempt > MAX_GAP.toNanos()) {
        firstAttempt = OptionalLong.of(now);
      }
      lastAttempt = now;
      if (now - servedAt >= proof.toNanos()
          && now - firstAttempt.getAsLong() >= proof.toNanos() / 2) {
        proven.addAll(watched);
      }
    }
  }

  private void restart(long now) {
    servedAt = now;
    firstAttempt = OptionalLong.empty();
  }

  /** Returns the IP families in which the failure is proven. It is until the suspicion ends. */
  Set<IpFamily> proven() {
    return proven;
  }
}
