package io.herald.allocator;

import io.herald.actors.inbox.Inbox;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.allocator.allocation.Allocation;
import io.herald.allocator.allocation.AllocationSettings;
import io.herald.allocator.explain.LastDecision;
import io.herald.allocator.observation.Quarantine;
import io.herald.dynamicpools.tracking.PoolFacts;
import io.herald.dynamicpools.tracking.PoolTracker;
import io.herald.model.api.KubernetesApi;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeList;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import io.herald.placement.incremental.PassCheck;
import io.herald.placement.owners.MetalLbElection;
import io.herald.placement.plan.PlacementStart;
import io.herald.placement.plan.Planner;
import io.herald.placement.routes.RoutingResult;
import io.herald.placement.spread.SpreadInput;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the allocation passes of an {@link AllocatorCore}, and keeps their latest results. <b>{@link
 * #runPass} lists the steps of a pass.</b> The {@link AllocatorState} decides how much a pass does.
 * Only the actor's thread may use an instance.
 */
final class PassRunner {
  private static final Logger log = LoggerFactory.getLogger(PassRunner.class);

  private final AllocatorSettings settings;
  private final KubernetesApi api;
  private final AllocatorPorts ports;
  private final SnapshotWatch watch;
  private final AllocatorInputs inputs;
  private final Quarantine quarantine;
  private final PoolTracker dynamicPools;
  private final PassSchedule schedule;
  private final PassCheck check;
  private final ServiceReconciler reconciler;
  private final AddressBookKeeper addressBook;
  private final AllocatorReporter reporter;
  private final LastDecision lastDecision;
  private final StatusPublisher status;
  private final MetalLbOwners metalLb;
  private final Inbox<?> clock;
  private final AllocatorEnvironment environment;
  private final PlacementStart placementStart = new PlacementStart();

  /** The planner, which is empty until the plan of the previous allocator has been read. */
  private Optional<Planner> planner = Optional.empty();

  private ServiceReconciler.Outcome outcome = ServiceReconciler.Outcome.NOTHING;

  PassRunner(
      AllocatorParts parts,
      StatusPublisher status,
      Inbox<AllocatorCommand> clock,
      AllocatorEnvironment environment) {
    settings = parts.settings();
    api = parts.api();
    ports = parts.ports();
    watch = parts.watch();
    inputs = parts.inputs();
    quarantine = parts.quarantine();
    dynamicPools = parts.dynamicPools();
    schedule = parts.schedule();
    check = parts.check();
    reconciler = parts.reconciler();
    addressBook = parts.addressBook();
    reporter = parts.reporter();
    lastDecision = parts.lastDecision();
    this.status = status;
    this.clock = clock;
    metalLb = new MetalLbOwners(api, clock);
    this.environment = environment;
  }

  /**
   * Continues from another allocator's plan, unless this allocator's own plan is at least as new.
   */
  void continueFrom(Plan plan) {
    if (planner.isPresent() && !plan.version().isAfter(planner.get().plan().version())) {
      return;
    }
    if (planner.isPresent()) {
      // An older snapshot would undo the other allocator's moves, and cut the new connections.
      watch.catchUp();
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
                plan, environment.isFounder(), settings.placement(), environment.random(), check));
    schedule.request();
  }

  /** Returns the current plan, which is empty until the previous allocator's plan has been read. */
  Plan plan() {
    return planner.map(Planner::plan).orElse(Plan.EMPTY);
  }

  /** Returns the addresses that Services wait for, and that other hosts use. */
  Set<IpAddress> awaitedAddresses() {
    return outcome.awaitedAddresses();
  }

  /** Stops waiting for the reports of further speakers, and runs a pass. */
  void runFirstPlacement() {
    placementStart.endWait();
    runPass();
  }

  /**
   * Runs one allocation pass: decides the addresses, routes, owners and conditions of the Services,
   * and publishes what has changed.
   */
  void runPass() {
    boolean holdsLease = watch.mayAllocate() && addressBook.isAnswered();
    AllocatorState state = state(holdsLease);
    environment.pausePoolDemand();
    switch (state) {
      case STARTING -> outcome = ServiceReconciler.Outcome.NOTHING;
      case CUT_OFF -> {}
      case PLANNING, ALLOCATING -> {
        ClusterSnapshot snapshot = observeCluster(state);
        ServiceReconciler.Pass pass = beginPass(snapshot, state);
        ServiceReconciler.Allocated addresses = reconciler.allocateAddresses(pass);
        RoutingResult routes = reconciler.routeOverBgp(pass, addresses);
        Optional<ServiceReconciler.Placed> owners =
            reconciler.chooseOwners(
                pass, addresses, routes, metalLb.claims(neverAnnounced(snapshot)));
        owners.ifPresent(placed -> scheduleOwnersWithoutSpeaker(pass, placed));
        reconciler.writeConditions(pass, addresses, owners);
        outcome = reconciler.summarize(pass, addresses, routes, owners);
        updateDhcpLeases(pass);
        scheduleSharingConflicts(pass);
        scheduleProbes();
        environment.publishPoolDemand(dynamicPools.demand());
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
   * @param holdsLease whether this allocator holds the Lease, and has read the Services and the
   *     address book since it acquired the Lease
   */
  private AllocatorState state(boolean holdsLease) {
    if (!hasReadClusterAndPlan() || !inputs.isConfigured() || !addressBook.hasTried()) {
      return AllocatorState.STARTING;
    }
    if (!inputs.isApiReachable() || watch.isBehind()) {
      return AllocatorState.CUT_OFF;
    }
    return holdsLease ? AllocatorState.ALLOCATING : AllocatorState.PLANNING;
  }

  /**
   * Returns the API server's snapshot together with what Herald has observed itself: the health of
   * nodes and kube-proxies, and the current ranges of dynamic pools. Also quarantines the pool
   * addresses that nodes use.
   */
  private ClusterSnapshot observeCluster(AllocatorState state) {
    ClusterSnapshot observed =
        inputs.addObservations(inputs.snapshot().orElseThrow(), planner.orElseThrow().plan());
    reporter.reportKubeProxies(observed);
    Collection<SpeakerReport> speakers = inputs.speakers().values();
    PoolFacts facts =
        new PoolFacts(
            speakers,
            inputs.poolReports(),
            quarantine.ofOtherHosts(),
            pool -> Allocation.holders(observed, pool, settings.loadBalancerClass()),
            clock.now());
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
        clock.nanoTime(),
        clock.now());
  }

  /**
   * Returns whether enough speakers have reported to choose owners. If some are still missing, this
   * starts the timer that ends the wait for them.
   */
  private boolean tryStartPlacing(ClusterSnapshot snapshot) {
    if (metalLb.arePending(neverAnnounced(snapshot))) {
      return false;
    }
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
    return hasNoPlanYet()
        && metalLb.isMigration()
        && ports.expectedSpeakers().get().stream()
            .filter(node -> !inputs.speakers().containsKey(node))
            .map(snapshot.nodes()::get)
            .anyMatch(node -> node != null && !node.readyUnknown());
  }

  /**
   * Returns the Services with an address that no plan has had yet, or none once there is a plan.
   */
  private List<Service> neverAnnounced(ClusterSnapshot snapshot) {
    return hasNoPlanYet()
        ? snapshot.services().values().stream()
            .filter(settings::manages)
            .filter(MetalLbElection::appliesTo)
            .toList()
        : List.of();
  }

  void onMetalLbOwners(MetalLbOwners.Read read) {
    metalLb.onRead(read);
    schedule.request();
  }

  /** Tells the DHCP pools which Services need a lease, and which addresses are still in use. */
  private void updateDhcpLeases(ServiceReconciler.Pass pass) {
    if (pass.mayAllocate()) {
      dynamicPools.adjustLeases(
          outcome.waitingForLeases(), reconciler::usedAddresses, clock.now(), clock.nanoTime());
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
  void scheduleProbes() {
    if (!outcome.awaitedAddresses().isEmpty()) {
      schedule.probeLater();
    }
  }

  /**
   * Sends the results of an allocation pass to the child actor that decides how connections are
   * spread over the nodes, and which addresses get a virtual MAC address.
   */
  private void planNodeRules(ServiceReconciler.Pass pass) {
    if (placementStart.hasStarted()) {
      environment.planNodeRules(
          new NodeRulesCore.Update(
              new SpreadInput(
                  pass.snapshot(),
                  inputs.speakersIncludingMissing(),
                  inputs.view().down(),
                  pass.planner().observedPlan(),
                  outcome.routed()),
              check.isDue()));
    }
  }

  /**
   * Updates the ServiceL2Status and ServiceBGPStatus objects and the pools' statuses. This needs
   * the Lease, and a plan that this allocator has made: the previous one may name speakers that are
   * gone.
   */
  void updateStatusResources() {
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
    long term = api.lease().term();
    environment.publishConfigurationAndNodes(term, NodeList.of(term, snapshot.nodes().values()));
  }

  boolean hasReadClusterAndPlan() {
    return inputs.snapshot().isPresent() && planner.isPresent();
  }

  void publishStatus() {
    status.publish(plan(), outcome);
  }

  /** Returns whether neither this allocator nor an earlier one has made a plan. */
  boolean hasNoPlanYet() {
    return planner.filter(Planner::hasNoPlanYet).isPresent();
  }
}
