package io.herald.announcer.takeover;

import io.herald.model.nodes.NodeStatus;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;

/**
 * Decides which node answers which clients while an owner retires, which means that it is being
 * drained with {@code kubectl herald drain --wait}.
 *
 * <p>The owner answers clients that already have its MAC address. Its successor, the first standby,
 * answers new clients with its own. Both nodes forward traffic, so there is no conflict to resolve,
 * and the successor stays a standby until the plan makes it the owner. If the owner dies, a normal
 * takeover follows. The plan has no deadline for this state: the command keeps the time, and then
 * excludes the node with a label.
 */
public final class Retirement {

  private Retirement() {}

  /**
   * Returns the assignment by which an owner that is being drained acts. Normally that is the
   * plan's, and the first standby answers new clients. If that standby is dead or unusable, the
   * {@code retiring} flag is cleared. The owner then announces the address again and answers all
   * clients, because some of them have only that standby's MAC address.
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
   * Returns whether this node is the standby that answers new clients while the owner is being
   * drained. It does not answer while the owner's speaker is down, because stand-ins then answer
   * all clients in the owner's name.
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
