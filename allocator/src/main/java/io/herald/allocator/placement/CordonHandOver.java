package io.herald.allocator.placement;

import io.herald.allocator.allocation.Annotations;
import io.herald.model.api.Event;
import io.herald.model.api.EventReason;
import io.herald.model.report.MoveEffects.Effect;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.ServiceAnnotation;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides to which nodes a cordoned node may hand over an address that it has owned since it was
 * cordoned. A cordon is not always followed by a reboot, so the address moves only if no client
 * notices. The same test applies to a node that {@code drain --wait} has labelled as retiring,
 * which keeps its other addresses for their existing clients. An instance is valid for one run of
 * {@link Placement}.
 */
final class CordonHandOver {

  private final Map<String, Node> nodes;
  private final HarmlessMoves moves;

  CordonHandOver(Map<String, Node> nodes, HarmlessMoves moves) {
    this.nodes = nodes;
    this.moves = moves;
  }

  /**
   * Returns the nodes to which {@code owner} may hand over the address because it is cordoned or
   * retiring. The move to them is harmless, and they were not cordoned at the same time. The list
   * is empty if the address must stay, for example because the owner is not cordoned.
   */
  List<EligibleNode> targets(EvaluatedAddress evaluated, String owner) {
    if (evaluated.retiring(owner).isPresent()) {
      return RankedNodes.avoidingCordons(moves.targets(evaluated, owner));
    }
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
  static Stream<Event> movedEvents(PlacedAddress placed, String allocatorNode) {
    String message = "IP \"%s\" has moved: %s".formatted(placed.address(), placed.reason());
    return events(placed, EventReason.NODE_CORDONED, message, allocatorNode);
  }

  /**
   * Returns a {@code StaysOnCordonedNode} event with the reason for each Service at an address
   * whose owner is cordoned. There are none for any other address.
   */
  Stream<Event> stayEvents(PlacedAddress placed, String allocatorNode) {
    return placed.owner().map(owner -> nodes.get(owner.node())).filter(Node::unschedulable).stream()
        .flatMap(
            owner ->
                events(
                    placed,
                    EventReason.STAYS_ON_CORDONED_NODE,
                    "IP \"%s\" stays on %s, which is cordoned, and its connections break if that node goes down: %s"
                        .formatted(
                            placed.address(), owner.name(), whyStays(placed.evaluated(), owner)),
                    allocatorNode));
  }

  private String whyStays(EvaluatedAddress evaluated, Node owner) {
    if (owner.cordon().isEmpty()) {
      return "Herald ignores the cordon, because the node rules cannot pass packets there or herald.node-rules.move-on-cordon is false";
    }
    if (evaluated.users().stream()
        .anyMatch(
            user ->
                Annotations.preferredNode(user.service())
                    .filter(owner.name()::equals)
                    .isPresent())) {
      return "the annotation " + ServiceAnnotation.PREFERRED_NODE.key() + " names the node";
    }
    return evaluated.eligibleNodes().best().stream()
        .filter(
            target ->
                !target.node().equals(owner.name()) && !target.cordoned() && !target.failsCheck())
        .map(target -> moves.effects(evaluated, owner.name(), target))
        .min(Comparator.comparingInt(List::size))
        .map(
            effects ->
                effects.isEmpty()
                    ? "the address came to the node after the cordon, or the other nodes were cordoned with it"
                    : "clients would notice a move; "
                        + effects.stream().map(Effect::text).collect(Collectors.joining("; ")))
        .orElse("no other node is as well suited");
  }

  private static Stream<Event> events(
      PlacedAddress placed, EventReason reason, String message, String allocatorNode) {
    return placed.evaluated().users().stream()
        .map(
            user ->
                new Event(
                    user.service().ref(),
                    Event.Type.NORMAL,
                    reason,
                    message,
                    Event.SPEAKER,
                    allocatorNode));
  }
}
