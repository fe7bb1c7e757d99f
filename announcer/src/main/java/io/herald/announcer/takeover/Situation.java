package io.herald.announcer.takeover;

import io.herald.model.nodes.NodeStatus;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The facts from which {@link Takeover} decides what this node does about one address. A candidate
 * is the address's owner or one of its standbys, and a {@link Claim} is a node's message that it
 * announces the address.
 *
 * @param node the name of this node
 * @param assignment the plan's entry for the address; empty if no Service holds it
 * @param peers the status of the other nodes; a missing node is {@link NodeStatus#UNKNOWN}. A
 *     restarted speaker is {@link NodeStatus#RESTARTED}, and is passed over as owner, until it has
 *     rejoined the cluster
 * @param unableCandidates the other candidates that fail a health check, or report no interface
 *     with a carrier for the address
 * @param ownerSettled whether the owner has been {@link NodeStatus#UP} with unchanged interfaces
 *     for {@code PeerFacts.SETTLE_TIME}, so that an address which it has handed over goes back if
 *     the plan still says so
 * @param ownClaim this node's claim, or empty if it does not answer for the address
 * @param resuming whether another node may be answering although the plan does not say so. That is
 *     possible after this node lost its carrier, was paused or restarted, and if the previous owner
 *     cannot have received the plan
 * @param competitor the highest claim of another node, by {@link ClaimOrder}. It is dropped when it
 *     is no longer repeated, or else nobody would answer for the address. During an outage of its
 *     node, it stays for as long as a takeover must wait
 * @param epochSeen the highest epoch that any node, including this one, is known to have used for
 *     the address; 0 for none
 * @param probe who answered the last ARP or NDP probe for the address
 * @param carrier whether an interface on which the address would be announced has a carrier
 * @param eligible whether this node may take the address: it passes the health checks, has a usable
 *     interface and is not about to stop
 * @param betterCandidates the other candidates that, by their last reports, have an IP address or a
 *     route that this node lacks, and lack nothing that it has
 * @param lossPersists whether this node has lacked that IP address or route for so long, at least
 *     {@code IpConnectivity.GRACE_PERIOD}, that it should hand the address over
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
    LanProbeState probe,
    boolean carrier,
    boolean eligible,
    Set<String> betterCandidates,
    boolean lossPersists) {

  /** Returns the status of a node. This node itself is always {@link NodeStatus#UP}. */
  NodeStatus status(String other) {
    return other.equals(node) ? NodeStatus.UP : peers.getOrDefault(other, NodeStatus.UNKNOWN);
  }

  /**
   * Returns the epoch with which this node announces the address, or 0 if it does not answer for
   * it.
   */
  long ownEpoch() {
    return ownClaim.map(Claim::epoch).orElse(0L);
  }

  /**
   * Returns whether the plan gives this node an address that no speaker is known to have announced
   * before. If a foreign host turns out to have such an address, that host keeps it (RFC 5227,
   * section 2.1). An address that Herald has announced before is defended instead.
   */
  public boolean isNew() {
    return isOwnedWithoutHistory()
        && assignment.filter(plan -> plan.epoch() == Assignment.FIRST_EPOCH).isPresent();
  }

  /**
   * Returns whether the plan names this node as the owner, and this process knows of no node,
   * including this one, that has announced the address. Either the address is new, or this process
   * has just started.
   */
  public boolean isOwnedWithoutHistory() {
    return assignment.filter(plan -> plan.isOwnedBy(node)).isPresent()
        && ownClaim.isEmpty()
        && highestKnownEpoch() == 0;
  }

  /**
   * Returns whether the owner or a standby, other than this node, could accept a hand-over of the
   * address soon. An unreachable node counts, because it is usually back in a moment. A node whose
   * speaker is shutting down does not.
   */
  public boolean mayHaveStandby() {
    return assignment.stream()
        .flatMap(plan -> plan.candidates().stream())
        .map(Candidate::node)
        .filter(other -> !other.equals(node) && !unableCandidates.contains(other))
        .anyMatch(other -> status(other) != NodeStatus.LEAVING);
  }

  /**
   * Returns the highest epoch that any node is known to have used for the address, even if that
   * node has stopped announcing it since; 0 for none.
   */
  long highestKnownEpoch() {
    return Math.max(epochSeen, competitor.map(Claim::epoch).orElse(0L));
  }
}
