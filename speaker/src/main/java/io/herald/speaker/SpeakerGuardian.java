package io.herald.speaker;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.protocol.DeadNodeCommand;
import io.herald.actors.replication.ReplicatedReports;
import io.herald.actors.replication.ReplicationActors;
import io.herald.actors.supervision.FailureInterceptor;
import io.herald.announcer.AnnouncementController;
import io.herald.announcer.ControllerCommand;
import io.herald.announcer.QuarantineProber;
import io.herald.announcer.wire.ClientCapture;
import io.herald.announcer.wire.Wire;
import io.herald.bootstrap.merge.ClusterMerge;
import io.herald.bootstrap.merge.NonMemberWatch;
import io.herald.dynamicpools.PoolAgent;
import io.herald.health.NodeChecks;
import io.herald.health.NodeFailureDetector;
import io.herald.health.deadnodes.DeadNodes;
import io.herald.health.deadnodes.verdict.Verdicts;
import io.herald.health.neighbor.LanHostProbes;
import io.herald.health.peers.HeartbeatKeys;
import io.herald.health.peers.PeerMessages;
import io.herald.health.probe.KubeProxyHealth;
import io.herald.health.probe.KubeletClient;
import io.herald.kubernetes.ServiceLookup;
import io.herald.kubernetes.endpoints.ApiPodWithdrawal;
import io.herald.model.api.EventReason;
import io.herald.model.api.PodWithdrawal;
import io.herald.model.json.Json;
import io.herald.model.json.Records;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.snapshot.TestedService;
import io.herald.model.state.StateDocument.UnreachableMember;
import io.herald.model.state.StateSection;
import io.herald.packets.capture.PolledCaptures;
import io.herald.runtime.threads.Threads;
import io.herald.speaker.Relays.CheckRelay;
import io.herald.speaker.Relays.EvidenceRelay;
import io.herald.speaker.Relays.HealthRelay;
import io.herald.speaker.Relays.ShardRelay;
import io.herald.speaker.adapters.InMemoryAddressWire;
import io.herald.speaker.adapters.MembershipRelay;
import io.herald.speaker.adapters.OwnReport;
import io.herald.speaker.adapters.PoolWireAdapter;
import io.herald.speaker.adapters.ReplicaRelay;
import io.herald.speaker.adapters.WireRelay;
import io.herald.speaker.allocation.AllocatorWiring;
import io.herald.speaker.events.NodeEvents;
import io.herald.speaker.http.ServiceTests;
import io.herald.speaker.http.StateSections;
import io.herald.speaker.settings.Settings;
import io.herald.speaker.shutdown.NodeCleanup;
import io.herald.speaker.shutdown.Shutdown;
import io.herald.speaker.startup.EssentialChildren;
import io.herald.speaker.startup.ReplicaStartup;
import io.herald.speaker.startup.StandbyReadiness;
import io.herald.speaker.startup.TakeoverGate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The root actor of a speaker's actor system, which starts Herald's other actors and connects them
 * to each other and to the {@link LongLivedComponents}. It starts with the actor system, before the
 * speaker is a cluster member. If one of its children ends, the guardian fails, and {@link
 * SpeakerProcess} replaces the whole actor system.
 *
 * <pre>
 *   allocator ──plan──▶ replicated data ──plan, reports──▶ controller ──▶ one announcer per address
 *       ▲                                                    │   ▲
 *       └───────── announced addresses, conflicts ───────────┘   └── failure detector ◀── heartbeats
 * </pre>
 *
 * <p>An actor reaches another through an {@link ActorRef}, or through an interface that one of the
 * {@link Relays} implements. {@link ReplicaRelay} delivers the plan and the reports, and {@link
 * WireRelay} delivers the events of the packet I/O.
 */
public final class SpeakerGuardian {
  public sealed interface Command {}

  /** A liveness probe, to which the guardian replies {@code true}. */
  public record Ping(ActorRef<Boolean> replyTo) implements Command {}

  /**
   * The dispatcher for the actors that detect node failures. They do not share the default
   * dispatcher, because a takeover of many addresses keeps its threads busy just when these actors
   * have urgent work.
   */
  private static final DispatcherSelector URGENT =
      DispatcherSelector.fromConfig("akka.actor.internal-dispatcher");

  /**
   * The dispatcher for an actor that blocks. It gives the actor a thread of its own, which ends
   * while the actor is idle.
   */
  private static final DispatcherSelector OWN_THREAD =
      DispatcherSelector.fromConfig("akka.actor.herald-pinned-dispatcher");

  /** How long a request for the test of a Service waits for the actor that runs it. */
  private static final Duration TEST_TIMEOUT = Duration.ofSeconds(5);

  private final ActorContext<Command> context;
  private final ActorSystem<?> system;
  private final EssentialChildren children;
  private final SpeakerContext speaker;
  private final LongLivedComponents components;
  private final Settings settings;
  private final String node;

  private SpeakerGuardian(
      ActorContext<Command> context, SpeakerContext speaker, LongLivedComponents components) {
    this.context = context;
    this.system = context.getSystem();
    this.children = new EssentialChildren(context);
    this.speaker = speaker;
    this.components = components;
    this.settings = speaker.settings();
    this.node = settings.node().name();
  }

  /**
   * Creates the guardian actor. If that actor fails, {@code failed} receives the cause before the
   * actor system stops.
   */
  public static Behavior<Command> create(
      SpeakerContext speaker, LongLivedComponents components, Consumer<Throwable> failed) {
    return Behaviors.intercept(
        () -> new FailureInterceptor<>(Command.class, failed),
        Behaviors.setup(context -> new SpeakerGuardian(context, speaker, components).start()));
  }

  private Behavior<Command> start() {
    var readiness =
        new StandbyReadiness(components.clusterState, node, () -> OwnReport.memberId(system));
    readiness.register(speaker.state());
    var messages = new PeerMessages(components.heartbeat(), system);
    var health = startNodeFailureDetector(messages);
    startAnnouncing(startAllocator(), health, messages, readiness);
    children.spawn(deadNodes(health), "dead-nodes", URGENT);
    children.spawn(
        QuarantineProber.create(components.addresses(), lan(), components.clusterState),
        "quarantine-prober");
    startMembership();
    return Behaviors.receive(Command.class)
        .onMessage(Ping.class, SpeakerGuardian::onPing)
        .onSignal(Terminated.class, EssentialChildren::escalate)
        .build();
  }

  private static Behavior<Command> onPing(Ping ping) {
    ping.replyTo().tell(true);
    return Behaviors.same();
  }

  private ActorRef<AllocatorCommand> startAllocator() {
    return AllocatorWiring.start(
        context,
        settings,
        speaker.state(),
        speaker.cluster(),
        speaker.knownSpeakers(),
        components.speakerState,
        components.allocatorHealth,
        components.apiTraffic);
  }

  private void startAnnouncing(
      ActorRef<AllocatorCommand> allocator,
      ActorRef<NodeFailureDetector.Command> health,
      PeerMessages messages,
      StandbyReadiness readiness) {
    var takeover = takeoverGate();
    var reporter = children.spawn(ReplicationActors.reporter(node), "reporter");
    var ownReport =
        children.spawn(
            OwnReport.create(
                settings,
                components.heartbeat(),
                components.nodeRules(),
                components.clusterState,
                reporter),
            "own-report");
    var evidence = new EvidenceRelay(health);
    var receivers = new AnnouncementController.Receivers(allocator, evidence, messages, messages);
    var controller = startController(receivers, new ShardRelay(takeover, ownReport));
    health.tell(new NodeFailureDetector.Listen(new HealthRelay(controller, components)));
    var checks = startChecks(evidence, ownReport);
    new ReplicaRelay(
            controller,
            health,
            checks,
            reporter,
            speaker.cluster(),
            speaker.knownSpeakers(),
            components.nodeRules())
        .follow(components.clusterState);
    var pools = components.wire().map(this::startPoolAgent).orElseGet(system::ignoreRef);
    connectWire(new WireRelay(node, controller, evidence, allocator, ownReport, pools));
    startReplication(readiness, takeover, health);
    prepareShutdown(controller, ownReport);
  }

  /**
   * Creates the gate that clears the flag "leaving" in this speaker's heartbeats once the speaker
   * can take over addresses. A previous actor system of this process set that flag when it stopped,
   * so that the other speakers would not rely on this one as a standby. The flag stays set if this
   * actor system is already shutting down too.
   */
  private TakeoverGate takeoverGate() {
    var shutdown = CoordinatedShutdown.get(system);
    return new TakeoverGate(
        () ->
            components.heartbeat().service().setLeaving(shutdown.getShutdownReason().isPresent()));
  }

  private ActorRef<ControllerCommand> startController(
      AnnouncementController.Receivers receivers, ShardRelay shard) {
    return children.spawn(
        AnnouncementController.create(
            node, components.addresses(), receivers, components.speakerState, shard),
        "announcers");
  }

  private ActorRef<NodeChecks.Command> startChecks(
      EvidenceRelay evidence, ActorRef<OwnReport.Command> ownReport) {
    if (components.wire().isEmpty() || !settings.liveness().checkForwarding()) {
      return system.ignoreRef();
    }
    var results = new CheckRelay(ownReport);
    StateSections.registerPodProbes(speaker.state(), results::podProbes);
    speaker.state().problems("node checks", results::problems);
    var checks =
        children.spawn(
            NodeChecks.create(
                node,
                components.wire().orElseThrow().probeWire(),
                KubeProxyHealth.onNode(
                        components.heartbeat().local().getAddress(),
                        settings.nodeRules().assumeKubeProxy())
                    ::check,
                () ->
                    components
                        .nodeRules()
                        .map(rules -> rules.silentPods().answers())
                        .orElse(List.of()),
                () ->
                    components
                        .nodeRules()
                        .map(rules -> rules.silentPods().failingPorts())
                        .orElse(List.of()),
                new ClientCapture(node, components.wire().orElseThrow()::links, this::readExposure),
                settings.liveness().takeover().proof(),
                evidence,
                results),
            "node-checks");
    if (settings.kubernetes().enabled()) {
      speaker.state().serviceTests(serviceTests(checks));
    }
    return checks;
  }

  private Optional<Exposure> readExposure(ServiceKey service) {
    return settings.kubernetes().enabled()
        ? new ServiceLookup(AllocatorWiring.kubernetesSettings(settings))
            .read(service)
            .map(TestedService::exposure)
        : Optional.empty();
  }

  private ServiceTests serviceTests(ActorRef<NodeChecks.Command> checks) {
    return new ServiceTests(
        components.clusterState::plan,
        new ServiceLookup(AllocatorWiring.kubernetesSettings(settings))::read,
        (service, address) ->
            AskPattern.ask(
                checks,
                replyTo -> new NodeChecks.TestService(service, address, replyTo),
                TEST_TIMEOUT,
                system.scheduler()));
  }

  private ActorRef<NodeFailureDetector.Command> startNodeFailureDetector(PeerMessages messages) {
    var setup =
        new NodeFailureDetector.Setup(
            components.heartbeat(),
            messages,
            new HeartbeatKeys(speaker.keys()::heartbeatKeys),
            new KubeletClient(components.heartbeat().local().getAddress()),
            lan(),
            speaker.cluster()::addForeignHost);
    var health =
        children.spawn(
            NodeFailureDetector.create(
                node, components.addresses().canStandIn(), settings.liveness().takeover(), setup),
            "health",
            URGENT);
    speaker.keys().listen(() -> health.tell(new NodeFailureDetector.KeysChanged()));
    return health;
  }

  private LanHostProbes lan() {
    return components.wire().map(LanHostProbes.class::cast).orElse(LanHostProbes.NONE);
  }

  private void connectWire(WireRelay relay) {
    components.wireEvents.listen(relay);
    relay.linksChanged(components.wire().map(Wire::links).orElse(InMemoryAddressWire.LINKS));
  }

  private void startReplication(
      StandbyReadiness readiness,
      TakeoverGate takeover,
      ActorRef<NodeFailureDetector.Command> health) {
    children.spawn(ReplicationActors.flushOnNotice(), "plan-notices");
    children.spawn(
        ReplicatedReports.SPEAKERS.follow(components.clusterState::updateSpeakers), "reports");
    children.spawn(components.trial.connect(node, components.heartbeat().process()), "trial");
    var receivers =
        new ReplicaStartup.Receivers(
            node,
            components.clusterState,
            readiness,
            takeover,
            health,
            components.bgp(),
            components.nodeRules());
    children.spawn(ReplicaStartup.create(speaker.keys(), receivers), "replicas");
  }

  private void prepareShutdown(
      ActorRef<ControllerCommand> controller, ActorRef<OwnReport.Command> ownReport) {
    var cleanup = new NodeCleanup(components.bgp(), components.nodeRules(), settings);
    new Shutdown(
            system,
            settings,
            components.heartbeat().service(),
            components.addresses(),
            controller,
            cleanup,
            ownReport)
        .prepare();
  }

  private Behavior<DeadNodeCommand> deadNodes(ActorRef<NodeFailureDetector.Command> health) {
    boolean marks =
        settings.kubernetes().enabled() && settings.kubernetes().withdrawDeadEndpoints();
    boolean skips = settings.nodeRules().enabled() && settings.nodeRules().skipDeadPods();
    return DeadNodes.create(
        new DeadNodes.Setup(
            node,
            marks || skips ? Verdicts.Role.INITIATOR : Verdicts.Role.VOTER,
            components.clusterState,
            components.withdrawnPods,
            components::updateDeadNodes,
            new EvidenceRelay(health)),
        components.heartbeat().local(),
        lan(),
        marks ? Optional.of(podWithdrawal()) : Optional.empty());
  }

  /**
   * Creates the API client that marks the pods of dead nodes as not ready. The client gets its own
   * thread pool, so that probes of other nodes never wait behind requests to a slow API server.
   */
  private PodWithdrawal podWithdrawal() {
    return new ApiPodWithdrawal(
        AllocatorWiring.kubernetesSettings(settings),
        Threads.pool("herald-dead-pods", 8, Integer.MAX_VALUE));
  }

  private ActorRef<PoolAgent.Command> startPoolAgent(Wire wire) {
    var setup =
        new PoolAgent.Setup(
            node,
            new PoolWireAdapter(wire, new PolledCaptures()),
            address -> components.clusterState.plan().assignment(address).isPresent(),
            components.dhcpMetrics::update);
    return children.spawn(PoolAgent.create(setup), "pools", OWN_THREAD);
  }

  private void startMembership() {
    var cluster = Cluster.get(system);
    speaker
        .state()
        .section(
            StateSection.UNREACHABLE,
            () ->
                Json.array(
                    cluster.state().getUnreachable(),
                    member -> Records.write(new UnreachableMember(member.address().toString()))));
    children.spawn(MembershipRelay.create(), "membership");
    children.spawn(
        ClusterMerge.create(
            settings.bootstrap(), speaker.cluster(), speaker.keys(), speaker.control()),
        "cluster-merge");
    children.spawn(
        NonMemberWatch.create(
            settings.bootstrap(),
            speaker.cluster(),
            message -> NodeEvents.warn(settings, EventReason.SPEAKERS_UNREACHABLE, message),
            found -> speaker.state().problems("outsiders", () -> found)),
        "outsider-watch");
  }
}
