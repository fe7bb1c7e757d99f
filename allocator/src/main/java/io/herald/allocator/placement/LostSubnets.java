package io.herald.allocator.placement;

import io.herald.model.config.L2Advertisement;
import io.herald.model.meta.LabelSelector;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.snapshot.Node;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The subnets of Nodes that have lost their speakers. A node needs no address in a pool's subnet if
 * no node has one. But if those that had one are gone, the remaining nodes are probably behind a
 * router, where their announcements reach no client.
 */
final class LostSubnets {

  private final Map<String, Node> nodes;
  private final List<Node> lost;

  LostSubnets(Map<String, Node> nodes, Set<String> liveSpeakers) {
    this.nodes = nodes;
    lost =
        nodes.values().stream()
            .filter(node -> !liveSpeakers.contains(node.name()))
            .sorted(Comparator.comparing(Node::name))
            .toList();
  }

  /** Explains why {@code announcer} probably cannot reach the clients of {@code address}. */
  Optional<Unannounced> objection(
      String announcer, IpAddress address, List<Requirements> requirements) {
    Node own = nodes.get(announcer);
    if (lost.isEmpty() || own == null || isOnLink(own, address, requirements)) {
      return Optional.empty();
    }
    List<String> onLink =
        lost.stream()
            .filter(node -> isOnLink(node, address, requirements))
            .map(Node::name)
            .toList();
    return onLink.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Unannounced(
                Unannounced.Cause.NO_NODE_IN_SUBNET,
                "only nodes outside its subnet are left; those in it have no live speaker: "
                    + String.join(", ", onLink)));
  }

  private static boolean isOnLink(Node node, IpAddress address, List<Requirements> requirements) {
    return node.links().stream()
        .filter(link -> link.isOnLink(address))
        .anyMatch(
            link ->
                requirements.stream()
                    .flatMap(each -> each.advertisements().stream())
                    .anyMatch(selected -> allows(selected.advertisement(), node, link)));
  }

  private static boolean allows(L2Advertisement advertisement, Node node, Link link) {
    return (advertisement.nodeSelectors().isEmpty()
            || LabelSelector.anyMatches(advertisement.nodeSelectors(), node.labels()))
        && (advertisement.interfaces().isEmpty()
            || advertisement.interfaces().contains(link.name()));
  }
}
