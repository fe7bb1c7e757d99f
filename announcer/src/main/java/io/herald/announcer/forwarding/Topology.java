package io.herald.announcer.forwarding;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.IpFamily;
import io.herald.actors.net.Link;
import io.herald.actors.net.MacAddress;
import io.herald.actors.nodes.NodeStatus;
import io.herald.actors.nodes.NodeView;
import io.herald.actors.plan.Assignment;
import io.herald.actors.plan.Plan;
import io.herald.actors.plan.ProbeTarget;
import io.herald.actors.plan.SpeakerReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * Which speaker probes which node, and through which interface. All speakers compute the same.
 *
 * @param self this node's name
 */
public record Topology(
    String self, SortedMap<String, SpeakerReport> reports, NodeView nodes, Plan plan) {

  /** Each node is probed by this many others, so the cost does not grow with the cluster. */
  private static final int PROBERS = 2;

  boolean isUp(String node) {
    return node.equals(self) || nodes.status(node) == NodeStatus.UP;
  }

  /** The next speakers by name that share a subnet with this interface of a node. */
  List<String> probers(String node, Link link, IpFamily family) {
    return Stream.of(reports.tailMap(node), reports.headMap(node))
        .flatMap(part -> part.values().stream())
        .filter(other -> !other.node().equals(node) && isUp(other.node()))
        .filter(other -> ProbePath.between(other, node, link, family).isPresent())
        .limit(PROBERS)
        .map(SpeakerReport::node)
        .toList();
  }

  /**
   * Whether this speaker probes a path. While a node's speaker is down, every speaker that may have
   * to take over or stand in probes the node itself.
   */
  boolean isProbed(ProbePath path) {
    NodeView.Entry entry = nodes.entry(path.node());
    if (entry.hello().isMissed()) {
      return entry.kernelAnswered() && nodes.watched().contains(path.node());
    }
    return entry.status().isHeard()
        && reports.get(path.node()).links().stream()
            .filter(link -> link.name().equals(path.link()))
            .anyMatch(link -> probers(path.node(), link, path.family()).contains(self));
  }

  /** Every path from this node, with the targets that the other node should forward on it. */
  Map<ProbePath, List<ProbeTarget>> paths() {
    Map<ProbePath, List<ProbeTarget>> paths = new LinkedHashMap<>();
    SpeakerReport own = reports.get(self);
    for (SpeakerReport other : reports.values()) {
      for (ProbeTarget target : plan.probeTargets()) {
        if (own != null && !other.node().equals(self) && target.isForwardedBy(other.node())) {
          path(own, other, target.address())
              .ifPresent(
                  path -> paths.computeIfAbsent(path, unused -> new ArrayList<>()).add(target));
        }
      }
    }
    return paths;
  }

  /** Uses the interface that has the address in its subnet, or else the first shared one. */
  private static Optional<ProbePath> path(
      SpeakerReport own, SpeakerReport other, IpAddress address) {
    boolean onLink = other.links().stream().anyMatch(link -> link.isOnLink(address));
    return other.links().stream()
        .filter(link -> link.carrier() && (!onLink || link.isOnLink(address)))
        .sorted(Comparator.comparingInt(Link::index))
        .flatMap(link -> ProbePath.between(own, other.node(), link, address.family()).stream())
        .findFirst();
  }

  /**
   * Whether a reply from this MAC address proves that {@code node} forwarded the probe. A node
   * without rules routes the probe on to the node that announces the address, which then replies.
   * Any other sender is a backend with direct server return.
   */
  boolean isForwardedBy(String node, IpAddress address, MacAddress from) {
    if (hasMac(node, from)) {
      return true;
    }
    return !nodes.fails(node, address)
        && plan.assignment(address)
            .flatMap(Assignment::owner)
            .filter(owner -> !hasMac(owner.node(), from))
            .isPresent();
  }

  private boolean hasMac(String node, MacAddress mac) {
    SpeakerReport report = reports.get(node);
    return report != null && report.links().stream().flatMap(Link::macs).anyMatch(mac::equals);
  }

  /** The node that has this address on one of its interfaces. */
  Optional<String> nodeAt(IpAddress address) {
    return reports.values().stream()
        .filter(
            report ->
                report.links().stream()
                    .flatMap(link -> link.subnets().stream())
                    .anyMatch(subnet -> subnet.address().equals(address)))
        .map(SpeakerReport::node)
        .findFirst();
  }

  /** A target that this node announces. Only its own rules can take a connection there. */
  public Optional<ProbeTarget> ownTarget(IpFamily family) {
    return plan.probeTargets().stream()
        .filter(target -> target.address().family() == family)
        .filter(
            target ->
                plan.assignment(target.address())
                    .filter(planned -> planned.isOwnedBy(self))
                    .isPresent())
        .findFirst();
  }
}
