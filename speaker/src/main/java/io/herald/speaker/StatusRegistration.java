package io.herald.speaker;

import io.herald.announcer.wire.Wire;
import io.herald.announcer.wire.WireProblem;
import io.herald.bgp.node.NodeBgp;
import io.herald.bgp.node.RouterProblems;
import io.herald.bootstrap.forming.KnownSpeakers;
import io.herald.bootstrap.keys.SpeakerKeys;
import io.herald.datapath.NodeRules;
import io.herald.datapath.connections.ConnectionRules;
import io.herald.datapath.connections.Shares;
import io.herald.health.peers.PeerViews;
import io.herald.kubernetes.MarkingPermission;
import io.herald.kubernetes.pods.PodList;
import io.herald.model.api.EventReason;
import io.herald.model.net.IpAddress;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.spread.SpreadAddress;
import io.herald.model.state.StateSection;
import io.herald.speaker.allocation.AllocatorWiring;
import io.herald.speaker.events.NodeEvents;
import io.herald.speaker.events.PrematureTakeovers;
import io.herald.speaker.http.BgpFormat;
import io.herald.speaker.http.StateRegistry;
import io.herald.speaker.http.StateSections;
import io.herald.speaker.logs.ErrorCount;
import io.herald.speaker.metrics.AllocatorMetrics;
import io.herald.speaker.metrics.AnnouncementMetrics;
import io.herald.speaker.metrics.BgpMetrics;
import io.herald.speaker.metrics.Catalogue;
import io.herald.speaker.metrics.HeartbeatMetrics;
import io.herald.speaker.metrics.ProblemMetrics;
import io.herald.speaker.metrics.Registrar;
import io.herald.speaker.metrics.SpeakerState;
import io.herald.speaker.metrics.SpreadMetrics;
import io.herald.speaker.metrics.WireMetrics;
import io.herald.speaker.settings.Settings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes the {@link LongLivedComponents} visible to operators and to the kubelet. It registers their
 * health conditions for {@code /ready} and {@code /alive}, their metrics, their sections of {@code
 * /state}, and their problems. That happens once in the life of the process.
 */
final class StatusRegistration {
  private final LongLivedComponents components;
  private final Settings settings;
  private final String node;
  private final StateRegistry state;
  private final Registrar registrar;
  private final SpeakerState speakerState;
  private final Optional<Wire> wire;
  private final PeerViews peers;

  private StatusRegistration(SpeakerContext context, LongLivedComponents components) {
    this.components = components;
    settings = context.settings();
    node = settings.node().name();
    state = context.state();
    registrar = new Registrar(context.metrics());
    speakerState = components.speakerState;
    wire = components.wire();
    peers = new PeerViews(components.heartbeat().service());
  }

  static void register(SpeakerContext context, LongLivedComponents components) {
    var registration = new StatusRegistration(context, components);
    registration.healthConditions(context.keys());
    registration.metrics(context.knownSpeakers());
    registration.stateSections();
    components.nodeRules().ifPresent(registration::nodeRules);
    components.bgp().ifPresent(registration::bgp);
  }

  private void healthConditions(SpeakerKeys keys) {
    state.readiness("wire", () -> wire.map(StatusRegistration::whyCannotAnnounce).orElse(""));
    // Fail the liveness probe if a thread of these components has terminated or is stuck, because
    // only a restart of the container replaces it.
    state.liveness("hello", components.heartbeat().service()::stuck);
    state.liveness("keys", keys::stuck);
    wire.ifPresent(open -> state.liveness("wire", open::stuck));
  }

  /** Returns why no network interface is usable, or an empty string if at least one is. */
  private static String whyCannotAnnounce(Wire wire) {
    return wire.links().isEmpty()
        ? wire.problems().stream().map(WireProblem::toString).collect(Collectors.joining("; "))
        : "";
  }

  private void metrics(KnownSpeakers known) {
    speakerState.announced(components.addresses().announced()::values);
    AllocatorMetrics.register(registrar, speakerState);
    if (settings.kubernetes().enabled() && settings.kubernetes().withdrawDeadEndpoints()) {
      var permission = new MarkingPermission(AllocatorWiring.kubernetesSettings(settings));
      AllocatorMetrics.registerMarkingPermission(registrar, speakerState, permission::isMissing);
    }
    AnnouncementMetrics.register(registrar, speakerState, node);
    prematureTakeovers();
    Duration maxAge = settings.cluster().nonMemberCheckInterval().multipliedBy(3);
    Supplier<PodList> pods =
        () -> known.podsListedSince(Duration.ofNanos(System.nanoTime()).minus(maxAge));
    new ProblemMetrics(node, state::problems, state::state, components.clusterState, pods)
        .register(registrar);
    components.apiTraffic.register(registrar);
    components.dhcpMetrics.register(registrar);
    HeartbeatMetrics.register(registrar, components.heartbeat().service()::stats, peers);
    WireMetrics.register(
        registrar,
        () -> wire.map(Wire::stats).orElse(Map.of()),
        () -> wire.map(Wire::linkStats).orElse(Map.of()),
        () -> wire.map(Wire::problems).orElse(List.of()));
    registrar.value(Catalogue.ALLOCATOR_FAILURES, components.allocatorHealth::failures);
    registrar.value(Catalogue.WITHDRAWN_PODS, components.withdrawnPods::pods);
    registrar.perKey(Catalogue.ERRORS, components.closeOnExit(ErrorCount.begin())::errors);
  }

  private void prematureTakeovers() {
    var premature =
        new PrematureTakeovers(
            settings.node().name(),
            components.clusterState,
            settings.liveness().takeover(),
            message -> NodeEvents.warn(settings, EventReason.PREMATURE_TAKEOVER, message),
            System::nanoTime);
    speakerState.takeoverListener(premature);
    state.problems("takeovers", premature::problems);
    registrar.value(Catalogue.PREMATURE_TAKEOVERS, premature::count);
  }

  private void stateSections() {
    StateSections.register(state, node, speakerState, wire, peers);
    StateSections.registerProblems(state, node, speakerState, wire, peers);
    StateSections.registerDeadNodes(state, components.withdrawnPods);
    StateSections.registerReplacedSpeakers(state, components.replacedSpeakers);
    StateSections.registerSpeakerInfo(state, settings);
    StateSections.registerVariables(state, System.getenv());
  }

  private void nodeRules(NodeRules rules) {
    var shares = new Shares(node, rules.connectionRules());
    Supplier<String> spreadProblem =
        () -> settings.spread().enabled() ? rules.status().problem() : "";
    speakerState.forwardedAddresses(() -> forwardedAddresses(rules.connectionRules()));
    SpreadMetrics.register(
        registrar,
        shares,
        () ->
            StateSections.ruleProblems(node, rules, spreadProblem.get()).stream()
                .filter(problem -> problem.is(ProblemCode.RULES_FAILED))
                .map(Problem::message)
                .findFirst()
                .orElse(""));
    SpreadMetrics.registerAddressRules(registrar, rules.addressRules()::status);
    SpreadMetrics.registerSilentPods(registrar, rules.silentPods()::report);
    StateSections.registerSpread(state, shares, spreadProblem);
    StateSections.registerNodeRules(state, node, rules, components.clusterState, spreadProblem);
  }

  /**
   * Returns the addresses whose connections other nodes may forward to this node. These always
   * include the addresses whose traffic is spread over several nodes. If this node's nftables rules
   * keep connections open after an address has moved, they include all addresses in the plan.
   */
  private List<IpAddress> forwardedAddresses(ConnectionRules rules) {
    Stream<IpAddress> planned =
        rules.ringStatus().rings().isEmpty()
            ? Stream.empty()
            : components.clusterState.plan().assignments().keySet().stream();
    return Stream.concat(rules.spreadAddresses().stream().map(SpreadAddress::address), planned)
        .toList();
  }

  private void bgp(NodeBgp bgp) {
    speakerState.routed(bgp::announced);
    BgpMetrics.register(registrar, bgp);
    state.section(StateSection.BGP, () -> BgpFormat.write(bgp));
    state.problems(
        "bgp", new RouterProblems(bgp, node, settings.node().namespace(), System::nanoTime));
  }
}
