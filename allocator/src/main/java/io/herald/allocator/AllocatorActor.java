package io.herald.allocator;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.actor.typed.receptionist.Receptionist;
import akka.cluster.typed.Cluster;
import io.herald.actors.nodes.NodeFeed;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.protocol.AllocatorCommand.AddressProbed;
import io.herald.actors.protocol.AllocatorCommand.Announced;
import io.herald.actors.protocol.AllocatorCommand.Conflict;
import io.herald.actors.protocol.ProbeRequest;
import io.herald.actors.replication.ConfigurationReplica;
import io.herald.actors.replication.NodeListReplica;
import io.herald.actors.replication.PlanPublisher;
import io.herald.actors.replication.ReplicaWriter;
import io.herald.allocator.observation.LocalTraffic;
import io.herald.allocator.observation.SpeakerWatch;
import io.herald.allocator.routing.RoutingTerm;
import io.herald.dynamicpools.PoolReplicas;
import io.herald.dynamicpools.tracking.PoolDemand;
import io.herald.dynamicpools.tracking.PoolReport;
import io.herald.model.api.KubernetesApi;
import io.herald.model.api.StatusResult;
import io.herald.model.api.StatusUpdate;
import io.herald.model.nodes.NodeList;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.ClusterSnapshot;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One period in which this speaker plans. It watches the cluster and reads the previous plan. Then
 * each change of the cluster, the speakers or the claims leads to one pass. A pass always places
 * the addresses that statuses name. It allocates and writes only while the Lease is held.
 *
 * <p>This actor only passes messages on. {@link TermInputs} holds what it has seen, {@link
 * PassSchedule} times the passes, {@link TermPlanning} makes the plans, and {@link TermReports}
 * reports the results.
 */
final class AllocatorActor {
  private static final Logger log = LoggerFactory.getLogger(AllocatorActor.class);

  /** The interval for polling a kube-proxy that does not send traffic to a new pod yet. */
  private static final Duration PROXY_POLL_INTERVAL = Duration.ofMillis(100);

  /** The Lease may have been acquired or renewed, or may have expired. */
  enum CheckLease implements AllocatorCommand {
    NOW
  }

  private record Speakers(SpeakerWatch.Live live) implements AllocatorCommand {}

  private record Nodes(NodeView view) implements AllocatorCommand {}

  private record Probers(Receptionist.Listing listing) implements AllocatorCommand {}

  private record Previous(Plan plan) implements AllocatorCommand {}

  private record CheckProxy(LocalTraffic.ProxyCheck check) implements AllocatorCommand {}

  private record ProxyChecked(LocalTraffic.ProxyCheck check, boolean serves)
      implements AllocatorCommand {}

  private record Routed(RoutingTerm.State state) implements AllocatorCommand {}

  private record PoolsReported(Map<String, PoolReport> reports) implements AllocatorCommand {}

  private record PlanSizeMeasured(double share) implements AllocatorCommand {}

  private record Spread(SpreadTerm.Report report) implements AllocatorCommand {}

  private record StatusWritten(StatusUpdate update, StatusResult result)
      implements AllocatorCommand {}

  private final ActorContext<AllocatorCommand> context;
  private final TimerScheduler<AllocatorCommand> timers;
  private final KubernetesApi api;
  private final AllocatorPorts ports;
  private final WriteBacklog backlog = new WriteBacklog();
  private final NodeListReplica nodeList;
  private final ActorRef<ReplicaWriter.Command<PoolDemand>> poolDemand;
  private final ActorRef<SpeakerWatch.Command> speakerWatch;
  private final TermInputs inputs;
  private final PassSchedule schedule;
  private final TermPlanning planning;
  private final TermReports reports;
  private final QuarantineProbes probes;

  private final ConfigurationReplica lastValid;
  private final TermWatch watch;

  /** Whether this term is registered as holding the Lease. */
  private boolean holding = true;

  private AllocatorActor(
      ActorContext<AllocatorCommand> context,
      TimerScheduler<AllocatorCommand> timers,
      AllocatorSettings settings,
      KubernetesApi api,
      AllocatorPorts ports) {
    this.context = context;
    this.timers = timers;
    this.api = api;
    this.ports = ports;

    ActorSystem<?> system = context.getSystem();
    nodeList = new NodeListReplica(system);
    poolDemand = spawn(PoolReplicas.demandWriter(), "pool-demand");
    speakerWatch =
        spawn(
            SpeakerWatch.create(context.messageAdapter(SpeakerWatch.Live.class, Speakers::new)),
            "speakers");
    inputs = new TermInputs(NodeFeed.of(system).current());
    schedule = new PassSchedule(context.getSelf(), timers, backlog);
    TermPlanning.Outputs outputs = spawnPublishers(settings);
    planning = new TermPlanning(settings, api, Cluster.get(system), inputs, outputs, schedule);
    reports = new TermReports(settings, api, inputs, planning, ports.status());
    probes = new QuarantineProbes(Cluster.get(system).selfMember().address(), context.getSelf());
    lastValid = new ConfigurationReplica(system);
    watch = new TermWatch(api, context.getSelf(), lastValid);
  }

  /** Creates the term; {@code api} must contend for the Lease. */
  static Behavior<AllocatorCommand> create(
      AllocatorSettings settings, KubernetesApi api, AllocatorPorts ports) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new AllocatorActor(context, timers, settings, api, ports).start()));
  }

  private Behavior<AllocatorCommand> start() {
    NodeFeed.of(context.getSystem()).subscribe(context.messageAdapter(NodeView.class, Nodes::new));
    updateHolding();
    tellReceptionist(Receptionist.register(AllocatorRelay.ACTING, context.getSelf()));
    tellReceptionist(
        Receptionist.subscribe(ProbeRequest.PROBERS, context.spawn(relayProbers(), "probers")));
    reports.publishStatus();
    return receive();
  }

  /** A child receives the listings, because the receptionist refuses a registered subscriber. */
  private Behavior<Receptionist.Listing> relayProbers() {
    ActorRef<AllocatorCommand> self = context.getSelf();
    return Behaviors.receiveMessage(
        listing -> {
          self.tell(new Probers(listing));
          return Behaviors.same();
        });
  }

  private Behavior<AllocatorCommand> receive() {
    return Behaviors.receive(AllocatorCommand.class)
        .onMessageEquals(CheckLease.NOW, this::onCheckLease)
        .onMessage(TermWatch.Changed.class, this::onChanged)
        .onMessage(TermWatch.Reachable.class, this::onReachable)
        .onMessage(Speakers.class, this::onSpeakers)
        .onMessage(Nodes.class, this::onNodes)
        .onMessage(Previous.class, this::onPrevious)
        .onMessage(PlanSizeMeasured.class, this::onPlanSizeMeasured)
        .onMessage(Routed.class, this::onRouted)
        .onMessage(PoolsReported.class, this::onPoolsReported)
        .onMessage(CheckProxy.class, due -> checkProxy(due.check()))
        .onMessage(ProxyChecked.class, this::onProxyChecked)
        .onMessage(Spread.class, this::onSpread)
        .onMessage(StatusWritten.class, this::onStatusWritten)
        .onMessage(Announced.class, this::onAnnounced)
        .onMessage(Conflict.class, this::onConflict)
        .onMessage(Probers.class, this::onProbers)
        .onMessage(AddressProbed.class, this::onAddressProbed)
        .onMessage(PassSchedule.Due.class, this::onDue)
        .onMessageEquals(AllocatorSupervisor.Heartbeat.REQUESTED, this::onHeartbeat)
        .onSignal(PostStop.class, stopped -> onStop())
        .build();
  }

  private Behavior<AllocatorCommand> onCheckLease() {
    watch.restartIfAcquired();
    updateHolding();
    return Behaviors.same();
  }

  /** Tells the other speakers whether the Lease is held, so that they contend for it if not. */
  private void updateHolding() {
    if (holding == api.lease().isHeld()) {
      return;
    }
    holding = !holding;
    log.info(
        holding
            ? "the allocator holds the Lease, and allocates addresses"
            : "the allocator does not hold the Lease, and only places existing addresses");
    tellReceptionist(
        holding
            ? Receptionist.deregister(AllocatorRelay.WITHOUT_LEASE, context.getSelf())
            : Receptionist.register(AllocatorRelay.WITHOUT_LEASE, context.getSelf()));
    schedule.request();
  }

  private void tellReceptionist(Receptionist.Command command) {
    context.getSystem().receptionist().tell(command);
  }

  private Behavior<AllocatorCommand> onChanged(TermWatch.Changed changed) {
    watch.take(changed).ifPresent(this::updateSnapshot);
    return Behaviors.same();
  }

  private void updateSnapshot(ClusterSnapshot snapshot) {
    inputs.updateSnapshot(snapshot).forEach(this::checkProxy);
    reports.reportProblems();
    schedule.request();
  }

  private Behavior<AllocatorCommand> onReachable(TermWatch.Reachable changed) {
    if (watch.isCurrent(changed)) {
      reports.reportApiServer(changed.reachable());
      schedule.request();
    }
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onStop() {
    watch.stop();
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onSpeakers(Speakers changed) {
    inputs.updateSpeakers(changed.live());
    planning.forgetClaimsOfDepartedSpeakers();
    reports.reportSpeakers();
    schedule.request();
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onNodes(Nodes changed) {
    switch (inputs.updateNodes(changed.view())) {
      case IMMEDIATE_PASS -> runPass();
      case THROTTLED_PASS -> schedule.request();
      case NO_PASS -> {}
    }
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onPrevious(Previous previous) {
    planning.adopt(previous.plan());
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onPlanSizeMeasured(PlanSizeMeasured measured) {
    reports.recordPlanMessageShare(measured.share());
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onRouted(Routed changed) {
    if (inputs.updateRouting(changed.state())) {
      schedule.request();
    }
    reports.reportProblems();
    reports.reportPlan(schedule::reportLater);
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onPoolsReported(PoolsReported changed) {
    inputs.updatePoolReports(changed.reports());
    schedule.request();
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> checkProxy(LocalTraffic.ProxyCheck check) {
    context.pipeToSelf(
        ports.proxies().servesAll(check),
        (serves, failure) -> new ProxyChecked(check, Boolean.TRUE.equals(serves)));
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onProxyChecked(ProxyChecked answer) {
    if (inputs.recordProxyAnswer(answer.check(), answer.serves())) {
      schedule.request();
    } else {
      timers.startSingleTimer(answer.check(), new CheckProxy(answer.check()), PROXY_POLL_INTERVAL);
    }
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onSpread(Spread spread) {
    planning.recordSpreading(spread.report());
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onStatusWritten(StatusWritten written) {
    backlog.finishWrite();
    planning.recordWrite(written.update(), written.result());
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onAnnounced(Announced announced) {
    planning.recordClaims(announced.claims());
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onConflict(Conflict conflict) {
    planning.recordConflict(conflict);
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onProbers(Probers changed) {
    probes.update(changed.listing().getServiceInstances(ProbeRequest.PROBERS));
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onAddressProbed(AddressProbed report) {
    planning.recordProbe(report);
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onDue(PassSchedule.Due due) {
    switch (due) {
      case REQUESTED_PASS -> schedule.runRequested(this::runPass);
      case PERIODIC_PASS -> runPeriodicPass();
      case FIRST_PLACEMENT -> {
        planning.stopWaitingForSpeakers();
        runPass();
      }
      case DELAYED_REQUEST -> schedule.request();
      case PROBES -> probes.send(inputs.speakers(), planning::startProbes);
      case REPORT -> reports.reportPlan(schedule::reportLater);
    }
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onHeartbeat() {
    ports.health().heartbeat();
    return Behaviors.same();
  }

  private void runPeriodicPass() {
    inputs
        .snapshot()
        .ifPresent(
            snapshot -> speakerWatch.tell(new SpeakerWatch.Nodes(snapshot.nodes().keySet())));
    runPass();
    if (watch.mayAllocate()) {
      // This waits for a periodic pass, since the configuration may be applied with the Service.
      inputs.snapshot().ifPresent(snapshot -> reports.reportServices(snapshot, this::write));
    }
  }

  private void runPass() {
    boolean allocates = watch.mayAllocate();
    // A pass that decides nothing leaves the demand to another planner.
    poolDemand.tell(new ReplicaWriter.Pause<>());
    if (!planning.canDecide()) {
      planning.clearOutcome();
    } else if (reports.isApiReachable()) {
      // Otherwise the snapshot may be stale, and a speaker that reaches the server may be planning.
      ClusterSnapshot observed = inputs.addObservations(inputs.snapshot().orElseThrow());
      reports.reportKubeProxies(observed);
      planning.decide(observed, allocates);
    }
    reports.publishStatus();
    reports.reportPlan(schedule::reportLater);
    inputs.snapshot().ifPresent(reports::reportChecks);
    if (allocates) {
      ClusterSnapshot snapshot = inputs.snapshot().orElseThrow();
      reports.reportConfiguration(snapshot);
      lastValid.publish(api.lease().term());
      nodeList.publish(NodeList.of(api.lease().term(), snapshot.nodes().values()));
    }
  }

  private void write(StatusUpdate update) {
    backlog.beginWrite();
    context.pipeToSelf(
        api.writeStatus(update),
        (result, failure) ->
            new StatusWritten(
                update,
                result == null ? new StatusResult.Failed(String.valueOf(failure)) : result));
  }

  private TermPlanning.Outputs spawnPublishers(AllocatorSettings settings) {
    ActorRef<AllocatorCommand> self = context.getSelf();
    ActorRef<RoutingTerm.State> routed =
        context.messageAdapter(RoutingTerm.State.class, Routed::new);
    ActorRef<RoutingTerm.Command> routing = spawn(RoutingTerm.create(api, routed), "routing");
    ActorRef<SpreadTerm.Command> spreading =
        spawn(
            SpreadTerm.create(api.lease()::term, settings, report -> self.tell(new Spread(report))),
            "spreading");
    ActorRef<PlanPublisher.Command> plans =
        spawn(
            PlanPublisher.create(
                plan -> self.tell(new Previous(plan)),
                share -> self.tell(new PlanSizeMeasured(share))),
            "plan");
    spawn(PoolReplicas.REPORTS.follow(all -> self.tell(new PoolsReported(all))), "pool-reports");
    return new TermPlanning.Outputs(
        this::write,
        plan -> plans.tell(new PlanPublisher.Publish(plan)),
        routing::tell,
        input -> spreading.tell(new SpreadTerm.Update(input)),
        demand ->
            poolDemand.tell(
                new ReplicaWriter.Write<>(
                    Optional.of(demand).filter(any -> !any.equals(PoolDemand.NONE)))));
  }

  /** Spawns and watches a child. Its termination is not handled, so it fails the term too. */
  private <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
    ActorRef<T> part = context.spawn(behavior, name);
    context.watch(part);
    return part;
  }
}
