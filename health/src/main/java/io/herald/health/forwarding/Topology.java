package io.herald.health.forwarding;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Plan;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.report.CheckReport;
import io.herald.model.report.DataPlane;
import io.herald.model.report.SilentPath;
import io.herald.model.report.SpeakerReport;
import io.herald.model.report.UnansweredPort;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Determines which speaker sends forwarding probes through which node and interface. All speakers
 * compute the same assignment from the speakers' reports and the plan, so they need not coordinate.
 *
 * @param self this node's name
 * @param dataPlane the data plane that this node's interfaces reveal
 */
public record Topology(
    String self,
    SortedMap<String, SpeakerReport> reports,
    NodeView nodes,
    Plan plan,
    DataPlane dataPlane) {

  /**
   * The number of other speakers that probe each node. It is fixed, so that the cost for each node
   * does not grow with the cluster.
   */
  private static final int PROBERS = 2;

  public Topology(
      String self, SortedMap<String, SpeakerReport> reports, NodeView nodes, Plan plan) {
    this(self, reports, nodes, plan, DataPlane.KUBE_PROXY);
  }

  Topology withDataPlane(DataPlane present) {
    return new Topology(self, reports, nodes, plan, present);
  }

  /** Returns whether Cilium forwards the Services on this node in place of kube-proxy. */
  boolean replacesKubeProxy() {
    return DataPlane.of(self, reports).replacesKubeProxy();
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

  boolean isAnnouncedElsewhere(IpAddress address) {
    return plan.assignment(address)
        .filter(planned -> planned.owner().isPresent() && !planned.isOwnedBy(self))
        .isPresent();
  }

  /**
   * Returns the Services to probe. With an eBPF data plane, the API server's Service is left out,
   * because such a data plane does not forward packets from other hosts to a cluster IP. Cilium
   * drops and reports each of them, and Calico routes them in a loop until their TTL expires.
   */
  private List<ProbeTarget> targets() {
    return replacesKubeProxy() || !dataPlane.allows(DataPlane.Feature.NODE_FORWARDING_CHECK)
        ? plan.probeTargets().stream().filter(target -> !target.apiServer()).toList()
        : plan.probeTargets();
  }

  Optional<ProbeTarget> apiServer() {
    return targets().stream().filter(ProbeTarget::apiServer).findFirst();
  }

  /** Returns the API server's Service, even if this speaker does not probe it. */
  Optional<ProbeTarget> plannedApiServer() {
    return plan.probeTargets().stream().filter(ProbeTarget::apiServer).findFirst();
  }

  /** Returns whether a speaker probes the API server's Service through other nodes. */
  boolean probesApiServer(String speaker) {
    return DataPlane.of(speaker, reports).allows(DataPlane.Feature.NODE_FORWARDING_CHECK);
  }

  boolean isForwardedByAll(IpAddress address) {
    return plan.probeTargets().stream()
        .anyMatch(target -> target.address().equals(address) && target.nodes().isEmpty());
  }

  /**
   * Returns the result of the forwarding check that a node's speaker has last reported for its own
   * node.
   */
  CheckReport.Result result(String node) {
    SpeakerReport report = reports.get(node);
    return report == null ? CheckReport.Result.NOT_RUN : report.checks().result();
  }

  /**
   * Returns whether a node reports that its clients get answers on an interface, although probes
   * get none.
   */
  boolean filtersProbes(String node, String link) {
    SpeakerReport report = reports.get(node);
    return report != null && report.checks().filteredLinks().contains(link);
  }

  /** Returns whether the probed node reports that its clients get no answer at a route's port. */
  boolean failsClients(ProbeRoute route) {
    return failingPorts(route.node(), route.address()).contains(route.port());
  }

  /** Returns the ports of an address at which a node reports that its clients get no answer. */
  List<Integer> failingPorts(String node, IpAddress address) {
    return currentChecks(node)
        .flatMap(checks -> checks.failingPorts().stream())
        .filter(port -> port.address().equals(address))
        .map(ProbeTarget::port)
        .toList();
  }

  /** Returns whether a node has the rules from which it learns its {@link #failingPorts}. */
  boolean watchesClients(String node) {
    return DataPlane.of(node, reports).allows(DataPlane.Feature.SKIPPING_PODS)
        && Optional.ofNullable(reports.get(node))
            .flatMap(SpeakerReport::nodeRules)
            .filter(rules -> rules.settled() || rules.problem().isEmpty())
            .isPresent();
  }

  /**
   * Returns whether probes are known not to pass an interface of a node, whatever their Service. An
   * unanswered probe then says nothing about the clients.
   */
  boolean dropsAllProbes(String node, String link) {
    return filtersProbes(node, link)
        || findings()
            .filter(path -> path.node().equals(node) && path.link().equals(link))
            .anyMatch(path -> !path.regression());
  }

  /**
   * Returns the path from this node to the interface on which another node announces an address.
   */
  Optional<ProbePath> pathToOwner(IpAddress address) {
    SpeakerReport own = reports.get(self);
    return plan.assignment(address).flatMap(Assignment::owner).stream()
        .filter(owner -> own != null && !owner.node().equals(self))
        .flatMap(
            owner ->
                announcingLinks(owner, address)
                    .flatMap(
                        link ->
                            ProbePath.between(own, owner.node(), link, address.family()).stream()))
        .findFirst();
  }

  private Stream<Link> announcingLinks(Candidate owner, IpAddress address) {
    List<Link> selected =
        Stream.ofNullable(reports.get(owner.node()))
            .flatMap(report -> report.links().stream())
            .filter(link -> link.carrier() && owner.links().includes(link.name()))
            .toList();
    boolean anyOnLink = selected.stream().anyMatch(link -> link.isOnLink(address));
    return selected.stream().filter(link -> !anyOnLink || link.isOnLink(address));
  }

  /**
   * Returns the unanswered probe paths that the speaker on the node {@code speaker} reports.
   * Returns none if that speaker is down, because its report is then outdated.
   */
  Stream<SilentPath> findingsOf(String speaker) {
    return currentChecks(speaker).flatMap(checks -> checks.silentPaths().stream());
  }

  /**
   * Returns the Service ports that have never answered a speaker's probes through their owners.
   * Returns none if that speaker is down.
   */
  Stream<UnansweredPort> unansweredPortsOf(String speaker) {
    return currentChecks(speaker).flatMap(checks -> checks.unanswered().stream());
  }

  private Stream<CheckReport> currentChecks(String speaker) {
    return Stream.ofNullable(reports.get(speaker))
        .filter(report -> isUp(speaker))
        .map(SpeakerReport::checks);
  }

  /**
   * Returns the findings of every running speaker, one after another. Each finding says that one
   * speaker's probes of a Service through one interface of another node get no answer.
   */
  Stream<SilentPath> findings() {
    return reports.keySet().stream().flatMap(this::findingsOf);
  }

  /**
   * Returns the speakers that probe an interface of {@code node}. A speaker qualifies if it is up,
   * runs the forwarding check and shares a subnet with the interface. The first {@link #PROBERS}
   * such speakers that follow the node in the order of their names are chosen.
   */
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

  /** Returns every combination of Service, node and interface that this speaker has to probe. */
  List<ProbeRoute> routes() {
    Stream<ProbeRoute> regular =
        after(self)
            .filter(this::probesAnyLink)
            .flatMap(other -> targets().stream().flatMap(target -> routes(other, target)))
            .filter(route -> probes(route.node(), route.path().link(), route.path().family()));
    return Stream.of(
            regular,
            apiServer().stream().flatMap(this::extraReference),
            unansweredPortsOf(self).flatMap(this::extraReference))
        .flatMap(routes -> routes)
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
   * Returns whether this speaker probes an interface of another node. Normally only the node's
   * {@link #probers} do. While the node's speaker is down and its kernel answers, every speaker
   * that watches the node probes it, because each may have to take over the node's addresses, or
   * answer ARP and NDP on its behalf.
   */
  private boolean probes(String node, String link, IpFamily family) {
    NodeView.Entry entry = nodes.entry(node);
    if (entry.heartbeat().isMissed()) {
      return entry.kernelAnswered() && nodes.watched().contains(node);
    }
    // Check that this node shares a subnet with the interface before searching for the speakers
    // that probe it. For an interface that no node can reach, such as a private bridge, that search
    // would visit every node.
    SpeakerReport report = reports.get(self);
    return entry.status().hasHeartbeat()
        && report != null
        && link(node, link)
            .filter(own -> ProbePath.between(report, node, own, family).isPresent())
            .filter(own -> probers(node, own, family).contains(self))
            .isPresent();
  }

  /**
   * Returns the routes for probing the API server's Service through one additional node, or none if
   * that is not needed.
   *
   * <p>A speaker normally probes through {@link #PROBERS} other nodes. A node fails the forwarding
   * check only if the Service answers through some other node, because the Service itself may be
   * down. If this speaker gets no answer through any of its usual nodes, it lacks that comparison.
   * It then also probes through the next running node for which no speaker reports unanswered
   * probes of the Service.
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

  /**
   * Returns a route that probes an unanswered port through a node that has a pod of the Service and
   * is not the owner. With {@code externalTrafficPolicy: Local}, the nodes that this speaker
   * normally probes may have no such pod, so it would have nothing to compare the owner with.
   */
  private Stream<ProbeRoute> extraReference(UnansweredPort port) {
    return targets().stream()
        .filter(target -> target.address().equals(port.address()) && target.port() == port.port())
        .flatMap(
            target ->
                after(self)
                    .filter(other -> target.nodes().contains(other.node()))
                    .filter(other -> isUp(other.node()) && !other.node().equals(port.node()))
                    .flatMap(other -> routes(other, target))
                    .limit(1));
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
   * Returns the interfaces of a node through which a Service is probed, preferring those on the
   * subnet of the Service's address. The API server's Service tests the node as a whole, so it is
   * probed on one interface for the subnet of each address pool. The interface of a pool in the
   * other IP family is skipped if the kernel does not use it in the probe's family, because a
   * strict {@code rp_filter} would drop the probes although the clients are served.
   */
  List<Link> links(SpeakerReport node, ProbeTarget target) {
    Stream<IpAddress> addresses =
        target.apiServer()
            ? plan.pools().stream().map(range -> range.first())
            : Stream.of(target.address());
    IpFamily family = target.address().family();
    return addresses
        .map(
            address ->
                node.links().stream()
                    .filter(link -> link.isOnLink(address))
                    .filter(link -> address.family() == family || !link.bypassed().contains(family))
                    .toList())
        .distinct()
        .map(onLink -> onLink.isEmpty() ? node.links() : onLink)
        .flatMap(links -> firstShared(node.node(), links, family).stream())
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
        .min(Link.bestFirst(family));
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
   * Returns whether a reply from the MAC address {@code from} counts as an answer through the
   * probed node. A reply from another node normally does not, because a node without kube-proxy's
   * rules routes the probe on to the address's owner, which then replies. If the probed node is the
   * owner, a reply from any sender counts, because it can then only come from a backend that uses
   * direct server return.
   */
  boolean isAnswer(ProbeRoute route, MacAddress from) {
    return hasMac(route.node(), from)
        || announces(route.node(), route.address())
        || reports.keySet().stream().noneMatch(node -> hasMac(node, from));
  }
}
