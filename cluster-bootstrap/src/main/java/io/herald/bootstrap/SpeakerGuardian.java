package io.herald.bootstrap;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ddata.LWWRegister;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.SelfUp;
import akka.cluster.typed.Subscribe;
import io.herald.actors.net.IpAddress;
import io.herald.actors.net.Link;
import io.herald.actors.nodes.NodeFeed;
import io.herald.actors.nodes.NodeView;
import io.herald.actors.plan.Fitness;
import io.herald.actors.plan.Lane;
import io.herald.actors.plan.Plan;
import io.herald.actors.plan.PlanVersion;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.protocol.DeadNodeCommand;
import io.herald.actors.replication.LiveMembers;
import io.herald.actors.replication.MeshSecret;
import io.herald.actors.replication.PlanParts;
import io.herald.actors.replication.PlanReader;
import io.herald.actors.replication.ReplicatedReports;
import io.herald.actors.replication.ReplicatedTable;
import io.herald.actors.replication.TableReplica;
import io.herald.actors.watchdog.FailureInterceptor;
import io.herald.announcer.AnnouncementController;
import io.herald.announcer.NodeChecks;
import io.herald.announcer.NodeEvidence;
import io.herald.announcer.Replicas;
import io.herald.announcer.peers.HelloCourier;
import io.herald.announcer.peers.HelloKeys;
import io.herald.announcer.peers.PeerLiveness;
import io.herald.announcer.peers.SecretAgreement;
import io.herald.announcer.takeover.DebouncedLinks;
import io.herald.announcer.wire.Conflict;
import io.herald.announcer.wire.Wire;
import io.herald.announcer.wire.WireListener;
import io.herald.bgp.node.RoutingFollower;
import io.herald.bootstrap.allocation.AllocatorWiring;
import io.herald.bootstrap.deadnodes.DeadNodes;
import io.herald.bootstrap.deadnodes.verdict.Verdicts;
import io.herald.bootstrap.kubelet.KubeletClient;
import io.herald.bootstrap.merge.ClusterMerge;
import io.herald.bootstrap.merge.OutsiderWatch;
import io.herald.datapath.DataPath;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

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
  /** Members that have not acknowledged a plan by then receive it through gossip. */
  private static final Duration PLAN_TIMEOUT = Duration.ofSeconds(1);

  public sealed interface Command {}

  /** A liveness probe, to which the guardian replies {@code true}. */
  public record Ping(ActorRef<Boolean> replyTo) implements Command {}

  private record LinksChanged(List<Link> links) implements Command {}

  private record Checked(NodeChecks.Outcome outcome) implements Command {}

  private record NodesChanged(NodeView nodes) implements Command {}

  private record LaneReady() implements Command {}

  private record ReportAgain() implements Command {}

  private record Up() implements Command {}

  private record PlanRead(PlanVersion version) implements Command {}

  private record Leaving() implements Command {}

  private final ActorContext<Command> context;
  private final SpeakerContext speaker;
  private final ProcessParts parts;
  private final ActorRef<AllocatorCommand> allocator;
  private final ActorRef<AnnouncementController.Command> announcers;
  private final ActorRef<PeerLiveness.Command> liveness;
  private final ActorRef<NodeChecks.Command> checks;
  private final ActorRef<Replicas.ReporterCommand> reporter;
  private final StandbyReadiness readiness;
  private final DebouncedLinks steadyLinks = new DebouncedLinks();
  private List<Link> links = List.of();
  private NodeChecks.Outcome checkOutcome = NodeChecks.Outcome.NONE;
  private boolean laneReady;
  private boolean leaving;
  private final AtomicBoolean knowsPlan = new AtomicBoolean();

  /** Counts the missing prerequisites for a takeover: this speaker's lane (shard) and a plan. */
  private final AtomicInteger missingPrerequisites = new AtomicInteger(2);

  private SpeakerGuardian(
      ActorContext<Command> context, SpeakerContext speaker, ProcessParts parts) {
    this.context = context;
    this.speaker = speaker;
    this.parts = parts;
    ActorRef<Command> self = context.getSelf();
    ActorSystem<?> system = context.getSystem();
    readiness =
        new StandbyReadiness(
            parts.clusterState(), speaker.settings().node().name(), () -> lane(system));
    readiness.register(speaker.state());
    allocator = AllocatorWiring.start(context, speaker, parts);
    HelloCourier courier = new HelloCourier(parts.hello());
    announcers =
        spawn(
            AnnouncementController.create(
                speaker.settings().node().name(),
                parts.addresses(),
                courier,
                allocator,
                new KubeletClient(parts.hello().local().getAddress()),
                () -> self.tell(new LaneReady()),
                parts.speakerState()),
            "announcers");
    checks =
        parts
            .wire()
            .filter(wire -> speaker.settings().liveness().checkForwarding())
            .map(
                wire ->
                    spawn(
                        NodeChecks.create(
                            speaker.settings().node().name(),
                            wire.probeWire(),
                            KubeProxyHealth.onNode(parts.hello().local().getAddress())::isHealthy,
                            announcers,
                            found -> self.tell(new Checked(found))),
                        "node-checks"))
            .orElseGet(system::ignoreRef);
    NodeFeed.of(system).subscribe(context.messageAdapter(NodeView.class, NodesChanged::new));
    spawn(deadNodes(speaker, parts), "dead-nodes");
    liveness =
        spawn(
            PeerLiveness.create(
                parts.hello(),
                courier,
                announcers,
                new HelloKeys(speaker.keys()::forHello),
                speaker.cluster()::foreign),
            "liveness");
    speaker.keys().listen(() -> liveness.tell(new PeerLiveness.KeysChanged()));
    reporter = spawn(Replicas.reporter(), "reporter");
    resume();
    spawn(Replicas.hurryPlan(), "plan-notices");
    spawn(ReplicatedReports.SPEAKERS.follow(parts.clusterState()::speakers), "reports");
    spawn(ClusterMerge.create(speaker), "cluster-merge");
    spawn(OutsiderWatch.create(speaker), "outsider-watch");
    Cluster.get(context.getSystem())
        .subscriptions()
        .tell(Subscribe.create(context.messageAdapter(SelfUp.class, up -> new Up()), SelfUp.class));
    parts.dataPath().ifPresent(path -> path.listen(() -> self.tell(new ReportAgain())));
    parts.wireEvents().listen(new FromWire(self));
    self.tell(new LinksChanged(parts.wire().map(Wire::links).orElse(LabWire.LINKS)));
    new Shutdown(system, speaker, parts, announcers, () -> self.tell(new Leaving())).prepare();
  }

  /** Restores the state from an earlier actor system of this process. */
  private void resume() {
    announcers.tell(new AnnouncementController.Resume(parts.clusterState().plan()));
    parts.clusterState().listen(this::onPlan, this::onReports);
  }

  /**
   * Starts an actor whose termination stops the whole actor system ({@link #onPartEnded}). The
   * process then starts a new one, while the wire keeps answering.
   */
  private <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
    ActorRef<T> part = context.spawn(behavior, name);
    context.watch(part);
    return part;
  }

  /** Creates the guardian. If it fails, {@code failed} gets the cause before the system stops. */
  public static Behavior<Command> create(
      SpeakerContext speaker, ProcessParts parts, Consumer<Throwable> failed) {
    return Behaviors.intercept(
        () -> new FailureInterceptor<>(Command.class, failed),
        Behaviors.setup(context -> new SpeakerGuardian(context, speaker, parts).receive()));
  }

  private Behavior<Command> receive() {
    return Behaviors.receive(Command.class)
        .onMessage(Ping.class, SpeakerGuardian::onPing)
        .onMessage(Up.class, up -> onUp())
        .onMessage(PlanRead.class, this::onPlanRead)
        .onMessage(LinksChanged.class, this::onLinks)
        .onMessage(Checked.class, this::onChecked)
        .onMessage(NodesChanged.class, this::onNodes)
        .onMessage(LaneReady.class, ready -> onLaneReady())
        .onMessage(Leaving.class, leaves -> onLeaving())
        .onMessage(ReportAgain.class, again -> report())
        .onSignal(ChildFailed.class, part -> onPartEnded(part, part.getCause()))
        .onSignal(Terminated.class, part -> onPartEnded(part, null))
        .build();
  }

  private static Behavior<Command> onPartEnded(Terminated part, @Nullable Throwable cause) {
    String name = part.getRef().path().name();
    throw cause == null
        ? new IllegalStateException("the actor " + name + " ended")
        : new IllegalStateException("the actor " + name + " failed: " + cause.getMessage(), cause);
  }

  private static Behavior<Command> onPing(Ping ping) {
    ping.replyTo().tell(true);
    return Behaviors.same();
  }

  private Behavior<Command> onUp() {
    if (speaker.keys().areUsed()) {
      readiness.secretIsKnown();
    } else {
      agreeOnSecret();
    }
    writeKnownPlan();
    ActorRef<Command> self = context.getSelf();
    ActorSystem<?> system = context.getSystem();
    context.spawn(
        MajorityRead.create(
            timeout -> readFirstPlan(system, timeout),
            plan -> self.tell(new PlanRead(plan.version()))),
        "first-plan");
    return Behaviors.same();
  }

  /** Reads the plan and the reports of its nodes, which are needed to monitor them. */
  private static CompletionStage<Plan> readFirstPlan(ActorSystem<?> system, Duration timeout) {
    return new PlanReader(system)
        .readMajority(timeout)
        .thenCompose(
            plan -> ReplicatedReports.SPEAKERS.fetch(system, plan.nodes()).thenApply(done -> plan));
  }

  private void agreeOnSecret() {
    spawn(
        SecretAgreement.create(secret -> liveness.tell(new PeerLiveness.SecretChanged(secret))),
        "secret");
    context.spawn(
        MajorityRead.create(this::readSecret, secret -> readiness.secretIsKnown()), "first-secret");
  }

  private CompletionStage<LWWRegister<String>> readSecret(Duration timeout) {
    ActorSystem<?> system = context.getSystem();
    return ReplicatedTable.read(
            system, MeshSecret.KEY, LiveMembers.of(system).readMajority(timeout))
        .thenApply(Optional::orElseThrow);
  }

  /**
   * Starts following the plan only after the majority read, because the replica may hold a stale
   * plan from the previous process. A starting node probes the LAN only for its first plan and
   * trusts later ones, so the first must be the newest.
   */
  private Behavior<Command> onPlanRead(PlanRead read) {
    readiness.planIs(read.version());
    spawn(PlanParts.follow(this::onReplicatedPlan), "plan");
    parts.bgp().ifPresent(bgp -> spawn(RoutingFollower.create(bgp), "routing"));
    parts.dataPath().ifPresent(this::followSpreadTable);
    return Behaviors.same();
  }

  private void followSpreadTable(DataPath path) {
    spawn(
        TableReplica.SPREAD.followRefreshed(
            table -> {
              path.table(table.entries());
              liveness.tell(new PeerLiveness.SpreadChanged(table.entries()));
            }),
        "spread");
  }

  /** Writes the last known plan, because a newly joined cluster may have an older one. */
  private void writeKnownPlan() {
    Plan known = parts.clusterState().plan();
    if (!known.version().equals(PlanVersion.NONE)) {
      ActorSystem<?> system = context.getSystem();
      PlanParts.writeAll(system, known, LiveMembers.of(system).write(PLAN_TIMEOUT));
    }
  }

  // ---- This speaker's report

  private Behavior<Command> onLinks(LinksChanged changed) {
    links = changed.links();
    announcers.tell(new AnnouncementController.LinksChanged(links));
    return report();
  }

  private Behavior<Command> onChecked(Checked checked) {
    checkOutcome = checked.outcome();
    return report();
  }

  private Behavior<Command> onNodes(NodesChanged changed) {
    parts.clusterState().nodes(changed.nodes());
    parts.dataPath().ifPresent(path -> path.nodes(changed.nodes()));
    return Behaviors.same();
  }

  private Behavior<Command> onLaneReady() {
    laneReady = true;
    onPrerequisiteMet();
    return report();
  }

  private Behavior<Command> onLeaving() {
    leaving = true;
    return report();
  }

  private Behavior<Command> report() {
    List<Link> reported = steadyLinks.update(links, System.nanoTime());
    if (steadyLinks.isWaiting()) {
      context.scheduleOnce(Fitness.TOLERATED, context.getSelf(), new ReportAgain());
    }
    if (laneReady) {
      reporter.tell(
          new Replicas.Report(
              new SpeakerReport(
                      speaker.settings().node().name(),
                      lane(context.getSystem()),
                      reported,
                      leaving,
                      parts.hello().process())
                  .withChecks(checkOutcome.failure(), checkOutcome.report())
                  .withDataPath(parts.dataPath().map(DataPath::status))));
    }
    return Behaviors.same();
  }

  private static Lane lane(ActorSystem<?> system) {
    return Lane.of(Cluster.get(system).selfMember().uniqueAddress());
  }

  // ---- Replicated data (called on the threads of the following actors)

  private void onReplicatedPlan(Plan plan) {
    if (!plan.version().equals(PlanVersion.NONE) && knowsPlan.compareAndSet(false, true)) {
      onPrerequisiteMet();
    }
    parts.clusterState().plan(plan);
  }

  private void onPlan(Plan newest) {
    announcers.tell(new AnnouncementController.PlanChanged(newest));
    liveness.tell(new PeerLiveness.PlanChanged(newest));
    checks.tell(new NodeChecks.PlanChanged(newest));
  }

  /**
   * Called once when the lane starts and once when a plan arrives. After both, this node can take
   * over addresses, and its heartbeats say so.
   */
  private void onPrerequisiteMet() {
    if (missingPrerequisites.decrementAndGet() == 0) {
      boolean stays = CoordinatedShutdown.get(context.getSystem()).getShutdownReason().isEmpty();
      parts.hello().service().setLeaving(!stays);
    }
  }

  private void onReports(Map<String, SpeakerReport> reports) {

    speaker
        .cluster()
        .lanes(reports.values().stream().map(SpeakerReport::lane).collect(Collectors.toSet()));
    speaker
        .knownSpeakers()
        .add(reports.values().stream().map(report -> report.lane().host()).toList());
    reporter.tell(new Replicas.Stored(reports));
    announcers.tell(new AnnouncementController.ReportsChanged(reports));
    liveness.tell(new PeerLiveness.ReportsChanged(reports));
    checks.tell(new NodeChecks.ReportsChanged(reports));
    parts.dataPath().ifPresent(path -> path.reports(reports));
  }

  /** Forwards events from the wire's threads to the actors. */
  private final class FromWire implements WireListener {
    private final ActorRef<Command> self;

    FromWire(ActorRef<Command> self) {
      this.self = self;
    }

    @Override
    public void linksChanged(List<Link> now) {
      self.tell(new LinksChanged(now));
    }

    @Override
    public void silenced(Set<IpAddress> addresses) {
      announcers.tell(new AnnouncementController.Silenced(addresses));
    }

    @Override
    public void nodeAnswers(String node, boolean answers) {
      announcers.tell(new NodeEvidence.NodeAnswers(node, answers));
    }

    @Override
    public void conflict(Conflict conflict) {
      IpAddress address = conflict.address();
      if (conflict.speaker()) {
        announcers.tell(new AnnouncementController.RivalSeen(address, conflict.mac()));
      } else {
        allocator.tell(
            new AllocatorCommand.Conflict(
                address, speaker.settings().node().name(), conflict.link(), conflict.mac(), true));
      }
    }
  }

  private static Behavior<DeadNodeCommand> deadNodes(SpeakerContext speaker, ProcessParts parts) {
    var settings = speaker.settings();
    boolean marks =
        settings.kubernetes().enabled() && settings.kubernetes().withdrawDeadEndpoints();
    return DeadNodes.create(
        new DeadNodes.Setup(
            settings.node().name(),
            marks ? Verdicts.Role.INITIATOR : Verdicts.Role.WITNESS,
            parts.clusterState(),
            parts.deadNodes(),
            condemned -> {}),
        parts.hello().local(),
        parts.wire(),
        new KubeletClient(parts.hello().local().getAddress())::probe,
        marks ? Optional.of(AllocatorWiring.kubernetesSettings(settings)) : Optional.empty());
  }
}
