package io.herald.allocator.placement;

import io.herald.model.api.Event;
import io.herald.model.net.IpAddress;
import io.herald.model.report.RingReport;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.Service;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides to which nodes a cordoned node may hand over an address that it has owned since it was
 * cordoned. A cordon is not always followed by a reboot, so the address moves only if no connection
 * breaks. That requires a new owner that can forward the packets of existing connections to the
 * cordoned node. An instance is valid for one run of {@link Placement}.
 */
final class CordonHandOver {

  private final Map<String, Node> nodes;
  private final Map<String, SpeakerReport> reachable;

  CordonHandOver(PlacementInput input) {
    nodes = input.snapshot().nodes();
    reachable =
        input.speakers().stream()
            .filter(report -> !report.unreachable())
            .collect(
                Collectors.toMap(SpeakerReport::node, report -> report, (first, second) -> first));
  }

  /**
   * Returns the nodes to which {@code owner} may hand over the address because it is cordoned. They
   * have the highest rank, pass their health checks, were not cordoned at the same time, and have
   * verified that they can forward packets to the owner. The list is empty if the address must
   * stay, for example because the owner is not cordoned or a Service has flows that would break.
   */
  List<EligibleNode> targets(EvaluatedAddress evaluated, String owner) {
    return Optional.ofNullable(nodes.get(owner)).flatMap(Node::cordon).stream()
        .filter(cordon -> cordon.addresses().contains(evaluated.address()))
        .filter(cordon -> reachable.containsKey(owner) && hasOnlyMovableTraffic(evaluated))
        .flatMap(
            cordon ->
                evaluated.eligibleNodes().best().stream()
                    .filter(target -> !cordon.overlapping().contains(target.node())))
        .filter(target -> !target.failsCheck() && passesPackets(target, evaluated.address(), owner))
        .toList();
  }

  private static boolean hasOnlyMovableTraffic(EvaluatedAddress evaluated) {
    return evaluated.users().stream()
        .map(AddressUser::service)
        .allMatch(Service::keepsFlowsInAMove);
  }

  private boolean passesPackets(EligibleNode target, IpAddress address, String owner) {
    SpeakerReport report = reachable.get(target.node());
    return report != null
        && RingReport.allReach(report.rings(), target.links(), address.family(), owner);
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
