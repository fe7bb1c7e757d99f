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
import io.herald.actors.replication.ReplicaWriter;
import io.herald.actors.replication.SingleValue;
import io.herald.actors.replication.ValuePublisher;
import io.herald.allocator.allocation.Allocation;
import io.herald.allocator.allocation.AllocationSettings;
import io.herald.allocator.allocation.PoolUsage;
import io.herald.allocator.explain.LastDecision;
import io.herald.allocator.observation.Quarantine;
import io.herald.allocator.observation.SpeakerWatch;
import io.herald.allocator.report.MissingConfiguration;
import io.herald.allocator.report.ReportedClaims;
import io.herald.allocator.routing.RoutingActor;
import io.herald.dynamicpools.PoolReplicas;
import io.herald.dynamicpools.tracking.PoolDemand;
import io.herald.dynamicpools.tracking.PoolFacts;
import io.herald.dynamicpools.tracking.PoolReport;
import io.herald.dynamicpools.tracking.PoolTracker;
import io.herald.model.api.KubernetesApi;
import io.herald.model.api.StatusResult;
import io.herald.model.api.StatusUpdate;
import io.herald.model.nodes.NodeList;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.placement.history.LocalTraffic;
import io.herald.placement.incremental.PassCheck;
import io.herald.placement.owners.MetalLbElection;
import io.herald.placement.plan.PlacementStart;
import io.herald.placement.plan.Planner;
import io.herald.placement.routes.RoutingResult;
import io.herald.placement.spread.SpreadInput;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The allocator: the one actor in the cluster that assigns addresses to Services and writes the
 * plan. Most messages only update its inputs and request an <em>allocation pass</em>, which decides
 * again for the Services that have changed. <b>{@link #runPass} lists the steps of a pass.</b>
 *
 * <p><b>States.</b> The actor handles the same messages in every state. Its {@link AllocatorState}
 * decides how much a pass does, and {@link #state} derives it.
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

  private static final Logger log = LoggerFactory.getLogger(AllocatorActor.class);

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
  private final PassCheck check = PassSchedule.loggingCheck();
  private final PassSchedule schedule;
  private final PlacementStart placementStart = new PlacementStart();
  private final ServiceReconciler reconciler;

  private final ActorRef<ValuePublisher.Command<Plan>> planPublisher;
  private final ActorRef<NodeRulesPublisher.Command> nodeRules;
  private final ActorRef<ReplicaWriter.Command<PoolDemand>> poolDemand;
  private final ConfigurationReplica lastValidConfiguration;
  private final SingleValue.Writer<NodeList> nodeList;
  private final LastDecision lastDecision = new LastDecision();
  private final AllocatorReporter reporter;
  private final AddressBookKeeper addressBook;

  /** The planner, which is empty until the plan of the previous allocator has been read. */
  private Optional<Planner> planner = Optional.empty();

  private ServiceReconciler.Outcome outcome = ServiceReconciler.Outcome.NOTHING;
  private AllocatorStatus status = AllocatorStatus.waiting(0);
  private double planMessageShare;

  /** False while the receptionist lists this actor under {@link AllocatorRelay#WITHOUT_LEASE}. */
  private boolean listedAsLeaseHolder = true;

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

    nodeList = new SingleValue.Writer<>(system, SingleValue.NODE_LIST);
    poolDemand = spawn(PoolReplicas.demandWriter(), "pool-demand");
    var onSpeakers = context.messageAdapter(SpeakerWatch.Speakers.class, SpeakersChanged::new);
    speakerWatch = spawn(SpeakerWatch.create(onSpeakers), "speakers");
    inputs = new AllocatorInputs(cluster, NodeFeed.of(system).current());
    schedule = new PassSchedule(self, timers, backlog, check);

    var onRouting = context.messageAdapter(RoutingActor.State.class, RoutingChanged::new);
    ActorRef<RoutingActor.Command> routing = spawn(RoutingActor.create(api, onRouting), "routing");
    nodeRules =
        spawn(
            NodeRulesPublisher.create(
                api.lease()::term, settings, report -> self.tell(new NodeRulesPlanned(report))),
            "spreading");
    planPublisher =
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
    reporter = new AllocatorReporter(settings, api, inputs, lastDecision);
    probes = new QuarantineProbes(quarantine, cluster.selfMember().address(), self);
    lastValidConfiguration = new ConfigurationReplica(system);
    watch = new SnapshotWatch(api, self, lastValidConfiguration);
  }

  private Behavior<AllocatorCommand> start() {
    NodeFeed.of(context.getSystem())
        .subscribe(context.messageAdapter(NodeView.class, NodeHealthChanged::new));
    updateLeaseListing();
    addressBook.read();
    tellReceptionist(Receptionist.register(AllocatorRelay.ACTING, context.getSelf()));
    tellReceptionist(
        Receptionist.subscribe(ProbeRequest.PROBERS, context.spawn(relayProbers(), "probers")));
    publishStatus();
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
        publishStatus();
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

  /** Continues from another allocator's plan, unless this actor's own plan is at least as new. */
  private Behavior<AllocatorCommand> onPlanReceived(PlanReceived received) {
    Plan plan = received.plan();
    if (planner.isPresent() && !plan.version().isAfter(planner.get().plan().version())) {
      return Behaviors.same();
    }
    if (plan.version().term() < PlanVersion.LAST_TERM) {
      // Raise the Lease's term number above the one in the plan's version, so that the plans of the
      // Lease's holder count as newer than any plan that was made without the Lease.
      api.lease().raiseTermAbove(plan.version().term());
    }
    log.atInfo()
        .addKeyValue("version", plan.version())
        .addKeyValue("addresses", plan.assignments().size())
        .log("took over the plan");
    planner =
        Optional.of(
            new Planner(
                plan,
                inputs.isFounder(),
                settings.placement(),
                ThreadLocalRandom.current(),
                check));
    schedule.request();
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
      case IMMEDIATE_PASS -> runPass();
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
    updateStatusResources();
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
    if (hasReadClusterAndPlan()) {
      for (Claim claim : announced.claims()) {
        claims.onAnnounced(claim, planner.orElseThrow().plan(), inputs.snapshot().orElseThrow());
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
    if (hasReadClusterAndPlan()) {
      claims.onConflict(conflict, planner.orElseThrow().plan(), inputs.snapshot().orElseThrow());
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
    planMessageShare = measured.share();
    return Behaviors.same();
  }

  private Behavior<AllocatorCommand> onDue(PassSchedule.Due due) {
    switch (due) {
      case REQUESTED_PASS -> schedule.runRequested(this::runPass);
      case PERIODIC_PASS -> schedule.runPeriodic(this::runPeriodicPass);
      case FIRST_PLACEMENT -> {
        placementStart.endWait();
        runPass();
      }
      case DELAYED_REQUEST -> schedule.request();
      case PROBES -> {
        scheduleProbes();
        probes.send(outcome.awaitedAddresses(), inputs.speakers());
      }
      case REPORT -> updateStatusResources();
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
   * Runs one allocation pass: decides the addresses, routes, owners and conditions of the Services,
   * and publishes what has changed.
   */
  private void runPass() {
    boolean holdsLease = watch.mayAllocate() && addressBook.isAnswered();
    AllocatorState state = state(holdsLease);
    pausePoolDemand();
    switch (state) {
      case STARTING -> outcome = ServiceReconciler.Outcome.NOTHING;
      case CUT_OFF -> {}
      case PLANNING, ALLOCATING -> {
        ClusterSnapshot snapshot = observeCluster(state);
        ServiceReconciler.Pass pass = beginPass(snapshot, state);
        ServiceReconciler.Allocated addresses = reconciler.allocateAddresses(pass);
        RoutingResult routes = reconciler.routeOverBgp(pass, addresses);
        Optional<ServiceReconciler.Placed> owners =
            reconciler.chooseOwners(pass, addresses, routes);
        owners.ifPresent(placed -> scheduleOwnersWithoutSpeaker(pass, placed));
        reconciler.writeConditions(pass, addresses, owners);
        outcome = reconciler.summarize(pass, addresses, routes, owners);
        updateDhcpLeases(pass);
        scheduleSharingConflicts(pass);
        scheduleProbes();
        publishPoolDemand();
        planNodeRules(pass);
      }
    }
    publishStatus();
    updateStatusResources();
    inputs.snapshot().ifPresent(reporter::reportChecks);
    // Publish the configuration's problems even if this pass has decided nothing, because an
    // invalid configuration may be what keeps the allocator from starting.
    if (holdsLease) {
      publishConfigurationAndNodes();
      addressBook.store();
    }
  }

  /**
   * Returns the allocator's current state, which decides how much an allocation pass does.
   *
   * @param holdsLease whether this actor holds the Lease, and has read the Services and the address
   *     book since it acquired the Lease
   */
  private AllocatorState state(boolean holdsLease) {
    if (!hasReadClusterAndPlan() || !inputs.isConfigured()) {
      return AllocatorState.STARTING;
    }
    if (!inputs.isApiReachable()) {
      return AllocatorState.CUT_OFF;
    }
    return holdsLease ? AllocatorState.ALLOCATING : AllocatorState.PLANNING;
  }

  /**
   * Lets another allocator overwrite the replicated requests for DHCP leases and IPv6 prefixes
   * while this one makes no decisions. Otherwise this actor would keep restoring its own requests.
   * The pause ends when {@link #publishPoolDemand} runs.
   */
  private void pausePoolDemand() {
    poolDemand.tell(new ReplicaWriter.Pause<>());
  }

  /**
   * Returns the API server's snapshot together with what Herald has observed itself: the health of
   * nodes and kube-proxies, and the current ranges of dynamic pools. Also quarantines the pool
   * addresses that nodes use.
   */
  private ClusterSnapshot observeCluster(AllocatorState state) {
    ClusterSnapshot observed =
        inputs.addObservations(
            inputs.snapshot().orElseThrow(), planner.orElseThrow().plan(), settings.node());
    if (inputs.toleratesSilence()) {
      schedule.requestLater();
    }
    reporter.reportKubeProxies(observed);
    Collection<SpeakerReport> speakers = inputs.speakers().values();
    PoolFacts facts =
        new PoolFacts(
            speakers,
            inputs.poolReports(),
            quarantine.ofOtherHosts(),
            pool -> Allocation.holders(observed, pool, settings.loadBalancerClass()),
            Instant.now());
    dynamicPools.update(observed, facts, state == AllocatorState.ALLOCATING);
    lastDecision.recordPools(dynamicPools.problems());
    ClusterSnapshot snapshot = dynamicPools.resolve(observed);
    quarantine.update(snapshot, speakers);
    return snapshot;
  }

  private ServiceReconciler.Pass beginPass(ClusterSnapshot snapshot, AllocatorState state) {
    return new ServiceReconciler.Pass(
        snapshot,
        planner.orElseThrow(),
        inputs.roster(ports.expectedSpeakers().get()),
        api.lease().term(),
        state,
        tryStartPlacing(snapshot),
        inputs.routing().routers(),
        new AllocationSettings(
            settings.loadBalancerClass(),
            settings.node(),
            quarantine.addresses(),
            Optional.of(settings.namespace())),
        System.nanoTime());
  }

  /**
   * Returns whether enough speakers have reported to choose owners. If some are still missing, this
   * starts the timer that ends the wait for them.
   */
  private boolean tryStartPlacing(ClusterSnapshot snapshot) {
    int speakers = inputs.speakers().size();
    boolean complete =
        inputs.haveAllReported()
            && (!planner.orElseThrow().hasNoPlanYet() || speakers >= snapshot.nodes().size());
    boolean mayPlace = placementStart.tryStart(speakers, complete, isMigrating(snapshot));
    if (!mayPlace && speakers > 0) {
      schedule.awaitFurtherSpeakers();
    }
    return mayPlace;
  }

  /**
   * Returns whether MetalLB has served this cluster until now, and the speaker of a working node
   * has yet to report.
   */
  private boolean isMigrating(ClusterSnapshot snapshot) {
    return planner.orElseThrow().hasNoPlanYet()
        && snapshot.services().values().stream()
            .filter(service -> settings.manages(service) && service.conditions().isEmpty())
            .anyMatch(MetalLbElection::appliesTo)
        && ports.expectedSpeakers().get().stream()
            .filter(node -> !inputs.speakers().containsKey(node))
            .map(snapshot.nodes()::get)
            .anyMatch(node -> node != null && !node.readyUnknown());
  }

  /** Tells the DHCP pools which Services need a lease, and which addresses are still in use. */
  private void updateDhcpLeases(ServiceReconciler.Pass pass) {
    if (pass.mayAllocate()) {
      dynamicPools.adjustLeases(
          outcome.waitingForLeases(), reconciler::usedAddresses, Instant.now(), System.nanoTime());
    }
  }

  /**
   * Requests a later allocation pass if Services that share an address have become incompatible,
   * and the choice of which one keeps it was postponed to wait for further edits.
   */
  private void scheduleSharingConflicts(ServiceReconciler.Pass pass) {
    if (pass.mayAllocate() && reconciler.hasDeferredConflicts()) {
      schedule.requestLater();
    }
  }

  /**
   * Requests a later allocation pass if the plan has changed while a speaker is down. An address
   * that has just lost its owner can go to that speaker's node only in the next plan.
   */
  private void scheduleOwnersWithoutSpeaker(
      ServiceReconciler.Pass pass, ServiceReconciler.Placed placed) {
    if (!pass.speakers().missingOnLiveNodes().isEmpty()
        && !placed.input().previous().version().equals(pass.planner().plan().version())) {
      schedule.requestLater();
    }
  }

  /** Schedules ARP or NDP probes if a Service waits for an address that another host uses. */
  private void scheduleProbes() {
    if (!outcome.awaitedAddresses().isEmpty()) {
      schedule.probeLater();
    }
  }

  /** Tells the speakers which DHCP leases and IPv6 prefixes the dynamic pools need. */
  private void publishPoolDemand() {
    PoolDemand demand = dynamicPools.demand();
    poolDemand.tell(
        new ReplicaWriter.Write<>(
            demand.equals(PoolDemand.NONE) ? Optional.empty() : Optional.of(demand)));
  }

  /**
   * Sends the results of an allocation pass to the child actor that decides how connections are
   * spread over the nodes, and which addresses get a virtual MAC address.
   */
  private void planNodeRules(ServiceReconciler.Pass pass) {
    if (placementStart.hasStarted()) {
      nodeRules.tell(
          new NodeRulesPublisher.Update(
              new SpreadInput(
                  pass.snapshot(),
                  inputs.speakersIncludingMissing(),
                  inputs.view().down(),
                  pass.planner().observedPlan(),
                  outcome.routed()),
              check.isDue()));
    }
  }

  /** Publishes the allocator's state for the metrics and {@code /state}, if it has changed. */
  private void publishStatus() {
    lastDecision.recordPass(outcome.details());
    lastDecision.recordMoves(reconciler.moves().history());
    AllocatorStatus next =
        new AllocatorStatus(
            true,
            true,
            api.lease().isHeld(),
            api.lease().term(),
            inputs.isApiReachable(),
            inputs.isConfigured(),
            planner.map(Planner::plan).orElse(Plan.EMPTY),
            inputs.snapshot().map(ClusterSnapshot::problems).orElse(List.of()),
            outcome.unassigned(),
            outcome.unannounced(),
            inputs.snapshot().map(this::poolUsage).orElse(List.of()),
            quarantine.addresses(),
            reconciler.moves().last(),
            planMessageShare,
            reconciler.differences(),
            lastDecision);
    if (!next.equals(status)) {
      status = next;
      ports.status().accept(next);
    }
  }

  private List<PoolUsage> poolUsage(ClusterSnapshot snapshot) {
    return reconciler.pools(
        dynamicPools.resolve(snapshot).configuration(), quarantine.addresses().keySet());
  }

  /**
   * Updates the ServiceL2Status and ServiceBGPStatus objects and the pools' statuses. This needs
   * the Lease, and a plan that this actor has made: the previous one may name speakers that are
   * gone.
   */
  private void updateStatusResources() {
    if (placementStart.hasStarted()
        && api.lease().isHeld()
        && reporter.reportPlan(planner.orElseThrow().observedPlan(), status.pools())) {
      schedule.reportLater();
    }
  }

  /**
   * Writes the configuration's problems to the API server, and replicates the last valid
   * configuration and the list of Nodes to the other speakers.
   */
  private void publishConfigurationAndNodes() {
    ClusterSnapshot snapshot = inputs.snapshot().orElseThrow();
    reporter.reportConfiguration(snapshot);
    lastValidConfiguration.publish(api.lease().term());
    long term = api.lease().term();
    nodeList.publish(term, NodeList.of(term, snapshot.nodes().values()));
  }

  /**
   * Runs the allocation pass that is due once per {@code PassSchedule.RESYNC_INTERVAL}, and the
   * work that needs no faster reaction.
   */
  private void runPeriodicPass() {
    Optional<ClusterSnapshot> snapshot = inputs.snapshot();
    snapshot.ifPresent(read -> speakerWatch.tell(new SpeakerWatch.Nodes(read.nodes().keySet())));
    addressBook.read();
    runPass();
    if (watch.mayAllocate() && snapshot.isPresent()) {
      // Report a missing configuration on the Services only in a periodic pass, because users often
      // apply a Service and the configuration together, and the Service may arrive first.
      reporter.reportServices(snapshot.get());
      if (!inputs.isConfigured() && planner.filter(Planner::hasNoPlanYet).isPresent()) {
        MissingConfiguration.unannouncedWrites(snapshot.get(), settings::manages)
            .forEach(this::writeStatus);
      }
    }
  }

  private boolean hasReadClusterAndPlan() {
    return inputs.snapshot().isPresent() && planner.isPresent();
  }

  /**
   * Tells the other speakers, through the receptionist, whether this actor holds the Lease. If it
   * lacks the Lease for {@link Election#ESCALATION_DELAY}, another speaker contends too.
   */
  private void updateLeaseListing() {
    if (listedAsLeaseHolder == api.lease().isHeld()) {
      return;
    }
    listedAsLeaseHolder = !listedAsLeaseHolder;
    if (listedAsLeaseHolder) {
      log.info("the allocator holds the Lease, and allocates addresses");
      tellReceptionist(Receptionist.deregister(AllocatorRelay.WITHOUT_LEASE, context.getSelf()));
    } else {
      log.info("the allocator does not hold the Lease, and only places existing addresses");
      tellReceptionist(Receptionist.register(AllocatorRelay.WITHOUT_LEASE, context.getSelf()));
    }
    schedule.request();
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
