package io.herald.health.forwarding;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Plan;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.report.CheckReport;
import io.herald.model.report.SilentPath;
import io.herald.model.report.SpeakerReport;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which speaker probes which node, and through which interface. All speakers compute the same.
 *
 * @param self this node's name
 * @param calicoEbpf whether this node has Calico's eBPF data plane
 */
public record Topology(
    String self,
    SortedMap<String, SpeakerReport> reports,
    NodeView nodes,
    Plan plan,
    boolean calicoEbpf) {

  /** Each node is probed by this many others, so the cost does not grow with the cluster. */
  private static final int PROBERS = 2;

  public Topology(
      String self, SortedMap<String, SpeakerReport> reports, NodeView nodes, Plan plan) {
    this(self, reports, nodes, plan, false);
  }

  Topology withCalicoEbpf(boolean present) {
    return new Topology(self, reports, nodes, plan, present);
  }

  boolean isUp(String node) {
    return node.equals(self) || nodes.status(node) == NodeStatus.UP;
  }

  boolean hasLostSpeaker(String node) {
    return nodes.entry(node).heartbeat().isMissed();
  }

  boolean announces(String node, IpAddress address) {
    return plan.assignment(address).filter(planned -> planned.isOwnedBy(node)).isPresent();
  }

  /**
   * An eBPF data plane does not forward packets of other hosts to a cluster IP. Cilium drops and
   * reports each one, and Calico routes them in a loop until their TTL ends.
   */
  private List<ProbeTarget> targets() {
    return calicoEbpf || CheckReport.KubeProxy.isReplaced(self, reports)
        ? plan.probeTargets().stream().filter(target -> !target.apiServer()).toList()
        : plan.probeTargets();
  }

  Optional<ProbeTarget> apiServer() {
    return targets().stream().filter(ProbeTarget::apiServer).findFirst();
  }

  boolean isForwardedByAll(IpAddress address) {
    return plan.probeTargets().stream()
        .anyMatch(target -> target.address().equals(address) && target.nodes().isEmpty());
  }

  /** The last result that a node's speaker has reported for it. */
  CheckReport.Result result(String node) {
    SpeakerReport report = reports.get(node);
    return report == null ? CheckReport.Result.NOT_RUN : report.checks().result();
  }

  /** The current findings of a speaker. Those of a speaker that is down are outdated. */
  Stream<SilentPath> findingsOf(String speaker) {
    return Stream.ofNullable(reports.get(speaker))
        .filter(report -> isUp(speaker))
        .flatMap(report -> report.checks().silentPaths().stream());
  }

  /** The current findings of all speakers. */
  Stream<SilentPath> findings() {
    return reports.keySet().stream().flatMap(this::findingsOf);
  }

  /** The next speakers by name that run the check and share a subnet with this interface. */
  List<String> probers(String node, Link link, IpFamily family) {
    return after(node)
        .filter(other -> isUp(other.node()))
        .filter(other -> other.checks().result() != CheckReport.Result.NOT_RUN)
        .filter(other -> ProbePath.between(other, node, link, family).isPresent())
        .limit(PROBERS)
        .map(SpeakerReport::node)
        .toList();
  }

  private Stream<SpeakerReport> after(String node) {
    return Stream.of(reports.tailMap(node), reports.headMap(node))
        .flatMap(part -> part.values().stream())
        .filter(other -> !other.node().equals(node));
  }

  /** Everything that this speaker probes. */
  List<ProbeRoute> routes() {
    Stream<ProbeRoute> regular =
        after(self)
            .filter(this::probesAnyLink)
            .flatMap(other -> targets().stream().flatMap(target -> routes(other, target)))
            .filter(route -> probes(route.node(), route.path().link(), route.path().family()));
    return Stream.concat(regular, apiServer().stream().flatMap(this::extraReference))
        .distinct()
        .toList();
  }

  private boolean probesAnyLink(SpeakerReport other) {
    return other.links().stream()
        .anyMatch(
            link ->
                Stream.of(IpFamily.values()).anyMatch(f -> probes(other.node(), link.name(), f)));
  }

  /**
   * While a node's speaker is down, every speaker that may have to take over or stand in probes the
   * node itself.
   */
  private boolean probes(String node, String link, IpFamily family) {
    NodeView.Entry entry = nodes.entry(node);
    if (entry.heartbeat().isMissed()) {
      return entry.kernelAnswered() && nodes.watched().contains(node);
    }
    return entry.status().isHeard()
        && link(node, link).filter(own -> probers(node, own, family).contains(self)).isPresent();
  }

  /**
   * If all nodes that this speaker probes are silent, it needs another one to compare them with.
   */
  private Stream<ProbeRoute> extraReference(ProbeTarget apiServer) {
    List<SilentPath> own =
        findingsOf(self).filter(path -> path.address().equals(apiServer.address())).toList();
    if (own.size() < PROBERS || own.stream().noneMatch(SilentPath::regression)) {
      return Stream.empty();
    }
    Set<String> silent =
        findings()
            .filter(path -> path.address().equals(apiServer.address()))
            .map(SilentPath::node)
            .collect(Collectors.toSet());
    return after(self)
        .filter(other -> isUp(other.node()) && !silent.contains(other.node()))
        .map(other -> routes(other, apiServer).toList())
        .filter(routes -> !routes.isEmpty())
        .limit(1)
        .flatMap(List::stream);
  }

  private Stream<ProbeRoute> routes(SpeakerReport other, ProbeTarget target) {
    SpeakerReport own = reports.get(self);
    IpFamily family = target.address().family();
    return own == null || !target.isForwardedBy(other.node())
        ? Stream.empty()
        : links(other, target).stream()
            .flatMap(link -> ProbePath.between(own, other.node(), link, family).stream())
            .map(path -> ProbeRoute.of(path, target));
  }

  /**
   * The interfaces through which a node is probed for a target. The API server's Service stands for
   * all pools, so it is probed wherever their traffic arrives.
   */
  List<Link> links(SpeakerReport node, ProbeTarget target) {
    Stream<IpAddress> addresses =
        target.apiServer()
            ? plan.pools().stream().map(range -> range.first())
            : Stream.of(target.address());
    return addresses
        .map(address -> node.links().stream().filter(link -> link.isOnLink(address)).toList())
        .distinct()
        .map(onLink -> onLink.isEmpty() ? node.links() : onLink)
        .flatMap(links -> firstShared(node.node(), links, target.address().family()).stream())
        .distinct()
        .toList();
  }

  private Optional<Link> firstShared(String node, List<Link> links, IpFamily family) {
    return links.stream()
        .filter(Link::carrier)
        .filter(
            link ->
                after(node)
                    .anyMatch(other -> ProbePath.between(other, node, link, family).isPresent()))
        .min(Comparator.comparingInt(Link::index));
  }

  Optional<Link> link(String node, String name) {
    return Stream.ofNullable(reports.get(node))
        .flatMap(report -> report.links().stream())
        .filter(link -> link.name().equals(name))
        .findFirst();
  }

  boolean hasMac(String node, MacAddress mac) {
    SpeakerReport report = reports.get(node);
    return report != null && report.links().stream().flatMap(Link::macs).anyMatch(mac::equals);
  }

  /**
   * Whether a reply from this MAC address counts as an answer through the route's node. A node
   * without rules routes the probe on to another node, which then replies. The announcing node
   * cannot do that, so there another sender is a backend with direct server return.
   */
  boolean isAnswer(ProbeRoute route, MacAddress from) {
    return hasMac(route.node(), from)
        || announces(route.node(), route.address())
        || reports.keySet().stream().noneMatch(node -> hasMac(node, from));
  }
}
