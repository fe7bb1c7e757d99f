package io.herald.placement.owners;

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
 * Detects that all nodes in an address's subnet have lost their speakers.
 *
 * <p>If no node with a live speaker is in the subnet, any node may announce the address, because a
 * pool does not have to be in a subnet of the nodes. But if some nodes were in the subnet and have
 * gone, the remaining nodes are probably behind a router, where their ARP and NDP answers reach no
 * client. One of them still announces the address, but the Service's condition {@code Announced}
 * becomes {@code False}.
 *
 * <p>The allocator keeps a node's subnets for as long as its Node exists. A new allocator knows
 * only those in the speakers' replicated reports.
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

  /**
   * Returns a reason why {@code announcer} probably cannot reach the clients of {@code address}, if
   * that node is outside the address's subnet while a node without a live speaker is inside.
   * Returns empty otherwise.
   */
  Optional<Unannounced> whyUnserved(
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
                    .flatMap(required -> required.advertisements().stream())
                    .anyMatch(selected -> allows(selected.advertisement(), node, link)));
  }

  private static boolean allows(L2Advertisement advertisement, Node node, Link link) {
    return (advertisement.nodeSelectors().isEmpty()
            || LabelSelector.anyMatches(advertisement.nodeSelectors(), node.labels()))
        && (advertisement.interfaces().isEmpty()
            || advertisement.interfaces().contains(link.name()));
  }
}
