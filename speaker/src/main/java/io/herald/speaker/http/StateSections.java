package io.herald.speaker.http;

import static io.herald.model.json.Json.object;
import static io.herald.model.json.Records.write;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.herald.actors.protocol.DeadNodeCommand.Withdrawn;
import io.herald.actors.replication.ClusterState;
import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.announcer.wire.Wire;
import io.herald.announcer.wire.WireProblem;
import io.herald.datapath.AddressRules;
import io.herald.datapath.NodeRules;
import io.herald.datapath.connections.RingStatus;
import io.herald.datapath.connections.Shares;
import io.herald.health.deadnodes.WithdrawnPods;
import io.herald.health.deadnodes.WithdrawnText;
import io.herald.health.heartbeat.PeerView;
import io.herald.health.peers.PeerViews;
import io.herald.model.json.Records;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeView;
import io.herald.model.problem.Problem;
import io.herald.model.report.CheckReport;
import io.herald.model.report.DataPlane;
import io.herald.model.report.SpeakerReport;
import io.herald.model.state.FailedNode;
import io.herald.model.state.NodeProblems;
import io.herald.model.state.PlanEntry;
import io.herald.model.state.ReportEntry;
import io.herald.model.state.StateDocument;
import io.herald.model.state.StateDocument.Announced;
import io.herald.model.state.StateDocument.DeadNode;
import io.herald.model.state.StateDocument.Failure;
import io.herald.model.state.StateDocument.Peer;
import io.herald.model.state.StateDocument.PodProbe;
import io.herald.model.state.StateDocument.Rules;
import io.herald.model.state.StateDocument.Share;
import io.herald.model.state.StateDocument.Skipped;
import io.herald.model.state.StateDocument.Spread;
import io.herald.model.state.StateDocument.WireFault;
import io.herald.model.state.StateSection;
import io.herald.runtime.RuntimeKind;
import io.herald.speaker.metrics.SpeakerState;
import io.herald.speaker.settings.Settings;
import io.herald.speaker.settings.SettingsLoader;
import io.herald.view.ReplacedSpeakers;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Registers the sections of {@code /state}, and converts the state of the speaker's components to
 * their JSON form. {@link StateSection} lists the sections.
 */
public final class StateSections {

  /** How long a speaker reports that it has just started. */
  private static final Duration JUST_STARTED = Duration.ofSeconds(20);

  private StateSections() {}

  /**
   * Registers the sections of {@code /state} about the plan, this node's announcements and
   * interfaces, the allocator, and the other speakers and nodes.
   *
   * @param peers returns the heartbeat status of the other speakers. It is called for each request,
   *     so it must return promptly.
   */
  public static void register(
      StateRegistry state,
      String node,
      SpeakerState speaker,
      Optional<Wire> wire,
      Supplier<List<PeerView>> peers) {
    ClusterState cluster = speaker.cluster();
    state.section(
        StateSection.PLAN,
        () -> write(PlanEntry.of(cluster.plan(), cluster.speakers(), cluster.nodes())));
    state.section(
        StateSection.ANNOUNCED, () -> each(speaker.announced(), StateSections::announced));
    state.section(
        StateSection.CONNECTIONS,
        () -> connections(node, speaker, wire).map(StateSections::total).orElse(JsonNull.INSTANCE));
    state.section(
        StateSection.CONNECTIONS_BY_ADDRESS,
        () ->
            connections(node, speaker, wire)
                .map(StateSections::byAddress)
                .orElse(JsonNull.INSTANCE));
    state.section(StateSection.SPEAKERS, () -> each(cluster.speakers().values(), ReportEntry::of));
    state.section(StateSection.PEERS, () -> write(peers(peers.get(), cluster)));
    state.section(
        StateSection.STANDS_IN_FOR,
        () -> write(new TreeSet<>(cluster.nodes().names(NodeView.Entry::standIn))));
    state.section(StateSection.DOWN_NODES, () -> write(downNodes(cluster.nodes())));
    state.section(StateSection.READY, () -> write(state.notReady().isEmpty()));
    state.section(
        StateSection.FAILED_NODES,
        () ->
            each(
                new TreeMap<>(cluster.nodes().failures()).entrySet(),
                entry -> FailedNode.of(entry.getKey(), entry.getValue())));
    state.section(StateSection.ALLOCATOR, () -> AllocatorFormat.write(speaker.allocator()));
    state.section(
        StateSection.WIRE,
        () -> each(wire.map(Wire::problems).orElse(List.of()), StateSections::problem));
    state.section(
        StateSection.DEFAULT_ROUTES,
        () ->
            each(
                wire.map(Wire::defaultLinks).orElse(Map.of()).entrySet(),
                route ->
                    new StateDocument.DefaultRoute(
                        route.getKey().toString(), route.getValue().name())));
  }

  /**
   * Registers the section {@code problems} of {@code /state}, and the suppliers of problems with
   * the allocator's decisions, address conflicts, heartbeats and network interfaces. Also registers
   * the allocator's last decision, which {@code /herald/decision} explains.
   */
  public static void registerProblems(
      StateRegistry state,
      String node,
      SpeakerState speaker,
      Optional<Wire> wire,
      PeerViews peers) {
    state.section(StateSection.PROBLEMS, () -> write(Problem.summarize(state.problems())));
    state.lastDecision(() -> speaker.allocator().decision());
    state.problems("allocator", () -> speaker.allocator().decision().problems());
    state.problems("conflicts", () -> speaker.conflicts(node));
    state.problems(
        "heartbeats",
        () ->
            peers.problems(node, host -> nodesByHost(speaker.cluster()).getOrDefault(host, host)));
    wire.ifPresent(
        open ->
            state.problems(
                "wire",
                () ->
                    NodeProblems.ofInterfaces(
                        node, open.problems().stream().map(StateSections::problem).toList())));
  }

  /**
   * Registers the sections {@code rings} and {@code rules} of {@code /state}, and the problems that
   * follow from them. Both describe Herald's nftables rules on this node; {@code rings} is about
   * those that pass packets to other nodes to keep connections open after an address has moved.
   *
   * @param spreadProblem returns why this node cannot take part in spreading an address's traffic
   *     over several nodes, or an empty string
   */
  public static void registerNodeRules(
      StateRegistry state,
      String node,
      NodeRules rules,
      ClusterState cluster,
      Supplier<String> spreadProblem) {
    state.section(
        StateSection.RINGS,
        () -> {
          RingStatus status = rules.connectionRules().ringStatus();
          return write(rings(status, ciliumDropsProbes(node, cluster.speakers(), status)));
        });
    state.section(StateSection.RULES, () -> write(rules(rules)));
    state.problems("rules", () -> ruleProblems(node, rules, spreadProblem.get()));
    state.problems(
        "probes",
        () -> probeProblems(node, cluster.speakers(), rules.connectionRules().ringStatus()));
    state.problems(
        "copies",
        () -> NodeProblems.ofDroppedCopies(node, rules.connectionRules().droppedCopies()));
    state.problems(
        "silent pods", () -> NodeProblems.ofSilentPods(node, rules.silentPods().report()));
    state.problems(
        "silent ports",
        () ->
            rules.silentPods().isFull()
                ? List.of(NodeProblems.ofTooManySilentPorts(node))
                : List.of());
  }

  /** Returns the problems of the rules and gateways that do not work on this node. */
  public static List<Problem> ruleProblems(String node, NodeRules rules, String spreadProblem) {
    return NodeProblems.ofRules(
        node, rules(rules), rings(rules.connectionRules().ringStatus(), false), spreadProblem);
  }

  /** Returns the warnings that a filter drops this node's probes, unless Cilium explains that. */
  static List<Problem> probeProblems(
      String node, Map<String, SpeakerReport> reports, RingStatus rings) {
    if (ciliumDropsProbes(node, reports, rings)) {
      return List.of();
    }
    return Stream.concat(
            NodeProblems.ofFilteredProbes(node, checks(node, reports).filteredLinks()).stream(),
            NodeProblems.ofBlockedRings(node, rings.blocked()).stream())
        .toList();
  }

  /**
   * Returns whether Cilium seems to drop all of a node's probes. It does that if it translates the
   * Services beside an unused kube-proxy, or before the eBPF program sees them. Use the result only
   * to word messages, because a firewall looks the same.
   */
  private static boolean ciliumDropsProbes(
      String node, Map<String, SpeakerReport> reports, RingStatus rings) {
    DataPlane plane = DataPlane.of(node, reports);
    return (plane.replacesKubeProxy()
            || (plane == DataPlane.CILIUM_AND_KUBE_PROXY
                && !checks(node, reports).provesKubeProxy()))
        && !rings.blocked().isEmpty()
        && rings.rings().stream().allMatch(ring -> ring.nodes().isEmpty());
  }

  private static CheckReport checks(String node, Map<String, SpeakerReport> reports) {
    return Optional.ofNullable(reports.get(node))
        .map(SpeakerReport::checks)
        .orElse(CheckReport.NONE);
  }

  public static void registerReplacedSpeakers(StateRegistry state, ReplacedSpeakers replaced) {
    state.section(StateSection.REPLACED_SPEAKERS, () -> write(replaced.nodes()));
  }

  public static void registerDeadNodes(StateRegistry state, WithdrawnPods withdrawnPods) {
    state.section(
        StateSection.DEAD_NODES, () -> each(withdrawnPods.dead(), StateSections::deadNode));
  }

  public static void registerSpeakerInfo(StateRegistry state, Settings settings) {
    String version = StateSections.class.getPackage().getImplementationVersion();
    long started = System.nanoTime();
    Supplier<JsonElement> speaker =
        () ->
            write(
                new StateDocument.SpeakerInfo(
                    settings.node().name(),
                    version == null ? "" : version,
                    RuntimeKind.current().toString(),
                    settings.services().loadBalancerClass(),
                    settings.services().ignoreExcludeLabel(),
                    settings.services().honourExcludeLabelStrictly(),
                    settings.services().configMap(),
                    settings.kubernetes().withdrawDeadEndpoints(),
                    settings.liveness().takeover().delay().toMillis(),
                    settings.liveness().takeover().proof().toMillis(),
                    System.nanoTime() - started < JUST_STARTED.toNanos()));
    state.section(StateSection.SPEAKER, speaker);
  }

  /**
   * Registers the section {@code variables} of {@code /state}, which is served only to requests
   * that name it. It has the environment variable of every setting, with its value in {@code
   * environment} or null. Undoing a failed rolling update restores the settings from a speaker that
   * was not updated yet, because the ConfigMap keeps no earlier values.
   */
  public static void registerVariables(StateRegistry state, Map<String, String> environment) {
    state.section(
        StateSection.VARIABLES,
        () -> {
          JsonObject variables = new JsonObject();
          SettingsLoader.variables()
              .forEach(name -> variables.addProperty(name, environment.get(name)));
          return variables;
        });
  }

  /**
   * Registers the section {@code spread} of {@code /state}, which has this node's share of the
   * traffic of each address that is spread over several nodes.
   *
   * @param problem returns why this node cannot spread addresses, or an empty string
   */
  public static void registerSpread(
      StateRegistry state, Supplier<List<Shares.Share>> shares, Supplier<String> problem) {
    state.section(
        StateSection.SPREAD,
        () ->
            write(
                new Spread(
                    problem.get(), shares.get().stream().map(StateSections::share).toList())));
  }

  /**
   * Registers the section {@code podProbes} of {@code /state}, which says which pods answer the TCP
   * SYNs with which this speaker tests whether other nodes forward Service traffic.
   */
  public static void registerPodProbes(StateRegistry state, Supplier<List<PodProbe>> probes) {
    state.section(StateSection.POD_PROBES, () -> write(probes.get()));
  }

  private static StateDocument.Rings rings(RingStatus status, boolean droppedByCilium) {
    return new StateDocument.Rings(
        true,
        status.problem(),
        status.rings().stream()
            .map(
                ring -> new StateDocument.Ring(ring.link(), ring.family().toString(), ring.nodes()))
            .toList(),
        droppedByCilium);
  }

  private static <E> JsonElement each(Collection<E> elements, Function<E, Record> entry) {
    return write(elements.stream().map(entry).toList());
  }

  /**
   * Returns the nodes that are down according to their heartbeats and have not answered a TCP probe
   * either. A node whose kernel has answered is left out even if its addresses are taken over,
   * because it may only lack a speaker and should not be reported as down.
   */
  private static Set<String> downNodes(NodeView nodes) {
    Set<String> down = new TreeSet<>(nodes.down());
    down.retainAll(nodes.names(entry -> entry.heartbeat().isMissed() && !entry.kernelAnswered()));
    return down;
  }

  private static DeadNode deadNode(Withdrawn news) {
    return new DeadNode(
        news.node(),
        news.at().toString(),
        news.by(),
        news.pods(),
        news.kept(),
        WithdrawnText.of(news));
  }

  private static Rules rules(NodeRules rules) {
    AddressRules.Status status = rules.addressRules().status();
    Map<String, String> failures = new TreeMap<>(status.problems());
    if (!rules.silentPods().problem().isEmpty()) {
      failures.put("detect silent pods", rules.silentPods().problem());
    }
    return new Rules(
        status.pingableAddresses(),
        status.skippedPods().entrySet().stream()
            .map(entry -> new Skipped(entry.getKey().toString(), entry.getValue().size()))
            .toList(),
        rules.silentPods().report(),
        status.gateways(),
        failures.entrySet().stream()
            .map(entry -> new Failure(entry.getKey(), entry.getValue()))
            .toList(),
        rules.selfTest().result());
  }

  private static Share share(Shares.Share share) {
    return new Share(
        share.address().toString(),
        Math.round(100 * share.ratio()),
        share.traffic().packets(),
        share.traffic().bytes());
  }

  private static Optional<Map<IpAddress, Long>> connections(
      String node, SpeakerState speakerState, Optional<Wire> wire) {
    if (!DataPlane.tracksConnections(node, speakerState.cluster().speakers())) {
      return Optional.empty();
    }
    Set<IpAddress> addresses =
        Stream.concat(
                speakerState.announced().stream().map(AnnouncedAddress::address),
                speakerState.forwardedAddresses().stream())
            .collect(Collectors.toSet());
    return OpenConnections.count(addresses, wire.map(Wire::links).orElse(List.of()));
  }

  private static JsonElement total(Map<IpAddress, Long> counts) {
    return new JsonPrimitive(counts.values().stream().mapToLong(Long::longValue).sum());
  }

  private static JsonElement byAddress(Map<IpAddress, Long> counts) {
    JsonObject object = new JsonObject();
    counts.forEach((address, count) -> object.addProperty(address.toString(), count));
    return object;
  }

  private static Announced announced(AnnouncedAddress announcement) {
    return new Announced(
        announcement.address().toString(),
        announcement.claim().epoch(),
        announcement.claim().provisional(),
        Records.texts(announcement.assignment().services()));
  }

  private static Map<String, String> nodesByHost(ClusterState cluster) {
    Map<String, String> nodes = new HashMap<>();
    cluster
        .speakers()
        .values()
        .forEach(report -> nodes.putIfAbsent(report.memberId().host(), report.node()));
    return nodes;
  }

  private static List<Peer> peers(Collection<PeerView> peers, ClusterState cluster) {
    Map<String, String> nodes = nodesByHost(cluster);
    return peers.stream()
        .map(peer -> peer(peer, nodes))
        .sorted(Comparator.comparing(Peer::address))
        .toList();
  }

  private static Peer peer(PeerView peer, Map<String, String> nodesByHost) {
    String host = peer.peer().getAddress().getHostAddress();
    return new Peer(
        nodesByHost.getOrDefault(host, ""),
        host,
        peer.status().label(),
        peer.watched(),
        peer.watchesUs(),
        peer.listed());
  }

  private static WireFault problem(WireProblem problem) {
    return new WireFault(
        problem.kind().name().toLowerCase(Locale.ROOT),
        problem.subject(),
        problem.message(),
        problem.fix());
  }
}
