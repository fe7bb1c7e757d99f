package io.herald.bootstrap;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.protocol.DeadNodeCommand;
import io.herald.actors.replication.ReplicatedReports;
import io.herald.actors.watchdog.FailureInterceptor;
import io.herald.announcer.AnnouncementController;
import io.herald.announcer.NodeChecks;
import io.herald.announcer.Replicas;
import io.herald.announcer.peers.HelloCourier;
import io.herald.announcer.peers.HelloKeys;
import io.herald.announcer.peers.PeerLiveness;
import io.herald.announcer.wire.Wire;
import io.herald.bootstrap.allocation.AllocatorWiring;
import io.herald.bootstrap.deadnodes.DeadNodes;
import io.herald.bootstrap.deadnodes.verdict.Verdicts;
import io.herald.bootstrap.kubelet.KubeletClient;
import io.herald.bootstrap.kubeproxy.KubeProxyHealth;
import io.herald.bootstrap.merge.ClusterMerge;
import io.herald.bootstrap.merge.OutsiderWatch;
import io.herald.bootstrap.settings.Settings;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The root of a speaker's actor system, which starts Herald's other actors. It starts with the
 * actor system, before the speaker is a member of a cluster.
 *
 * <pre>
 *   active allocator     ───plan──▶ every speaker: plan ──▶ announcers ──▶ announcer per address
 *                ▲                                 reports ─┤       ▲
 *                └────────────── announced, conflicts ──────┘   liveness ◀── hello
 * </pre>
 */
public final class SpeakerGuardian {
  public sealed interface Command {}

  /** A liveness probe, to which the guardian replies {@code true}. */
  public record Ping(ActorRef<Boolean> replyTo) implements Command {}

  private final ActorContext<Command> context;
  private final ActorSystem<?> system;
  private final EssentialChildren children;
  private final SpeakerContext speaker;
  private final ProcessParts parts;
  private final Settings settings;
  private final String node;

  private SpeakerGuardian(
      ActorContext<Command> context, SpeakerContext speaker, ProcessParts parts) {
    this.context = context;
    this.system = context.getSystem();
    this.children = new EssentialChildren(context);
    this.speaker = speaker;
    this.parts = parts;
    this.settings = speaker.settings();
    this.node = settings.node().name();
  }

  /** Creates the guardian. If it fails, {@code failed} gets the cause before the system stops. */
  public static Behavior<Command> create(
      SpeakerContext speaker, ProcessParts parts, Consumer<Throwable> failed) {
    return Behaviors.intercept(
        () -> new FailureInterceptor<>(Command.class, failed),
        Behaviors.setup(context -> new SpeakerGuardian(context, speaker, parts).start()));
  }

  private Behavior<Command> start() {
    var readiness = new StandbyReadiness(parts.clusterState(), node, () -> OwnReport.lane(system));
    readiness.register(speaker.state());
    startAnnouncing(startAllocator(), readiness);
    startNodeWatchers();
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
        parts.speakerState(),
        parts.allocatorHealth(),
        parts.apiTraffic());
  }

  private void startAnnouncing(ActorRef<AllocatorCommand> allocator, StandbyReadiness readiness) {
    var courier = new HelloCourier(parts.hello());
    var takeover = takeoverGate();
    var reporter = children.spawn(Replicas.reporter(), "reporter");
    var ownReport =
        children.spawn(
            OwnReport.create(node, parts.hello(), parts.dataPath(), reporter), "own-report");
    var announcers = startAnnouncers(courier, allocator, takeover, ownReport);
    var checks = startChecks(announcers, ownReport);
    var liveness = startLiveness(courier, announcers);
    new ReplicaRelay(
            announcers,
            liveness,
            checks,
            reporter,
            speaker.cluster(),
            speaker.knownSpeakers(),
            parts.dataPath())
        .follow(parts.clusterState());
    connectWire(new WireRelay(node, announcers, allocator, ownReport));
    startReplication(readiness, takeover, liveness);
    prepareShutdown(announcers, () -> ownReport.tell(OwnReport.Event.HANDED_OVER));
  }

  /** Until the gate opens, the heartbeats tell the other speakers not to count on this one. */
  private TakeoverGate takeoverGate() {
    var shutdown = CoordinatedShutdown.get(system);
    return new TakeoverGate(
        () -> parts.hello().service().setLeaving(shutdown.getShutdownReason().isPresent()));
  }

  private ActorRef<AnnouncementController.Command> startAnnouncers(
      HelloCourier courier,
      ActorRef<AllocatorCommand> allocator,
      TakeoverGate takeover,
      ActorRef<OwnReport.Command> ownReport) {
    Runnable onLaneStarted =
        () -> {
          takeover.recordLane();
          ownReport.tell(OwnReport.Event.LANE_STARTED);
        };
    return children.spawn(
        AnnouncementController.create(
            node,
            parts.addresses(),
            courier,
            allocator,
            new KubeletClient(parts.hello().local().getAddress()),
            onLaneStarted,
            parts.speakerState()),
        "announcers");
  }

  private ActorRef<NodeChecks.Command> startChecks(
      ActorRef<AnnouncementController.Command> announcers, ActorRef<OwnReport.Command> ownReport) {
    if (parts.wire().isEmpty() || !settings.liveness().checkForwarding()) {
      return system.ignoreRef();
    }
    return children.spawn(
        NodeChecks.create(
            node,
            parts.wire().orElseThrow().probeWire(),
            KubeProxyHealth.onNode(parts.hello().local().getAddress())::isHealthy,
            announcers,
            outcome -> ownReport.tell(new OwnReport.Checked(outcome))),
        "node-checks");
  }

  private ActorRef<PeerLiveness.Command> startLiveness(
      HelloCourier courier, ActorRef<AnnouncementController.Command> announcers) {
    var keys = new HelloKeys(speaker.keys()::forHello);
    var liveness =
        children.spawn(
            PeerLiveness.create(
                parts.hello(), courier, announcers, keys, speaker.cluster()::foreign),
            "liveness");
    speaker.keys().listen(() -> liveness.tell(new PeerLiveness.KeysChanged()));
    return liveness;
  }

  private void connectWire(WireRelay relay) {
    parts.wireEvents().listen(relay);
    relay.linksChanged(parts.wire().map(Wire::links).orElse(LabWire.LINKS));
  }

  private void startReplication(
      StandbyReadiness readiness, TakeoverGate takeover, ActorRef<PeerLiveness.Command> liveness) {
    children.spawn(Replicas.hurryPlan(), "plan-notices");
    children.spawn(ReplicatedReports.SPEAKERS.follow(parts.clusterState()::speakers), "reports");
    var receivers =
        new ReplicaStartup.Receivers(
            parts.clusterState(), readiness, takeover, liveness, parts.bgp(), parts.dataPath());
    children.spawn(ReplicaStartup.create(speaker.keys(), receivers), "replicas");
  }

  private void prepareShutdown(
      ActorRef<AnnouncementController.Command> announcers, Runnable handedOver) {
    new Shutdown(
            system, settings, parts.hello().service(), parts.addresses(), announcers, handedOver)
        .prepare();
    NodeCleanup.register(system, parts.bgp(), parts.dataPath(), settings);
  }

  private void startNodeWatchers() {
    // Both have urgent work just when the allocator and the announcers are busiest.
    var urgent = DispatcherSelector.fromConfig("akka.actor.internal-dispatcher");
    children.spawn(
        NodeViewRelay.create(parts.clusterState(), parts.dataPath()), "node-view", urgent);
    children.spawn(deadNodes(), "dead-nodes", urgent);
  }

  private Behavior<DeadNodeCommand> deadNodes() {
    boolean marks =
        settings.kubernetes().enabled() && settings.kubernetes().withdrawDeadEndpoints();
    boolean skips = settings.spread().enabled() && settings.spread().skipDeadPods();
    return DeadNodes.create(
        new DeadNodes.Setup(
            node,
            marks || skips ? Verdicts.Role.INITIATOR : Verdicts.Role.WITNESS,
            parts.clusterState(),
            parts.deadNodes(),
            condemned ->
                parts.dataPath().ifPresent(rules -> rules.served().updateDeadNodes(condemned))),
        parts.hello().local(),
        parts.wire(),
        new KubeletClient(parts.hello().local().getAddress())::probe,
        marks ? Optional.of(AllocatorWiring.kubernetesSettings(settings)) : Optional.empty());
  }

  private void startMembership() {
    children.spawn(MembershipRelay.create(), "membership");
    children.spawn(
        ClusterMerge.create(settings, speaker.cluster(), speaker.keys(), speaker.control()),
        "cluster-merge");
    children.spawn(
        OutsiderWatch.create(
            settings,
            speaker.cluster(),
            message -> NodeEvents.warn(settings, "SpeakersUnreachable", message)),
        "outsider-watch");
  }
}
