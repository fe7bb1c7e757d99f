package io.herald.placement.owners;

import io.herald.model.config.L2Advertisement;
import io.herald.model.snapshot.Service;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One of the Services that use an address, with what it requires of the address's owner.
 *
 * @param requirements the conditions that a node must meet to announce the address for this Service
 * @param whyUnannounced a reason why the Service cannot be announced from any node, such as having
 *     no serving endpoints; empty if there is none
 * @param withoutSpeaker for a Service with {@code externalTrafficPolicy: Local}, the nodes that
 *     have a serving pod but no live speaker
 * @param servingNodes the nodes that have a serving pod
 */
record AddressUser(
    Service service,
    Requirements requirements,
    Optional<Unannounced> whyUnannounced,
    List<String> withoutSpeaker,
    Set<String> servingNodes) {

  /** Returns whether no other node than the given one has a serving pod. */
  boolean servesOnlyOn(Optional<String> node) {
    return servingNodes.stream().allMatch(serving -> node.equals(Optional.of(serving)));
  }

  boolean isAnnounced() {
    return whyUnannounced.isEmpty();
  }

  /**
   * Returns the reason why this Service does not count as announced while {@code owner} announces
   * its address, or empty if it does. For example, the owner of a shared address may have no pod of
   * a Service with {@code externalTrafficPolicy: Local}.
   */
  Optional<Unannounced> whyUnannouncedBy(String owner) {
    if (whyUnannounced.isPresent() || requirements.isMetBy(owner)) {
      return whyUnannounced;
    }
    Refusal refusal = requirements.covers(owner) ? Refusal.NO_LOCAL_ENDPOINT : Refusal.NOT_SELECTED;
    String message = "its owner is " + owner + ": " + refusal;
    if (!withoutSpeaker.isEmpty()) {
      message += "; " + String.join(", ", withoutSpeaker) + ": " + Refusal.NO_SPEAKER;
    }
    return Optional.of(
        new Unannounced(
            Unannounced.Cause.NO_ELIGIBLE_NODE,
            message,
            Refusal.fixes(List.of(refusal), advertisements())));
  }

  /** Returns the L2Advertisements that apply to both the address's pool and this Service. */
  List<L2Advertisement> advertisements() {
    return requirements.advertisements().stream().map(SelectedNodes::advertisement).toList();
  }
}
