package io.herald.announcer.takeover;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Plan;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** The best claim of another node on each address, until it expires or the plan catches up. */
final class HeardClaims {

  /** A provisional claim is repeated twice a second, and expires this long after the last. */
  static final Duration CLAIM_TTL = Duration.ofSeconds(2);

  /**
   * A claim is no longer repeated once the plan confirms it. That plan may reach a busy node this
   * much later, and a stand-in for the previous owner must not answer for the address meanwhile.
   */
  private static final Duration MAX_PLAN_DELAY = Duration.ofSeconds(10);

  private record Heard(Claim claim, long at) {}

  private final LongSupplier nanoTime;
  private final Map<IpAddress, Heard> claims = new HashMap<>();

  HeardClaims(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Records a claim, unless a known claim outranks it and its node will therefore yield. */
  void record(Claim claim, Optional<Claim> own) {
    boolean outranked =
        Stream.concat(own.stream(), current(claim.address()).stream())
            .filter(known -> !known.node().equals(claim.node()))
            .anyMatch(known -> ClaimOrder.outranks(known, claim));
    if (!outranked) {
      claims.put(claim.address(), new Heard(claim, nanoTime.getAsLong()));
    }
  }

  void forgetNode(String node) {
    claims.values().removeIf(heard -> heard.claim().node().equals(node));
  }

  void forgetSettled(Plan plan) {
    claims.values().removeIf(heard -> isSettled(heard.claim(), plan));
  }

  /** Returns the claim that another node still repeats. */
  Optional<Claim> current(IpAddress address) {
    return heardWithin(CLAIM_TTL, address);
  }

  /** Returns a current claim, or one that a plan on its way here may have confirmed. */
  Optional<Claim> recent(IpAddress address) {
    return heardWithin(MAX_PLAN_DELAY, address);
  }

  private Optional<Claim> heardWithin(Duration age, IpAddress address) {
    return Optional.ofNullable(claims.get(address))
        .filter(heard -> nanoTime.getAsLong() - heard.at() < age.toNanos())
        .map(Heard::claim);
  }

  /** Whether the plan has the claim's epoch or a higher one. */
  private static boolean isSettled(Claim claim, Plan plan) {
    return plan.assignment(claim.address())
        .map(assignment -> assignment.epoch() >= claim.epoch())
        .orElse(true);
  }
}
