package io.herald.allocator.placement;

import io.herald.model.api.Event;
import io.herald.model.snapshot.Node;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides to which nodes a cordoned node may hand over an address that it has owned since it was
 * cordoned. A cordon is not always followed by a reboot, so the address moves only if no connection
 * breaks. That requires a new owner that can forward the packets of existing connections to the
 * cordoned node. An instance is valid for one run of {@link Placement}.
 */
final class CordonHandOver {

  private final Map<String, Node> nodes;
  private final HarmlessMoves moves;

  CordonHandOver(Map<String, Node> nodes, HarmlessMoves moves) {
    this.nodes = nodes;
    this.moves = moves;
  }

  /**
   * Returns the nodes to which {@code owner} may hand over the address because it is cordoned. The
   * move to them is harmless, and they were not cordoned at the same time. The list is empty if the
   * address must stay, for example because the owner is not cordoned.
   */
  List<EligibleNode> targets(EvaluatedAddress evaluated, String owner) {
    return Optional.ofNullable(nodes.get(owner)).flatMap(Node::cordon).stream()
        .filter(cordon -> cordon.addresses().contains(evaluated.address()))
        .flatMap(
            cordon ->
                moves.targets(evaluated, owner).stream()
                    .filter(target -> !cordon.overlapping().contains(target.node())))
        .toList();
  }

  /**
   * Returns a {@code NodeCordoned} event for each Service at an address that has moved away from a
   * cordoned node.
   */
  static Stream<Event> events(PlacedAddress placed, String allocatorNode) {
    String message = "IP \"%s\" has moved: %s".formatted(placed.address(), placed.reason());
    return placed.evaluated().users().stream()
        .map(
            user ->
                new Event(
                    user.service().ref(),
                    Event.Type.NORMAL,
                    "NodeCordoned",
                    message,
                    Event.SPEAKER,
                    allocatorNode));
  }
}
