package io.herald.bootstrap.http;

import static io.herald.actors.json.Json.array;
import static io.herald.actors.json.Json.field;
import static io.herald.actors.json.Json.object;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonPrimitive;
import io.herald.actors.net.IpAddress;
import io.herald.actors.net.IpFamily;
import io.herald.actors.net.Link;
import io.herald.actors.nodes.NodeView;
import io.herald.actors.plan.Assignment;
import io.herald.actors.plan.Candidate;
import io.herald.actors.plan.Plan;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.protocol.DeadNodeCommand.Withdrawn;
import io.herald.actors.snapshot.NodeFailure;
import io.herald.announcer.hello.PeerView;
import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.announcer.wire.Wire;
import io.herald.announcer.wire.WireProblem;
import io.herald.bgp.node.NodeBgp;
import io.herald.bootstrap.metrics.SpeakerState;
import io.herald.bootstrap.metrics.WithdrawnPods;
import io.herald.bootstrap.metrics.WithdrawnText;
import io.herald.bootstrap.settings.Settings;
import io.herald.datapath.Shares;
import io.herald.datapath.served.ServedRules;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Registers the sections of {@code /state}. They include {@code announced} (this node's addresses),
 * {@code speakers} (all nodes' interfaces), {@code peers} (their liveness), {@code standsInFor}
 * (the nodes whose speaker is down and that this one answers for), {@code downNodes} (the nodes
 * that have not answered since their heartbeats stopped), {@code failedNodes} (the nodes that fail
 * a health check) and {@code wire} (what prevents this node from announcing). {@code connections},
 * the number of connections to the announced and the spread addresses, is served only on request.
 */
public final class StateSections {
  /** The advice for a node that is down. */
  public static final String CHECK_NODE =
      "check whether that node has lost power or its network, hangs, or has Kubernetes stopped";

  private StateSections() {}

  /** Registers the main sections. {@code peers} must return promptly. */
  public static void register(
      StateRegistry state,
      SpeakerState speakerState,
      Optional<Wire> wire,
      Supplier<List<PeerView>> peers) {
    state.section("plan", () -> plan(speakerState.cluster().plan()));
    state.section("announced", () -> array(speakerState.announced(), StateSections::announced));
    state.costlySection("connections", () -> connections(speakerState));
    state.section(
        "speakers",
        () -> array(speakerState.cluster().speakers().values(), StateSections::speaker));
    state.section("peers", () -> peers(peers.get(), speakerState));
    state.section("standsInFor", () -> standsInFor(speakerState.cluster().nodes()));
    state.section("downNodes", () -> downNodes(speakerState.cluster().nodes()));
    state.section("ready", () -> new JsonPrimitive(state.notReady().isEmpty()));
    state.section("failedNodes", () -> failedNodes(speakerState.cluster().nodes()));
    state.section("allocator", () -> AllocatorFormat.write(speakerState.allocator()));
    state.section(
        "wire",
        () ->
            array(wire.map(Wire::problems).orElse(List.<WireProblem>of()), StateSections::problem));
  }

  public static void register(StateRegistry state, WithdrawnPods withdrawnPods) {
    state.section("deadNodes", () -> array(withdrawnPods.dead(), StateSections::deadNode));
  }

  private static JsonElement standsInFor(NodeView nodes) {
    return array(new TreeSet<>(nodes.names(NodeView.Entry::standIn)), node -> node);
  }

  /**
   * A node whose kernel has answered counts as down for a takeover, but may only lack a speaker.
   */
  private static JsonElement downNodes(NodeView nodes) {
    Set<String> down = new TreeSet<>(nodes.down());
    down.retainAll(nodes.names(entry -> entry.hello().isMissed() && !entry.kernelAnswered()));
    return array(down, node -> node);
  }

  private static JsonElement failedNodes(NodeView nodes) {
    return array(
        new TreeMap<>(nodes.failures()).entrySet(),
        one -> failedNode(one.getKey(), one.getValue()));
  }

  private static JsonElement failedNode(String node, NodeFailure failure) {
    return object(
        field("node", node),
        field("check", failure.check().label()),
        field("families", array(failure.families(), IpFamily::toString)),
        field("message", "it " + failure.describe()),
        field("fix", fix(failure.check())));
  }

  private static String fix(NodeFailure.Check check) {
    return switch (check) {
      case FORWARDING -> "check kube-proxy's rules, the firewall and the LAN port of that node";
      case KUBELET -> CHECK_NODE;
    };
  }

  private static JsonElement deadNode(Withdrawn news) {
    return object(
        field("node", news.node()),
        field("at", news.at()),
        field("by", news.by()),
        field("podsWithdrawn", news.pods()),
        field("podsLeft", news.kept()),
        field("message", WithdrawnText.of(news)));
  }

  public static void register(StateRegistry state, Settings settings) {
    String version = StateSections.class.getPackage().getImplementationVersion();
    JsonElement speaker =
        object(
            field("node", settings.node().name()),
            field("version", version == null ? "" : version),
            field("loadBalancerClass", settings.services().loadBalancerClass()),
            field("ignoreExcludeLabel", settings.services().ignoreExcludeLabel()),
            field("honourExcludeLabelStrictly", settings.services().honourExcludeLabelStrictly()),
            field("configMap", settings.services().configMap()),
            field("withdrawDeadEndpoints", settings.kubernetes().withdrawDeadEndpoints()));
    state.section("speaker", () -> speaker);
  }

  public static void register(StateRegistry state, NodeBgp bgp) {
    state.section("bgp", () -> BgpFormat.write(bgp));
  }

  /** Registers {@code spread}: this node's part of the spread addresses. */
  public static void register(
      StateRegistry state, Supplier<List<Shares.Share>> shares, Supplier<String> problem) {
    state.section(
        "spread",
        () ->
            object(
                field("problem", problem.get()),
                field("addresses", array(shares.get(), StateSections::share))));
  }

  /** Registers {@code rules}: the skipped pods, ping, and the rules that cannot be loaded. */
  public static void registerRules(StateRegistry state, Supplier<ServedRules.Status> status) {
    state.section("rules", () -> rules(status.get()));
  }

  private static JsonElement rules(ServedRules.Status status) {
    return object(
        field("pinged", status.pinged()),
        field(
            "skipped",
            array(
                status.skippedPods().entrySet(),
                each ->
                    object(
                        field("address", each.getKey()), field("pods", each.getValue().size())))),
        field(
            "failures",
            array(
                status.problems().entrySet(),
                each -> object(field("purpose", each.getKey()), field("error", each.getValue())))));
  }

  private static JsonElement share(Shares.Share share) {
    return object(
        field("address", share.address()),
        field("percent", Math.round(100 * share.ratio())),
        field("packets", share.traffic().packets()),
        field("bytes", share.traffic().bytes()));
  }

  private static JsonElement plan(Plan plan) {
    return object(
        field("version", version(plan)),
        field("assignments", array(plan.assignments().values(), StateSections::assignment)),
        field("pools", plan.pools()));
  }

  private static JsonElement version(Plan plan) {
    return object(
        field("term", plan.version().term()), field("sequence", plan.version().sequence()));
  }

  private static JsonElement assignment(Assignment assignment) {
    return object(
        field("address", assignment.address()),
        field("epoch", assignment.epoch()),
        field("services", assignment.services()),
        field("candidates", array(assignment.candidates(), StateSections::candidate)),
        field("retiring", assignment.retiring()));
  }

  private static JsonElement candidate(Candidate candidate) {
    return object(field("node", candidate.node()), field("interfaces", candidate.links()));
  }

  private static JsonElement connections(SpeakerState speakerState) {
    Set<IpAddress> addresses =
        Stream.concat(
                speakerState.announced().stream().map(AnnouncedAddress::address),
                speakerState.spread().stream())
            .collect(Collectors.toSet());
    OptionalLong open = OpenConnections.count(OpenConnections.TABLE, addresses);
    return open.isPresent() ? new JsonPrimitive(open.getAsLong()) : JsonNull.INSTANCE;
  }

  private static JsonElement announced(AnnouncedAddress one) {
    return object(
        field("address", one.address()),
        field("epoch", one.claim().epoch()),
        field("provisional", one.claim().provisional()),
        field("services", one.assignment().services()));
  }

  private static JsonElement speaker(SpeakerReport report) {
    return object(
        field("node", report.node()),
        field("lane", report.lane()),
        field("leaving", report.leaving()),
        field("forwarding", report.checks().result().label()),
        field("kubeProxy", report.checks().kubeProxy().label()),
        field("interfaces", array(report.links(), StateSections::link)));
  }

  private static JsonElement link(Link link) {
    return object(
        field("name", link.name()),
        field("mac", link.mac()),
        field("carrier", link.carrier()),
        field("arp", link.arp()),
        field("subnets", link.subnets()),
        field("unrouted", link.unrouted()),
        field("memberMacs", link.memberMacs()));
  }

  private static JsonElement peers(Collection<PeerView> peers, SpeakerState speakerState) {
    List<PeerView> ordered =
        peers.stream().sorted(Comparator.comparing(peer -> hostOf(peer))).toList();
    return array(ordered, peer -> peer(peer, nodeAt(hostOf(peer), speakerState)));
  }

  private static JsonElement peer(PeerView peer, String node) {
    return object(
        field("node", node),
        field("address", hostOf(peer)),
        field("status", peer.status().label()),
        field("watched", peer.watched()),
        field("watchesUs", peer.watchesUs()),
        field("listed", peer.listed()));
  }

  private static String hostOf(PeerView peer) {
    return peer.peer().getAddress().getHostAddress();
  }

  /** Returns the name of the node at this host address, or an empty string. */
  private static String nodeAt(String host, SpeakerState speakerState) {
    return speakerState.cluster().speakers().values().stream()
        .filter(report -> report.lane().host().equals(host))
        .map(SpeakerReport::node)
        .findFirst()
        .orElse("");
  }

  private static JsonElement problem(WireProblem problem) {
    return object(
        field("kind", problem.kind().name().toLowerCase(Locale.ROOT)),
        field("subject", problem.subject()),
        field("message", problem.message()),
        field("fix", problem.fix()));
  }
}
