package io.herald.announcer.takeover;

import io.herald.model.nodes.NodeStatus;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;

/**
 * Decides which node answers which clients while the owner of an address retires: the owner answers
 * clients that know it, its successor answers new ones. The successor has no claim, and is an
 * ordinary standby until the plan makes it the owner.
 */
public final class Retirement {

  private Retirement() {}

  /**
   * Returns the assignment that the owner should follow. When its successor has died, the owner
   * announces the address again and answers everybody, as some clients know only the successor.
   */
  public static Assignment ownersView(Situation situation, Assignment planned) {
    return planned.retiring(
        planned
            .successor()
            .filter(next -> planned.isOwnedBy(situation.node()))
            .filter(next -> !situation.unableCandidates().contains(next.node()))
            .filter(next -> situation.status(next.node()) != NodeStatus.NODE_DOWN)
            .isPresent());
  }

  /**
   * Whether this node is the successor and answers new clients. While the owner's speaker is down
   * it does not, because stand-ins answer all clients.
   */
  public static boolean answersNewClients(Situation situation) {
    return situation
        .assignment()
        .filter(
            planned ->
                planned.successor().map(Candidate::node).stream()
                    .anyMatch(situation.node()::equals))
        .flatMap(Assignment::owner)
        .filter(
            owner ->
                situation.competitor().stream().map(Claim::node).allMatch(owner.node()::equals))
        .map(owner -> situation.status(owner.node()))
        .filter(
            owner ->
                owner != NodeStatus.SPEAKER_DOWN
                    && owner != NodeStatus.NODE_DOWN
                    && owner != NodeStatus.RESTARTED)
        .filter(owner -> situation.ownClaim().isEmpty())
        .filter(owner -> situation.eligible() && situation.carrier())
        .isPresent();
  }
}
