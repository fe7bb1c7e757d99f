package io.herald.allocator;

import io.herald.allocator.allocation.AllocationResult;
import io.herald.allocator.allocation.AllocationSettings;
import io.herald.allocator.allocation.AllocationState;
import io.herald.allocator.allocation.AllocationState.WriteResult;
import io.herald.allocator.allocation.ClaimBook;
import io.herald.allocator.allocation.ForeignBook;
import io.herald.allocator.allocation.IncrementalAllocation;
import io.herald.allocator.allocation.OutgoingAddresses;
import io.herald.allocator.allocation.PoolUsage;
import io.herald.allocator.explain.DecisionPass;
import io.herald.allocator.report.FailedWrites;
import io.herald.allocator.report.Moves;
import io.herald.allocator.report.RefusedStatuses;
import io.herald.allocator.report.ReportedClaims;
import io.herald.allocator.report.ServiceConditions;
import io.herald.allocator.routing.RoutingActor;
import io.herald.model.api.Event;
import io.herald.model.api.StatusResult;
import io.herald.model.api.StatusUpdate;
import io.herald.model.config.Configuration;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Plan;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.incremental.LastResult;
import io.herald.placement.incremental.PassCheck;
import io.herald.placement.owners.PlacementInput;
import io.herald.placement.owners.PlacementResult;
import io.herald.placement.owners.Unannounced;
import io.herald.placement.plan.Planner;
import io.herald.placement.plan.PlannerInput;
import io.herald.placement.plan.PlannerInput.SpeakerRoster;
import io.herald.placement.routes.Routers;
import io.herald.placement.routes.Routes;
import io.herald.placement.routes.RoutingResult;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the main steps of an allocation pass: it decides the addresses, BGP routes, owners
 * and conditions of the Services. Each step decides again only for those that have changed. {@link
 * PassRunner} calls the steps in the order in which they appear here. Between passes, this class
 * tracks which status writes are pending. It uses neither actor messages nor timers. Not
 * thread-safe.
 */
final class ServiceReconciler {

  /**
   * The inputs of one allocation pass.
   *
   * @param snapshot the state of the cluster, which must include a valid configuration
   * @param term the Lease's term number, which is 0 while the Lease has not been acquired
   * @param state {@link AllocatorState#PLANNING} or {@link AllocatorState#ALLOCATING}
   * @param mayPlace whether enough speakers have reported to choose owners
   * @param routers the nodes' BGP routers and the state of their sessions
   */
  record Pass(
      ClusterSnapshot snapshot,
      Planner planner,
      SpeakerRoster speakers,
      long term,
      AllocatorState state,
      boolean mayPlace,
      Routers routers,
      AllocationSettings allocationSettings,
      long nanos,
      Instant now) {

    /** Returns whether this pass may assign addresses and write the Services' statuses. */
    boolean mayAllocate() {
      return state == AllocatorState.ALLOCATING;
    }
  }

  /**
   * The addresses that an allocation pass has given to the Services.
   *
   * @param toAnnounce the addresses that nodes may announce: those that a Service's status shows
   *     already, and those that a Service has from elsewhere, such as {@code externalIPs}. An
   *     address that is still being written is left out, because the API server may refuse the
   *     write
   */
  record Allocated(AllocationResult result, Map<ServiceKey, List<IpAddress>> toAnnounce) {}

  /**
   * The owners and standbys that an allocation pass has chosen.
   *
   * @param unannounced the reason for each Service that is announced neither on layer 2 nor over
   *     BGP
   */
  record Placed(
      PlacementInput input, PlacementResult result, Map<ServiceKey, Unannounced> unannounced) {}

  /**
   * The result of an allocation pass.
   *
   * @param unassigned the reason for each Service that has no address
   * @param unannounced the reason for each address that no node announces
   * @param routed the addresses that are announced over BGP
   * @param waitingForLeases the Services that need a DHCP lease, by the name of the pool
   * @param awaitedAddresses the quarantined addresses that Services wait for
   * @param details the details for {@code kubectl herald explain}; empty if no owners were chosen
   */
  record Outcome(
      Map<ServiceKey, String> unassigned,
      Map<IpAddress, Unannounced> unannounced,
      List<RoutedAddress> routed,
      Map<String, Set<ServiceKey>> waitingForLeases,
      Set<IpAddress> awaitedAddresses,
      Optional<DecisionPass> details) {
    static final Outcome NOTHING =
        new Outcome(Map.of(), Map.of(), List.of(), Map.of(), Set.of(), Optional.empty());
  }

  private static final Logger log = LoggerFactory.getLogger(ServiceReconciler.class);

  private static final String WAITS_FOR_LEASE =
      "the allocator cannot write its status until it holds the Lease";

  private final AllocatorSettings settings;
  private final Consumer<StatusUpdate> writeStatus;
  private final Consumer<Event> publishEvent;
  private final Consumer<RoutingActor.Decided> publishRoutes;
  private final Consumer<Plan> publishPlan;
  private final Moves moves = new Moves();
  private final ClaimBook claimBook = new ClaimBook();
  private final ForeignBook foreignBook = new ForeignBook();
  private final ReportedClaims reportedClaims;
  private final ServiceConditions conditions;
  private final Routes routes;
  private final PassCheck check;
  private final IncrementalAllocation allocator;
  private final LastResult<Map<ServiceKey, Unannounced>> unannouncedServices = new LastResult<>();
  private final LastResult<Map<IpAddress, Unannounced>> unannouncedAddresses = new LastResult<>();
  private final LastResult<List<PoolUsage>> poolUsage = new LastResult<>();
  private long nodeRulesDifferences;
  private final FailedWrites failures = new FailedWrites();
  private final RefusedStatuses refusedStatuses;

  /**
   * The addresses that this allocator has found in Services' statuses since its last plan, and did
   * not allocate itself. Clients may use them already, so the next plan must not mark them as new
   * to the LAN.
   */
  private final Set<IpAddress> adopted = new HashSet<>();

  private AllocationState ledger = AllocationState.EMPTY;

  /** The results of status writes that the next allocation pass adds to {@link #ledger}. */
  private final List<WriteResult> writeResults = new ArrayList<>();

  /**
   * The addresses that count as used in the pools' statistics. Without the Lease, these are only
   * the addresses that the Services' statuses show.
   */
  private AllocationState usage = AllocationState.EMPTY;

  /** For each spread Service, the reasons why some nodes get none of its connections. */
  private Map<ServiceKey, List<String>> leftOut = Map.of();

  /**
   * Creates an instance that has decided nothing yet.
   *
   * @param writeStatus starts to write a Service's status; the caller passes the result to {@link
   *     #onWriteResult}
   * @param publishRoutes receives the addresses to announce over BGP
   */
  ServiceReconciler(
      AllocatorSettings settings,
      Consumer<StatusUpdate> writeStatus,
      Consumer<Event> publishEvent,
      Consumer<RoutingActor.Decided> publishRoutes,
      Consumer<Plan> publishPlan,
      ReportedClaims reportedClaims,
      PassCheck check) {
    this.check = check;
    allocator = new IncrementalAllocation(check);
    this.publishPlan = publishPlan;
    this.settings = settings;
    this.writeStatus = writeStatus;
    this.publishEvent = publishEvent;
    this.publishRoutes = publishRoutes;
    this.reportedClaims = reportedClaims;
    routes = new Routes(settings.placement(), publishEvent, check);
    conditions = new ServiceConditions(publishEvent, settings.node(), check);
    refusedStatuses = new RefusedStatuses(publishEvent, settings.node());
  }

  /**
   * Decides which addresses each Service has, and writes the statuses that change. The writes start
   * before the plan is computed, because users wait for them.
   *
   * <p>Without the Lease, nothing is written and the new choices are discarded. If they were kept,
   * they would later override what the Lease's holder has written in the meantime.
   */
  Allocated allocateAddresses(Pass pass) {
    ClusterSnapshot snapshot = pass.snapshot();
    ledger = ledger.withWriteResults(writeResults);
    writeResults.clear();
    AllocationState known =
        ledger.equals(AllocationState.EMPTY)
            ? AllocationState.fromPlan(pass.planner().plan())
            : ledger;
    claimBook.beforePass(snapshot, known, pass.now());
    AllocationResult allocation =
        allocator.reconcile(
            snapshot,
            known,
            pass.allocationSettings()
                .withClaims(claimBook.claims())
                .withForeign(foreignBook.holders(known)),
            OptionalLong.of(pass.nanos()));
    adopted.addAll(allocation.adoptedAddresses());
    if (pass.mayAllocate()) {
      ledger = allocation.state();
      claimBook.afterPass(allocation, pass.now());
      foreignBook.afterPass(snapshot, allocation);
      allocation.events().forEach(publishEvent);
      conditions
          .addressWrites(allocation, predictUnannounced(pass, allocation))
          .forEach(writeStatus);
    }
    usage = pass.mayAllocate() ? ledger : allocation.state().withAddressesInStatus(snapshot);
    Map<ServiceKey, List<IpAddress>> own =
        OutgoingAddresses.addTo(
            allocation.addressesInStatus(snapshot),
            allocation.state().pendingWrites(),
            pass.planner().plan(),
            pass.allocationSettings().quarantined().keySet());
    return new Allocated(allocation, allocation.withForeign(own));
  }

  /**
   * Predicts which Services would not be announced at the addresses that are about to be written,
   * so that the same write can set the condition {@code Announced}. Returns empty if there is
   * nothing to write, or if owners cannot be chosen yet.
   */
  private Optional<Map<ServiceKey, Unannounced>> predictUnannounced(
      Pass pass, AllocationResult allocation) {
    if (!pass.mayPlace() || allocation.writes().isEmpty()) {
      return Optional.empty();
    }
    ClusterSnapshot expected =
        ServiceConditions.withExpectedEndpoints(pass.snapshot(), allocation.writes());
    Map<ServiceKey, List<IpAddress>> held = allocation.heldBeingWritten();
    return Optional.of(
        UnannouncedReasons.ofServices(
            pass.planner().preview(expected, held, pass.speakers().live()),
            routes.preview(expected, held, pass.routers())));
  }

  /**
   * Decides which nodes announce each address over BGP, and publishes the routes. They do not
   * depend on the plan, so they do not wait for it.
   */
  RoutingResult routeOverBgp(Pass pass, Allocated addresses) {
    RoutingResult routing = routes.route(pass.snapshot(), addresses.toAnnounce(), pass.routers());
    publishRoutes.accept(new RoutingActor.Decided(pass.snapshot(), routing.addresses()));
    return routing;
  }

  /**
   * Chooses the owner and the standbys of each address, and publishes the plan if it has changed.
   * Returns empty while a newly started allocator still waits for the speakers' reports.
   *
   * @param inherited the announcements of MetalLB that the first plan continues
   */
  Optional<Placed> chooseOwners(
      Pass pass, Allocated addresses, RoutingResult routing, Set<Claim> inherited) {
    if (!pass.mayPlace()) {
      return Optional.empty();
    }
    ClusterSnapshot snapshot = pass.snapshot();
    if (check.isDue()) {
      reportedClaims.retainServices(snapshot.services().keySet());
    }
    Planner planner = pass.planner();
    Set<Claim> claims = new HashSet<>(inherited);
    claims.addAll(reportedClaims.newerThan(planner.plan()));
    Planner.Planned planned =
        planner.place(
            new PlannerInput(
                snapshot,
                addresses.toAnnounce(),
                pass.speakers(),
                claims,
                adopted,
                routing.addresses(),
                pass.term(),
                pass.nanos()));
    PlacementResult placement = planned.result();
    if (planned.changed()) {
      publishPlan.accept(planner.plan());
      moves.update(
          planned.input().previous(), planner.plan(), placement.explanations(), pass.now());
    }
    moves.explain(pass.speakers().live());
    if (check.isDue()) {
      moves.retain(planner.plan());
    }
    reportedClaims.reportTakeovers(moves.last());
    planned.newEvents().forEach(publishEvent);
    adopted.clear();
    Map<ServiceKey, Unannounced> unannounced =
        unannouncedServices.get(
            List.of(placement.unannouncedServices(), routing, snapshot.problems()),
            () ->
                UnannouncedReasons.withInvalidObject(
                    UnannouncedReasons.ofServices(placement.unannouncedServices(), routing),
                    snapshot.problems()));
    return Optional.of(new Placed(planned.input(), placement, unannounced));
  }

  Moves moves() {
    return moves;
  }

  ClaimBook claimBook() {
    return claimBook;
  }

  ForeignBook foreignBook() {
    return foreignBook;
  }

  /**
   * Writes the statuses of the Services whose addresses stay the same but whose conditions change.
   * Does nothing without the Lease.
   */
  void writeConditions(Pass pass, Allocated addresses, Optional<Placed> owners) {
    if (pass.mayAllocate()) {
      Optional<Map<ServiceKey, Unannounced>> unannounced = owners.map(Placed::unannounced);
      conditions
          .conditionWrites(
              pass.snapshot(), settings::manages, addresses.result(), unannounced, pass.nanos())
          .forEach(writeStatus);
    }
  }

  Outcome summarize(
      Pass pass, Allocated addresses, RoutingResult routing, Optional<Placed> owners) {
    AllocationResult allocation = addresses.result();
    return new Outcome(
        unassigned(pass, allocation),
        owners
            .map(
                placed ->
                    unannouncedAddresses.get(
                        List.of(placed.result(), routing),
                        () -> UnannouncedReasons.ofAddresses(placed.result(), routing)))
            .orElse(Map.of()),
        routing.addresses(),
        allocation.waitingForLeases(),
        allocation.awaitedAddresses(),
        owners.map(placed -> details(pass, addresses, routing, placed)));
  }

  private static Map<ServiceKey, String> unassigned(Pass pass, AllocationResult allocation) {
    Map<ServiceKey, String> reasons = new HashMap<>();
    if (!pass.mayAllocate()) {
      allocation.writes().stream()
          .filter(update -> update.service().ingress().isEmpty() && !update.ingress().isEmpty())
          .forEach(update -> reasons.put(update.service().key(), WAITS_FOR_LEASE));
    }
    allocation.unassigned().forEach((service, why) -> reasons.put(service, why.toString()));
    return reasons;
  }

  private DecisionPass details(
      Pass pass, Allocated addresses, RoutingResult routing, Placed owners) {
    return new DecisionPass(
        pass.allocationSettings().withClaims(claimBook.claims()),
        addresses.result(),
        settings.placement(),
        owners.input().after(pass.planner().plan()),
        owners.result(),
        routing,
        owners.unannounced(),
        leftOut,
        pass.speakers().deadNodes());
  }

  /**
   * Records and logs the result of writing a Service's status.
   *
   * @return whether to run another allocation pass now. A failed write waits for the next periodic
   *     pass, to avoid more load on a struggling API server
   */
  boolean onWriteResult(StatusUpdate update, StatusResult result, long nanos) {
    ServiceKey service = update.service().key();
    conditions.onWriteResult(update, result);
    writeResults.add(new WriteResult(update, result));
    if (result instanceof StatusResult.Failed failed) {
      failures
          .add(service, failed.reason(), nanos)
          .ifPresent(
              more ->
                  log.atWarn()
                      .addKeyValue("service", service)
                      .addKeyValue("reason", failed.reason())
                      .addKeyValue("more", more)
                      .log("status not written"));

      if (failed.refused()) {
        refusedStatuses.refused(update, failed.reason());
      }
      return false;
    }
    refusedStatuses.reset(service);
    log.atInfo()
        .addKeyValue("service", service)
        .addKeyValue("ingress", update.ingress())
        .addKeyValue("pool", update.pool().orElse(""))
        .addKeyValue("conditions", update.conditions().values())
        .addKeyValue("result", result.getClass().getSimpleName())
        .log("status");
    return true;
  }

  /**
   * Records the conditions {@code Spread} and {@code VirtualMAC} that Services should have. Returns
   * whether they have changed, so that an allocation pass has to write them.
   */
  boolean recordNodeRules(NodeRulesCore.Report next) {
    leftOut = next.leftOut();
    nodeRulesDifferences = next.differences();
    return conditions.setNodeRuleConditions(next.conditions());
  }

  /**
   * Returns whether an edit has made Services that share an address incompatible, and the decision
   * which of them keeps the address was put off to wait for further edits.
   */
  boolean hasDeferredConflicts() {
    return allocator.hasDeferredConflicts();
  }

  /** Returns in how many facts the small passes have differed from the full ones. */
  long differences() {
    return check.differences() + nodeRulesDifferences;
  }

  /** Returns the addresses that Services have after the last allocation pass. */
  Set<IpAddress> usedAddresses() {
    return Stream.concat(usage.held().values().stream(), usage.foreignAddresses().values().stream())
        .flatMap(List::stream)
        .collect(Collectors.toSet());
  }

  /**
   * Returns how many addresses of each pool are assigned and available.
   *
   * @param occupied the addresses that are unavailable because a host on the network uses them
   */
  List<PoolUsage> pools(Optional<Configuration> configuration, Set<IpAddress> occupied) {
    return poolUsage.get(
        List.of(configuration, usage.allocations(), Set.copyOf(occupied)),
        () -> PoolUsage.of(configuration, usage, occupied));
  }
}
