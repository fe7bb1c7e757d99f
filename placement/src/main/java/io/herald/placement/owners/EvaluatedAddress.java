package io.herald.placement.owners;

import io.herald.model.api.Event;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.PlannedSessions;
import io.herald.model.sessions.MoveEffects;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The result of checking which nodes may announce one address.
 *
 * @param users the Services that use the address, sorted by name
 * @param eligibleNodes the nodes that may announce the address, by rank
 * @param reason why no node may announce the address, if {@code eligibleNodes} is empty. Otherwise
 *     its message tells operators why some Services at the address are not announced, and is empty
 *     if all of them are
 * @param warnings the warning events to publish on the Services
 */
record EvaluatedAddress(
    IpAddress address,
    List<AddressUser> users,
    RankedNodes eligibleNodes,
    Unannounced reason,
    List<Event> warnings) {

  /**
   * Returns whether the connections of all Services at the address are spread over several nodes.
   * Changing the owner of such an address breaks no connection.
   */
  boolean isSpread() {
    return !users.isEmpty() && users.stream().allMatch(user -> user.service().isSpread());
  }

  /** Returns what a takeover could disturb if the given node owns the address. */
  PlannedSessions sessions(Optional<String> owner) {
    return new PlannedSessions(
        MoveEffects.dependingOnOwner(users.stream().map(AddressUser::service).toList(), isSpread()),
        users.stream().allMatch(user -> user.servesOnlyOn(owner)));
  }

  /** Returns whether all Services at the address are among the given ones. */
  boolean isUsedOnlyBy(Set<ServiceKey> services) {
    return users.stream().allMatch(user -> services.contains(user.service().key()));
  }

  /**
   * Returns the named node if it has the label {@code herald.io/retiring} and may keep this address
   * for now, and otherwise empty. Such a node keeps serving the address's existing clients, while
   * the first standby answers new ones. A node never keeps an address whose connections are spread
   * over several nodes, because that address can move without breaking them.
   */
  Optional<EligibleNode> retiring(String node) {
    return eligibleNodes.retiring(node).filter(eligible -> !isSpread());
  }

  /**
   * Returns whether the address has an owner although none of its Services has a serving pod. The
   * owner keeps open connections going, or awaits the first clients of pods that are starting.
   */
  boolean isUnready() {
    return !eligibleNodes.isEmpty() && users.stream().noneMatch(AddressUser::isAnnounced);
  }

  /**
   * Returns whether the address moves to a node that runs its Service's pods. It does if one node
   * has all the pods, or if one of its Services has both {@code trafficDistribution:
   * PreferSameNode} and {@code externalTrafficPolicy: Cluster}.
   */
  boolean followsPods() {
    return eligibleNodes.podNode().isPresent()
        || users.stream()
            .anyMatch(user -> user.requirements().preferredLocalEndpoints().isPresent());
  }

  /**
   * Returns whether a Service at the address has {@code trafficDistribution: PreferSameNode} and
   * only terminating pods on the node.
   */
  boolean hasOnlyTerminatingPodsOn(String node) {
    return users.stream().anyMatch(user -> user.requirements().preferredPodsAreTerminatingOn(node));
  }
}
