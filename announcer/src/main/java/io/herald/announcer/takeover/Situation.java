package io.herald.announcer.takeover;

import io.herald.model.nodes.NodeStatus;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The inputs of the decision about one address.
 *
 * @param assignment the plan's entry for the address; empty if no Service holds it
 * @param peers the status of the other nodes; a missing node is {@link NodeStatus#UNKNOWN}. A
 *     speaker is {@link NodeStatus#RESTARTED}, and not the owner, until it has rejoined the cluster
 * @param unableCandidates the other candidates that fail a check, or report no interface with a
 *     carrier for the address
 * @param ownerSettled whether the owner has been {@link NodeStatus#UP} and usable for long enough
 *     to get the address back
 * @param ownClaim this node's claim while it answers, marked if it is in doubt
 * @param resuming whether this node may have answered under the current assignment before it lost
 *     its carrier, was paused or restarted. Another node may have taken over meanwhile
 * @param competitor the highest claim of another node, by {@link ClaimOrder}. It is dropped when it
 *     is no longer repeated or its process has died, or else nobody would answer for the address
 * @param epochSeen the highest known epoch of the address, including this node's; 0 for none
 * @param probe the result of probing the LAN
 * @param carrier whether an interface that the address would be announced on has a carrier
 * @param eligible whether this node may take the address: it passes the checks, has a usable
 *     interface and is not about to stop
 * @param betterCandidates the other candidates that, by their last reports, can carry the address's
 *     traffic better than this node ({@link io.herald.model.report.Fitness})
 * @param hasBetterAlternative whether {@code betterCandidates} has been non-empty for too long
 */
public record Situation(
    String node,
    Optional<Assignment> assignment,
    Map<String, NodeStatus> peers,
    Set<String> unableCandidates,
    boolean ownerSettled,
    Optional<Claim> ownClaim,
    boolean resuming,
    Optional<Claim> competitor,
    long epochSeen,
    WireProbe probe,
    boolean carrier,
    boolean eligible,
    Set<String> betterCandidates,
    boolean hasBetterAlternative) {

  /** The state of {@code other}; this node itself is alive. */
  NodeStatus status(String other) {
    return other.equals(node) ? NodeStatus.UP : peers.getOrDefault(other, NodeStatus.UNKNOWN);
  }

  /** Returns the epoch of this node's claim, or 0 if it has none. */
  long ownEpoch() {
    return ownClaim.map(Claim::epoch).orElse(0L);
  }

  /**
   * Whether the plan gives this node an address that nobody is known to have announced before. If
   * another host has such an address, it keeps it (RFC 5227, 2.1); any other address is in use.
   */
  public boolean isNew() {
    return isUnheard()
        && assignment.filter(plan -> plan.epoch() == Assignment.FIRST_EPOCH).isPresent();
  }

  /**
   * Whether this node knows nothing of an address except that the plan gives it to this node: the
   * address is new, or this process is.
   */
  public boolean isUnheard() {
    return assignment.filter(plan -> plan.isOwnedBy(node)).isPresent()
        && ownClaim.isEmpty()
        && competitorEpoch() == 0;
  }

  /**
   * Whether another candidate can take the address now or soon. One that is out of reach is usually
   * back at once; one that is leaving is not.
   */
  public boolean mayHaveStandby() {
    return assignment.stream()
        .flatMap(plan -> plan.candidates().stream())
        .map(Candidate::node)
        .filter(other -> !other.equals(node) && !unableCandidates.contains(other))
        .anyMatch(other -> status(other) != NodeStatus.LEAVING);
  }

  /** The highest epoch of any claim but this node's present one, valid or not; 0 for none. */
  long competitorEpoch() {
    return Math.max(epochSeen, competitor.map(Claim::epoch).orElse(0L));
  }
}
