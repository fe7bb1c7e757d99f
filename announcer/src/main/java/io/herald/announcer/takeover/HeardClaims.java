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

/**
 * Stores the claims of other nodes: their messages that they announce an address. For each address
 * it keeps the highest-ranking claim, until that expires or the plan reaches its epoch.
 */
final class HeardClaims {

  /**
   * How long another node's message that it announces an address stays valid. That node repeats the
   * message twice a second until the plan confirms its takeover.
   */
  static final Duration CLAIM_TTL = Duration.ofSeconds(2);

  /**
   * How long a new plan may take to reach a busy node. The node that took an address over stops
   * repeating that fact once it has the plan. Until this node has the plan too, it must not answer
   * for the address as a stand-in of the previous owner.
   */
  private static final Duration MAX_PLAN_DELAY = Duration.ofSeconds(10);

  private record Heard(Claim claim, long at) {}

  private final LongSupplier nanoTime;
  private final Map<IpAddress, Heard> claims = new HashMap<>();

  HeardClaims(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /**
   * Stores another node's message that it announces an address. The message is ignored if this
   * node's {@code own} announcement or a third node's outranks it, because the sender will then
   * yield.
   */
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

  /**
   * Returns another node's message that it announces the address, if one arrived in the last 2 s.
   */
  Optional<Claim> current(IpAddress address) {
    return heardWithin(CLAIM_TTL, address);
  }

  /**
   * Returns another node's message that it announces the address, if one arrived in the last 10 s.
   * Unlike {@link #current}, this covers a takeover that has been confirmed by a plan which has not
   * reached this node yet.
   */
  Optional<Claim> recent(IpAddress address) {
    return heardWithin(MAX_PLAN_DELAY, address);
  }

  private Optional<Claim> heardWithin(Duration age, IpAddress address) {
    return Optional.ofNullable(claims.get(address))
        .filter(heard -> nanoTime.getAsLong() - heard.at() < age.toNanos())
        .map(Heard::claim);
  }

  /**
   * Returns whether the plan makes {@code claim} obsolete: it has the same epoch or a higher one,
   * or no longer has the address.
   */
  private static boolean isSettled(Claim claim, Plan plan) {
    return plan.assignment(claim.address())
        .map(assignment -> assignment.epoch() >= claim.epoch())
        .orElse(true);
  }
}
