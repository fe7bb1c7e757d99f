package io.herald.allocator;

import io.herald.allocator.allocation.Allocation;
import io.herald.allocator.allocation.AllocationResult;
import io.herald.allocator.allocation.AllocationSettings;
import io.herald.allocator.allocation.Ledger;
import io.herald.allocator.allocation.MultiAddressGate;
import io.herald.allocator.allocation.Occupant;
import io.herald.allocator.allocation.PoolUsage;
import io.herald.allocator.explain.DecisionPass;
import io.herald.allocator.placement.PlacementInput;
import io.herald.allocator.placement.PlacementResult;
import io.herald.allocator.placement.Unannounced;
import io.herald.allocator.plan.Planner;
import io.herald.allocator.report.FailedWrites;
import io.herald.allocator.report.RefusedStatuses;
import io.herald.allocator.report.ReportedClaims;
import io.herald.allocator.report.ServiceConditions;
import io.herald.allocator.routing.Routers;
import io.herald.allocator.routing.Routes;
import io.herald.allocator.routing.RoutingResult;
import io.herald.allocator.routing.RoutingTerm;
import io.herald.model.api.Event;
import io.herald.model.api.StatusResult;
import io.herald.model.api.StatusUpdate;
import io.herald.model.config.Configuration;
import io.herald.model.net.IpAddress;
import io.herald.model.report.SpeakerReport;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.ServiceKey;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the decisions of one {@link AllocatorActor} (addresses, the plan and Service conditions)
 * and tracks their pending writes. It uses neither messages nor timers. Not thread-safe.
 */
final class Decisions {

  private static final Logger log = LoggerFactory.getLogger(Decisions.class);

  private static final String WAITS_FOR_LEASE =
      "the allocator cannot write its status until it holds the Lease";

  private final AllocatorSettings settings;
  private final Consumer<StatusUpdate> write;
  private final Consumer<Event> publish;
  private final Consumer<RoutingTerm.Decided> announce;
  private final Supplier<MultiAddressGate> multiAddressGate;
  private final ReportedClaims reportedClaims;
  private final ServiceConditions conditions;
  private final Routes routes;

  private final FailedWrites failures = new FailedWrites();
  private final RefusedStatuses refusedStatuses;

  /** Adopted addresses that are not in a plan yet. */
  private final Set<IpAddress> inUse = new HashSet<>();

  private Ledger ledger = Ledger.EMPTY;
  private Map<ServiceKey, List<String>> leftOut = Map.of();

  /** The addresses that count as in use after the last pass. */
  private Ledger usage = Ledger.EMPTY;

  /**
   * The result of a pass: reasons for unassigned and unannounced addresses, BGP routes, the
   * Services that need a DHCP lease, and the quarantined addresses that Services wait for.
   */
  record Outcome(
      Map<ServiceKey, String> unassigned,
      Map<IpAddress, Unannounced> unannounced,
      List<RoutedAddress> routed,
      Map<String, Set<ServiceKey>> waitingForLeases,
      Set<IpAddress> awaitedAddresses,
      Optional<DecisionPass> pass) {
    static final Outcome NOTHING =
        new Outcome(Map.of(), Map.of(), List.of(), Map.of(), Set.of(), Optional.empty());
  }

  /**
   * Creates an instance without any decisions.
   *
   * @param write writes a status; {@link #onWriteResult} has to be called with the result
   * @param announce receives the addresses to announce over BGP
   */
  Decisions(
      AllocatorSettings settings,
      Consumer<StatusUpdate> write,
      Consumer<Event> publish,
      Consumer<RoutingTerm.Decided> announce,
      Supplier<MultiAddressGate> multiAddressGate,
      ReportedClaims reportedClaims) {
    this.settings = settings;
    this.write = write;
    this.publish = publish;
    this.announce = announce;
    this.multiAddressGate = multiAddressGate;
    this.reportedClaims = reportedClaims;
    routes = new Routes(settings.placement(), publish);
    conditions = new ServiceConditions(publish, settings.node());
    refusedStatuses = new RefusedStatuses(publish, settings.node());
  }

  /**
   * Makes one pass over the whole cluster.
   *
   * @param snapshot the cluster, with a configuration
   * @param mayAllocate whether statuses may be written. If not, the pass only places the addresses
   *     that statuses name, and forgets its other decisions: they would outrank what the Lease's
   *     holder writes in the meantime
   * @param mayPlace whether a plan may be made already
   */
  Outcome decide(
      ClusterSnapshot snapshot,
      Planner plans,
      Collection<SpeakerReport> speakers,
      boolean mayAllocate,
      boolean mayPlace,
      Routers routers,
      Map<IpAddress, Occupant> quarantined,
      long nanos) {
    AllocationSettings allocating =
        new AllocationSettings(
            settings.loadBalancerClass(), settings.node(), quarantined, multiAddressGate.get());
    Ledger known = ledger.equals(Ledger.EMPTY) ? Ledger.after(plans.plan()) : ledger;
    AllocationResult allocation =
        Allocation.reconcile(snapshot, known, allocating, OptionalLong.of(nanos));
    inUse.addAll(allocation.adoptedAddresses());
    if (mayAllocate) {
      ledger = allocation.ledger();
      allocation.events().forEach(publish);
      // Statuses are written before the plan is computed, because users wait for them.
      conditions
          .complete(
              allocation,
              mayPlace
                  ? preview(snapshot, allocation, plans, speakers, routers, nanos)
                  : Optional.empty())
          .forEach(write);
    }
    usage = mayAllocate ? ledger : allocation.ledger().onlyNamed(snapshot);
    Map<ServiceKey, List<IpAddress>> named =
        allocation.withForeign(allocation.ledger().named(snapshot));
    RoutingResult routing = routes.route(snapshot, named, routers);
    // BGP does not need the plan either.
    announce.accept(new RoutingTerm.Decided(snapshot, routing.addresses()));
    Optional<PlacementResult> placement =
        mayPlace
            ? Optional.of(place(snapshot, named, routing, plans, speakers, nanos))
            : Optional.empty();
    Optional<Map<ServiceKey, Unannounced>> unannounced =
        placement.map(
            placed ->
                Reasons.withErrors(
                    Reasons.ofServices(placed.unannouncedServices(), routing),
                    snapshot.problems()));
    Map<ServiceKey, String> unassigned = new HashMap<>();
    if (mayAllocate) {
      conditions
          .due(
              snapshot,
              service -> Allocation.isOurs(service, settings.loadBalancerClass()),
              allocation,
              unannounced,
              nanos)
          .forEach(write);
    } else {
      allocation.writes().stream()
          .filter(update -> update.service().ingress().isEmpty() && !update.ingress().isEmpty())
          .forEach(update -> unassigned.put(update.service().key(), WAITS_FOR_LEASE));
    }
    allocation.unassigned().forEach((service, why) -> unassigned.put(service, why.toString()));
    return new Outcome(
        unassigned,
        placement.map(placed -> Reasons.ofAddresses(placed, routing)).orElse(Map.of()),
        routing.addresses(),
        allocation.waitingForLeases(),
        allocation.awaitedAddresses(),
        placement.map(
            placed ->
                new DecisionPass(
                    allocating,
                    allocation,
                    settings.placement(),
                    new PlacementInput(
                        snapshot, named, List.copyOf(speakers), plans.plan(), Set.of()),
                    placed,
                    routing,
                    unannounced.orElseThrow(),
                    leftOut)));
  }

  /** Predicts which Services would not be announced at the addresses about to be written. */
  private Optional<Map<ServiceKey, Unannounced>> preview(
      ClusterSnapshot snapshot,
      AllocationResult allocation,
      Planner plans,
      Collection<SpeakerReport> speakers,
      Routers routers,
      long nanos) {
    if (allocation.writes().isEmpty()) {
      return Optional.empty();
    }
    ClusterSnapshot expected = ServiceConditions.expectingEndpoints(snapshot, allocation.writes());
    Map<ServiceKey, List<IpAddress>> held = allocation.heldBeingWritten();
    return Optional.of(
        Reasons.ofServices(
            plans.preview(input(expected, plans, speakers, held, nanos)),
            routes.preview(expected, held, routers)));
  }

  private PlacementResult place(
      ClusterSnapshot snapshot,
      Map<ServiceKey, List<IpAddress>> named,
      RoutingResult routing,
      Planner plans,
      Collection<SpeakerReport> speakers,
      long nanos) {
    reportedClaims.retainServices(snapshot.services().keySet());
    PlacementResult placed =
        plans.place(input(snapshot, plans, speakers, named, nanos), routing.addresses(), nanos);
    // These addresses are now in the plan.
    inUse.clear();
    return placed;
  }

  private PlacementInput input(
      ClusterSnapshot snapshot,
      Planner plans,
      Collection<SpeakerReport> speakers,
      Map<ServiceKey, List<IpAddress>> held,
      long nanos) {
    return new PlacementInput(
        snapshot,
        held,
        List.copyOf(speakers),
        plans.plan(),
        reportedClaims.ahead(plans.plan()),
        inUse,
        plans.stablePodNodes(nanos),
        plans.unservedAddresses(speakers, nanos));
  }

  /**
   * Handles the result of a write.
   *
   * @return whether to run another pass now; a failed write waits for the next periodic pass, to
   *     avoid more load on a struggling API server
   */
  boolean onWriteResult(StatusUpdate update, StatusResult result, long nanos) {
    ServiceKey service = update.service().key();
    conditions.onWriteResult(update, result);
    ledger = ledger.withWriteResult(update, result);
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

  /** Updates the {@code Spread} conditions, and returns whether a pass has to write them. */
  boolean recordSpreading(SpreadTerm.Report next) {
    leftOut = next.leftOut();
    return conditions.spread(next.conditions());
  }

  /** Whether a later pass has to resolve a conflict between Services that share an address. */
  boolean hasDeferredConflicts() {
    return ledger.holdings().values().stream()
        .anyMatch(holding -> holding.deferredAt().isPresent());
  }

  /** Returns the addresses that Services have after the last pass. */
  Set<IpAddress> usedAddresses() {
    return Stream.concat(usage.held().values().stream(), usage.foreignAddresses().values().stream())
        .flatMap(List::stream)
        .collect(Collectors.toSet());
  }

  /** Returns the usage of each pool; other hosts use the {@code occupied} addresses. */
  List<PoolUsage> pools(Optional<Configuration> configuration, Set<IpAddress> occupied) {
    return PoolUsage.of(configuration, usage, occupied);
  }
}
