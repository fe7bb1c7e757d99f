package io.herald.allocator.placement;

import io.herald.model.config.L2Advertisement;
import io.herald.model.snapshot.Service;
import java.util.List;
import java.util.Optional;

/**
 * One of the Services that use an address.
 *
 * @param requirements its requirements for a node
 * @param obstacle the reason why no node can announce it; empty if there is none
 * @param withoutSpeaker the nodes that have the pods that it requires, but no working speaker
 */
record Demand(
    Service service,
    Requirements requirements,
    Optional<Unannounced> obstacle,
    List<String> withoutSpeaker) {

  boolean isAnnounced() {
    return obstacle.isEmpty();
  }

  /** Explains why the Service is not announced although {@code owner} announces its address. */
  Optional<Unannounced> objection(String owner) {
    if (obstacle.isPresent() || requirements.isMetBy(owner)) {
      return obstacle;
    }
    Refusal refusal = requirements.covers(owner) ? Refusal.NO_LOCAL_ENDPOINT : Refusal.NOT_SELECTED;
    String message = "only from " + owner + ": " + refusal;
    if (!withoutSpeaker.isEmpty()) {
      message += "; " + String.join(", ", withoutSpeaker) + ": " + Refusal.NO_SPEAKER;
    }
    return Optional.of(
        new Unannounced(
            Unannounced.Cause.NO_ELIGIBLE_NODE,
            message,
            Refusal.fixes(List.of(refusal), advertisements())));
  }

  /** Returns the advertisements that cover the address and the Service. */
  List<L2Advertisement> advertisements() {
    return requirements.advertisements().stream().map(SelectedNodes::advertisement).toList();
  }
}
