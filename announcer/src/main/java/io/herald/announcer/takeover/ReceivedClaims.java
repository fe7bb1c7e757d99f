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
final class ReceivedClaims {

  /**
   * How long another node's message that it announces an address stays valid. That node repeats the
   * message on each {@code AnnouncementCore.TICK} until the plan confirms its takeover.
   */
  private static final Duration CLAIM_TTL = Duration.ofSeconds(2);

  /**
   * How long a new plan may take to reach a busy node. The node that took an address over stops
   * repeating that fact once it has the plan. Until this node has the plan too, it must not answer
   * for the address as a stand-in of the previous owner.
   */
  private static final Duration MAX_PLAN_DELAY = Duration.ofSeconds(10);

  private record Received(Claim claim, long at) {}

  private final LongSupplier nanoTime;
  private final Map<IpAddress, Received> claims = new HashMap<>();

  /** The last claims of the nodes that have an outage, and so cannot repeat them. */
  private final Map<IpAddress, Claim> suspended = new HashMap<>();

  ReceivedClaims(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /**
   * Stores another node's message that it announces an address. The message is ignored if this
   * node's {@code own} announcement or a third node's outranks it, because the sender will then
   * yield.
   */
  void record(Claim claim, Optional<Claim> own) {
    // The claim of a silent node counts only by its epoch, because that node cannot object.
    Optional<Claim> silent =
        suspended(claim.address()).filter(last -> last.epoch() > claim.epoch());
    boolean outranked =
        Stream.of(own, current(claim.address()), silent)
            .flatMap(Optional::stream)
            .filter(known -> !known.node().equals(claim.node()))
            .anyMatch(known -> ClaimOrder.outranks(known, claim));
    if (!outranked) {
      suspended.remove(claim.address());
      claims.put(claim.address(), new Received(claim, nanoTime.getAsLong()));
    }
  }

  /** Sets the claims of a node whose speaker has gone down aside; see {@link #suspended}. */
  void suspend(String node) {
    claims.forEach(
        (address, received) -> {
          if (received.claim().node().equals(node)) {
            recent(address).ifPresent(claim -> suspended.put(address, claim));
          }
        });
    claims.values().removeIf(received -> received.claim().node().equals(node));
  }

  /** Forgets the suspended claims of a node whose outage has ended or is proven. */
  void removeSuspended(String node) {
    suspended.values().removeIf(claim -> claim.node().equals(node));
  }

  /** Returns the claim with which a node announced the address until its outage began. */
  Optional<Claim> suspended(IpAddress address) {
    return Optional.ofNullable(suspended.get(address));
  }

  void removeObsolete(Plan plan) {
    claims.values().removeIf(received -> isObsolete(received.claim(), plan));
    suspended.values().removeIf(claim -> isObsolete(claim, plan));
  }

  /**
   * Returns another node's message that it announces the address, if one arrived in the last {@link
   * #CLAIM_TTL}.
   */
  Optional<Claim> current(IpAddress address) {
    return receivedWithin(CLAIM_TTL, address);
  }

  /**
   * Returns another node's message that it announces the address, if one arrived in the last {@link
   * #MAX_PLAN_DELAY}. Unlike {@link #current}, this covers a takeover that has been confirmed by a
   * plan which has not reached this node yet.
   */
  Optional<Claim> recent(IpAddress address) {
    return receivedWithin(MAX_PLAN_DELAY, address);
  }

  private Optional<Claim> receivedWithin(Duration age, IpAddress address) {
    return Optional.ofNullable(claims.get(address))
        .filter(received -> nanoTime.getAsLong() - received.at() < age.toNanos())
        .map(Received::claim);
  }

  /**
   * Returns whether the plan makes {@code claim} obsolete: it has the same epoch or a higher one,
   * or no longer has the address.
   */
  private static boolean isObsolete(Claim claim, Plan plan) {
    return plan.assignment(claim.address())
        .map(assignment -> assignment.epoch() >= claim.epoch())
        .orElse(true);
  }
}
