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
import io.herald.actors.replication.PlanReplica;
import io.herald.actors.replication.SingleValue;
import io.herald.actors.replication.ValuePublisher;
import io.herald.allocator.explain.LastDecision;
import io.herald.allocator.observation.Quarantine;
import io.herald.allocator.observation.SpeakerWatch;
import io.herald.allocator.report.MissingConfiguration;
import io.herald.allocator.report.ReportedClaims;
import io.herald.allocator.routing.RoutingActor;
import io.herald.dynamicpools.PoolReplicas;
import io.herald.dynamicpools.tracking.PoolReport;
import io.herald.dynamicpools.tracking.PoolTracker;
import io.herald.model.api.KubernetesApi;
import io.herald.model.api.StatusResult;
import io.herald.model.api.StatusUpdate;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.placement.history.LocalTraffic;
import io.herald.placement.incremental.PassCheck;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * The allocator: the one actor in the cluster that assigns addresses to Services and writes the
 * plan. Most messages only update its inputs and request an <em>allocation pass</em>, which decides
 * again for the Services that have changed. <b>{@link PassRunner} runs the passes.</b>
 *
 * <p><b>States.</b> The actor handles the same messages in every {@link AllocatorState}.
 *
 * <p><b>What makes it a singleton.</b> Every speaker runs an {@link Elector}. On the oldest live
 * speaker, the elector starts an {@link AllocatorSupervisor}, which contends for a Kubernetes Lease
 * and runs this actor. The election only keeps the number of contenders small; the Lease guarantees
 * that at most one of them assigns addresses. Akka's Cluster Singleton alone would not: it runs
 * twice if the two sides of a network partition remove each other, and both could then give out the
 * same address. It also moves only after a dead member has been removed from the cluster.
 *
 * <p><b>When its node dies,</b> the other electors see that the node's heartbeats have stopped, and
 * the next oldest speaker contends. That speaker starts a new actor as soon as the Lease has missed
 * a renewal, and acquires the Lease when it expires. No state is handed over: the new actor reads
 * the Services' statuses and the replicated plan, and registers with the receptionist, where each
 * speaker's {@link AllocatorRelay} finds it. Failover of the addresses does not wait for any of
 * this, because every speaker has a copy of the plan.
 *
 * <p><b>Without the Lease,</b> the actor still chooses owners, standbys and BGP routes, which needs
 * no write to the API server. So addresses follow their pods even while writes fail, and only new
 * Services wait. During a partition two actors may plan in this way; when they meet, one stops, and
 * the other continues from the newer plan.
 */
final class AllocatorActor {

  /** Sent by the supervisor when the Lease may have been acquired, renewed or lost. */
  enum CheckLease implements AllocatorCommand {
    NOW
  }

  /**
   * Delivers the replicated plan to the allocator. The first message has the plan that existed when
   * the actor started, and later ones have the newer plans of other allocators.
   */
  private record PlanReceived(Plan plan) implements AllocatorCommand {}

  private record SpeakersChanged(SpeakerWatch.Speakers speakers) implements AllocatorCommand {}

  private record NodeHealthChanged(NodeView view) implements AllocatorCommand {}

  private record RoutingChanged(RoutingActor.State state) implements AllocatorCommand {}

  /** What the speakers report about DHCP leases and IPv6 prefixes, for the dynamic pools. */
  private record PoolsReported(Map<String, PoolReport> reports) implements AllocatorCommand {}

  /** A timer message to ask a node's kube-proxy again whether it sends traffic to a new pod. */
  private record CheckProxy(LocalTraffic.ProxyCheck check) implements AllocatorCommand {}

  private record ProxyChecked(LocalTraffic.ProxyCheck check, boolean serves)
      implements AllocatorCommand {}

  /** The receptionist's list of the speakers that can probe an address with ARP or NDP. */
  private record ProbersListed(Receptionist.Listing listing) implements AllocatorCommand {}

  private record StatusWritten(StatusUpdate update, StatusResult result)
      implements AllocatorCommand {}

  private record NodeRulesPlanned(NodeRulesPublisher.Report report) implements AllocatorCommand {}

  /** The size of the plan's largest message, as a fraction of the size that Akka can send. */
  private record PlanSizeMeasured(double share) implements AllocatorCommand {}

  // The messages from other speakers (Announced, Conflict and AddressProbed) are declared in
  // AllocatorCommand. The watch of the API server and the timers declare their own.

  /**
   * Creates the allocator actor.
   *
   * @param api a connection to the API server that holds the Lease, or contends for it
   */
  static Behavior<AllocatorCommand> create(
      AllocatorSettings settings, KubernetesApi api, AllocatorPorts ports) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new AllocatorActor(context, timers, settings, api, ports).start()));
  }

  /** The interval for polling a kube-proxy that does not send traffic to a new pod yet. */
  private static final Duration PROXY_POLL_INTERVAL = Duration.ofMillis(100);

  private final ActorContext<AllocatorCommand> context;
  private final TimerScheduler<AllocatorCommand> timers;
  private final AllocatorSettings settings;
  private final KubernetesApi api;
  private final AllocatorPorts ports;

  private final SnapshotWatch watch;
  private final ActorRef<SpeakerWatch.Command> speakerWatch;
  private final AllocatorInputs inputs;
  private final ReportedClaims claims;
  private final Quarantine quarantine;
  private final QuarantineProbes probes;
  private final PoolTracker dynamicPools = new PoolTracker();

  private final WriteBacklog backlog = new WriteBacklog();
  private final PassSchedule schedule;
  private final PassRunner passes;
  private final ServiceReconciler reconciler;

  private final AllocatorReporter reporter;
  private final AddressBookKeeper addressBook;
  private final StatusPublisher status;
  private final LeaseListing leaseListing;

  private AllocatorActor(
      ActorContext<AllocatorCommand> context,
      TimerScheduler<AllocatorCommand> timers,
      AllocatorSettings settings,
      KubernetesApi api,
      AllocatorPorts ports) {
    this.context = context;
    this.timers = timers;
    this.settings = settings;
    this.api = api;
    this.ports = ports;
    ActorSystem<?> system = context.getSystem();
    ActorRef<AllocatorCommand> self = context.getSelf();
    Cluster cluster = Cluster.get(system);

    var nodeList = new SingleValue.Writer<>(system, SingleValue.NODE_LIST);
    var poolDemand = spawn(PoolReplicas.demandWriter(), "pool-demand");
    var onSpeakers = context.messageAdapter(SpeakerWatch.Speakers.class, SpeakersChanged::new);
    speakerWatch = spawn(SpeakerWatch.create(onSpeakers), "speakers");
    inputs = new AllocatorInputs(cluster, NodeFeed.of(system).current());
    PassCheck check = PassSchedule.loggingCheck();
    schedule = new PassSchedule(self, timers, backlog, check);

    var onRouting = context.messageAdapter(RoutingActor.State.class, RoutingChanged::new);
    ActorRef<RoutingActor.Command> routing = spawn(RoutingActor.create(api, onRouting), "routing");
    var nodeRules =
        spawn(
            NodeRulesPublisher.create(
                api.lease()::term, settings, report -> self.tell(new NodeRulesPlanned(report))),
            "spreading");
    var planPublisher =
        spawn(
            PlanReplica.publisher(
                plan -> self.tell(new PlanReceived(plan)),
                share -> self.tell(new PlanSizeMeasured(share))),
            "plan");
    spawn(PoolReplicas.REPORTS.follow(all -> self.tell(new PoolsReported(all))), "pool-reports");

    quarantine = new Quarantine(System::nanoTime, settings.quarantine());
    claims = new ReportedClaims(api::publish);
    reconciler =
        new ServiceReconciler(
            settings,
            this::writeStatus,
            api::publish,
            routing::tell,
            plan -> planPublisher.tell(new ValuePublisher.Publish<>(plan)),
            claims,
            check);
    addressBook =
        new AddressBookKeeper(api, self::tell, reconciler.claimBook(), reconciler.moves());
    var lastDecision = new LastDecision();
    reporter = new AllocatorReporter(settings, api, inputs, lastDecision);
    probes = new QuarantineProbes(quarantine, cluster.selfMember().address(), self);
    var lastValidConfiguration = new ConfigurationReplica(system);
    watch = new SnapshotWatch(api, self, lastValidConfiguration);
    leaseListing = new LeaseListing(system.receptionist(), self);

    var parts =
        new AllocatorParts(
            settings,
            api,
            ports,
            watch,
            inputs,
            quarantine,
            dynamicPools,
            schedule,
            check,
            reconciler,
            addressBook,
            reporter,
            lastDecision);
    status = new StatusPublisher(parts);
    passes =
        new PassRunner(
            parts,
            status,
            new AllocatorReplicas(poolDemand, lastValidConfiguration, nodeList),
            nodeRules);
  }

  private Behavior<AllocatorCommand> start() {
    NodeFeed.of(context.getSystem())
        .subscribe(context.messageAdapter(NodeView.class, NodeHealthChanged::new));
    updateLeaseListing();
    addressBook.read();
    tellReceptionist(Receptionist.register(AllocatorRelay.ACTING, context.getSelf()));
    tellReceptionist(
        Receptionist.subscribe(ProbeRequest.PROBERS, context.spawn(relayProbers(), "probers")));
    passes.publishStatus();
    return receive();
  }

  private Behavior<AllocatorCommand> receive() {
    return Behaviors.receive(AllocatorCommand.class)
        .onMessageEquals(CheckLease.NOW, this::onCheckLease)
        .onMessage(SnapshotWatch.Changed.class, this::onClusterChanged)
        .onMessage(SnapshotWatch.Reachable.class, this::onApiReachable)
        .onMessage(AddressBookKeeper.Read.class, this::onAddressBookRead)
        .onMessage(PlanReceived.class, this::onPlanReceived)
        .onMessage(SpeakersChanged.class, this::onSpeakersChanged)
        .onMessage(NodeHealthChanged.class, this::onNodeHealthChanged)
        .onMessage(RoutingChanged.class, this::onRoutingChanged)
        .onMessage(PoolsReported.class, this::onPoolsReported)
        .onMessage(CheckProxy.class, this::onCheckProxy)
        .onMessage(ProxyChecked.class, this::onProxyChecked)
        .onMessage(Announced.class, this::onAnnounced)
        .onMessage(Conflict.class, this::onConflict)
        .onMessage(ProbersListed.class, this::onProbersListed)
        .onMessage(AddressProbed.class, this::onAddressProbed)
        .onMessage(StatusWritten.class, this::onStatusWritten)
        .onMessage(NodeRulesPlanned.class, this::onNodeRulesPlanned)
        .onMessage(PlanSizeMeasured.class, this::onPlanSizeMeasured)
        .onMessage(PassSchedule.Due.class, this::onDue)
        .onMessageEquals(AllocatorSupervisor.Heartbeat.REQUESTED, this::onHeartbeat)
        .onSignalEquals(PostStop.instance(), this::onPostStop)
        .build();
  }

  private Behavior<AllocatorCommand> onCheckLease() {
    watch.restartIfAcquired();
    addressBook.read();
    updateLeaseListing();
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onClusterChanged(SnapshotWatch.Changed changed) {
    Optional<ClusterSnapshot> snapshot = watch.take(changed);
    if (snapshot.isPresent()) {
      inputs.updateSnapshot(snapshot.get()).forEach(this::checkProxy);
      reporter.reportProblems();
      schedule.request();
    }
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onApiReachable(SnapshotWatch.Reachable changed) {
    if (watch.isCurrent(changed)) {
      if (inputs.updateApiReachable(changed.reachable())) {
        passes.publishStatus();
      }
      schedule.request();
    }
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onAddressBookRead(AddressBookKeeper.Read read) {
    addressBook.onRead(read);
    schedule.request();
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onPlanReceived(PlanReceived received) {
    passes.continueFrom(received.plan());
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onSpeakersChanged(SpeakersChanged changed) {
    inputs.updateSpeakers(changed.speakers());
    claims.retainNodes(inputs.speakers().keySet());
    reporter.reportSpeakers();
    schedule.request();
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onNodeHealthChanged(NodeHealthChanged changed) {
    switch (inputs.updateNodes(changed.view())) {
      case IMMEDIATE_PASS -> passes.runPass();
      case THROTTLED_PASS -> schedule.request();
      case NO_PASS -> {}
    }
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onRoutingChanged(RoutingChanged changed) {
    if (inputs.updateRouting(changed.state())) {
      schedule.request();
    }
    reporter.reportProblems();
    passes.updateStatusResources();
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onPoolsReported(PoolsReported changed) {
    inputs.updatePoolReports(changed.reports());
    schedule.request();
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onCheckProxy(CheckProxy due) {
    checkProxy(due.check());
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

  /**
   * Records a node's report that it announces addresses. If the node has taken an address over and
   * the plan does not show that yet, this requests an allocation pass to update the plan.
   */
  private Behavior<AllocatorCommand> onAnnounced(Announced announced) {
    if (passes.hasReadClusterAndPlan()) {
      for (Claim claim : announced.claims()) {
        claims.onAnnounced(claim, passes.plan(), inputs.snapshot().orElseThrow());
      }
      if (announced.claims().stream().anyMatch(Claim::provisional)) {
        schedule.requestLater();
      }
    }
    return Behaviors.same();
  }

  /**
   * Reports that another host uses a Service's address, and quarantines the address if Herald has
   * not announced it yet. An address that is announced already stays with its Service.
   */
  private Behavior<AllocatorCommand> onConflict(Conflict conflict) {
    // Ignore the conflict if the other host is one of Herald's nodes. A speaker that has just
    // joined may not know that node's MAC address yet.
    if (!conflict.announced() && inputs.isSpeaker(conflict.mac())) {
      return Behaviors.same();
    }
    if (passes.hasReadClusterAndPlan()) {
      claims.onConflict(conflict, passes.plan(), inputs.snapshot().orElseThrow());
    }
    // Quarantine an announced address too if its DHCP lease has expired, because the DHCP server
    // may have given it to the other host.
    if (!conflict.announced()
        || (dynamicPools.isExpired(conflict.address(), Instant.now())
            && !inputs.isSpeaker(conflict.mac()))) {
      quarantine.add(conflict);
      schedule.request();
    }
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onProbersListed(ProbersListed listed) {
    probes.update(listed.listing().getServiceInstances(ProbeRequest.PROBERS));
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onAddressProbed(AddressProbed result) {
    if (quarantine.recordProbe(result)) {
      schedule.request();
    }
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onStatusWritten(StatusWritten written) {
    backlog.finishWrite();
    if (reconciler.onWriteResult(written.update(), written.result(), System.nanoTime())) {
      schedule.request();
    }
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onNodeRulesPlanned(NodeRulesPlanned planned) {
    if (reconciler.recordNodeRules(planned.report())) {
      schedule.request();
    }
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onPlanSizeMeasured(PlanSizeMeasured measured) {
    status.recordPlanSize(measured.share());
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onDue(PassSchedule.Due due) {
    switch (due) {
      case REQUESTED_PASS -> schedule.runRequested(passes::runPass);
      case PERIODIC_PASS -> schedule.runPeriodic(this::runPeriodicPass);
      case FIRST_PLACEMENT -> passes.runFirstPlacement();
      case DELAYED_REQUEST -> schedule.request();
      case PROBES -> {
        passes.scheduleProbes();
        probes.send(passes.awaitedAddresses(), inputs.speakers());
      }
      case REPORT -> passes.updateStatusResources();
    }
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onHeartbeat() {
    ports.health().heartbeat();
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onPostStop() {
    watch.stop();
    return Behaviors.same();
  }

  /**
   * Runs the allocation pass that is due once per {@code PassSchedule.RESYNC_INTERVAL}, and the
   * work that needs no faster reaction.
   */
  private void runPeriodicPass() {
    Optional<ClusterSnapshot> snapshot = inputs.snapshot();
    snapshot.ifPresent(read -> speakerWatch.tell(new SpeakerWatch.Nodes(read.nodes().keySet())));
    addressBook.read();
    passes.runPass();
    if (watch.mayAllocate() && snapshot.isPresent()) {
      // Report a missing configuration on the Services only in a periodic pass, because users often
      // apply a Service and the configuration together, and the Service may arrive first.
      reporter.reportServices(snapshot.get());
      if (!inputs.isConfigured() && passes.hasNoPlanYet()) {
        MissingConfiguration.unannouncedWrites(snapshot.get(), settings::manages)
            .forEach(this::writeStatus);
      }
    }
  }

  private void updateLeaseListing() {
    if (leaseListing.update(api.lease().isHeld())) {
      schedule.request();
    }
  }

  private void writeStatus(StatusUpdate update) {
    backlog.beginWrite();
    context.pipeToSelf(
        api.writeStatus(update),
        (result, failure) ->
            new StatusWritten(
                update,
                result == null ? new StatusResult.Failed(String.valueOf(failure)) : result));
  }

  private void checkProxy(LocalTraffic.ProxyCheck check) {
    context.pipeToSelf(
        ports.proxies().servesAll(check),
        (serves, failure) -> new ProxyChecked(check, Boolean.TRUE.equals(serves)));
  }

  /**
   * Returns a child actor that forwards the receptionist's listings to this actor. This actor
   * cannot subscribe itself, because the receptionist refuses a subscriber that is also registered
   * with it.
   */
  private Behavior<Receptionist.Listing> relayProbers() {
    ActorRef<AllocatorCommand> self = context.getSelf();
    return Behaviors.receiveMessage(
        listing -> {
          self.tell(new ProbersListed(listing));
          return Behaviors.same();
        });
  }

  private void tellReceptionist(Receptionist.Command command) {
    context.getSystem().receptionist().tell(command);
  }

  /**
   * Spawns and watches a child actor. This actor has no handler for {@code Terminated}, so it fails
   * if the child stops, and {@link AllocatorSupervisor} starts over.
   */
  private <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
    ActorRef<T> child = context.spawn(behavior, name);
    context.watch(child);
    return child;
  }
}
