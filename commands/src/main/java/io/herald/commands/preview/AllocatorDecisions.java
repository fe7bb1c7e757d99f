package io.herald.commands.preview;

import io.herald.allocator.UnannouncedReasons;
import io.herald.allocator.allocation.Allocation;
import io.herald.allocator.allocation.AllocationResult;
import io.herald.allocator.allocation.AllocationSettings;
import io.herald.allocator.allocation.AllocationState;
import io.herald.allocator.allocation.ForeignHolders;
import io.herald.allocator.allocation.Occupant;
import io.herald.allocator.allocation.Unassigned;
import io.herald.allocator.explain.DecisionPass;
import io.herald.dynamicpools.tracking.PoolFacts;
import io.herald.dynamicpools.tracking.PoolTracker;
import io.herald.model.api.Event;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.SpeakerReport;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.NodeFailure;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.history.ObservedNodes;
import io.herald.placement.owners.AddressHolders;
import io.herald.placement.owners.Placement;
import io.herald.placement.owners.PlacementInput;
import io.herald.placement.owners.PlacementResult;
import io.herald.placement.owners.PlacementSettings;
import io.herald.placement.owners.Unannounced;
import io.herald.placement.routes.RoutingDecision;
import io.herald.placement.routes.RoutingResult;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An estimate of what the allocator decides for a given state of the cluster. It runs the
 * allocator's own code for allocation, placement and routing, but lacks the state that a running
 * allocator keeps between allocation passes. It does no I/O.
 */
public final class AllocatorDecisions {

  private static final String NODE = "herald";

  private final Facts facts;
  private final AllocationSettings allocationSettings;
  private final PlacementSettings placementSettings;
  private final AllocationResult allocation;
  private final Map<ServiceKey, List<IpAddress>> announced;
  private final PlacementInput input;
  private final PlacementResult placement;
  private final RoutingResult routing;
  private final Map<ServiceKey, Unannounced> unannounced;
  private final Set<IpAddress> routed;
  private final Map<ServiceKey, List<Event>> events;

  /**
   * The state of the cluster from which the allocator's decisions are estimated.
   *
   * @param speakers what each live speaker reports about its node, such as its interfaces
   * @param plan the current plan
   * @param quarantined the addresses that other hosts on the network use
   * @param routers the nodes that have a BGP router; empty if that is unknown
   */
  public record Facts(
      ClusterSnapshot snapshot,
      List<SpeakerReport> speakers,
      Plan plan,
      Set<IpAddress> quarantined,
      Optional<Set<String>> routers,
      PreviewSettings settings) {

    /**
     * Completes the pools that get their addresses from DHCP or an IPv6 prefix. Their leased
     * addresses and current prefixes are taken from the status that the allocator has recorded in
     * the cluster.
     */
    public Facts {
      ClusterSnapshot read = snapshot;
      PoolTracker tracker = new PoolTracker();
      tracker.update(
          read,
          new PoolFacts(
              speakers,
              List.of(),
              Set.of(),
              pool -> Allocation.holders(read, pool, settings.loadBalancerClass()),
              Instant.EPOCH),
          false);
      snapshot = tracker.resolve(read);
    }
  }

  /**
   * Computes the decisions: it allocates addresses to the Services, chooses their owners for layer
   * 2, and chooses the nodes that advertise them over BGP.
   */
  public AllocatorDecisions(Facts facts) {
    this.facts = facts;
    PreviewSettings settings = facts.settings();
    AddressHolders holders = new AddressHolders(facts.snapshot().nodes(), facts.speakers());
    allocationSettings =
        new AllocationSettings(
                settings.loadBalancerClass(),
                NODE,
                facts.quarantined().stream()
                    .collect(
                        Collectors.toMap(
                            at -> at,
                            at ->
                                new Occupant(
                                    Optional.empty(), holders.of(at).stream().findFirst()))))
            .withForeign(
                new ForeignHolders(
                    AllocationState.fromPlan(facts.plan()).foreignAddresses(), false));
    placementSettings =
        new PlacementSettings(
            settings.ignoreExcludeLabel(),
            settings.honourExcludeLabelStrictly(),
            PlacementSettings.DEFAULT_MAX_CANDIDATES,
            NODE);
    allocation = Allocation.reconcile(facts.snapshot(), AllocationState.EMPTY, allocationSettings);
    announced = allocation.announced();
    ClusterSnapshot observed = observed(facts);
    input = new PlacementInput(observed, announced, facts.speakers(), facts.plan(), Set.of());
    placement = Placement.place(input, placementSettings, new PlanVersion(1, 1));
    routing = RoutingDecision.decide(observed, announced, facts.routers(), placementSettings);
    unannounced =
        UnannouncedReasons.withInvalidObject(
            UnannouncedReasons.ofServices(placement.unannouncedServices(), routing),
            observed.problems());
    routed = routing.addresses().stream().map(RoutedAddress::address).collect(Collectors.toSet());
    events =
        allocation.events().stream()
            .collect(
                Collectors.groupingBy(
                    event ->
                        new ServiceKey(event.regarding().namespace(), event.regarding().name())));
  }

  public Facts facts() {
    return facts;
  }

  /**
   * Returns the estimated decisions as a {@link DecisionPass}, so that the code that explains a
   * running allocator's decisions can explain these too.
   */
  public DecisionPass pass() {
    return new DecisionPass(
        allocationSettings,
        allocation,
        placementSettings,
        input,
        placement,
        routing,
        unannounced,
        Map.of(),
        Set.of());
  }

  /** Returns whether Herald allocates this Service's addresses. */
  public boolean isOurs(Service service) {
    return Allocation.isOurs(service, allocationSettings.loadBalancerClass());
  }

  public List<IpAddress> allocated(ServiceKey service) {
    return allocation.addressesByService().getOrDefault(service, List.of());
  }

  /** Returns the addresses that Herald announces for a Service, whoever has assigned them. */
  public List<IpAddress> announced(ServiceKey service) {
    return announced.getOrDefault(service, List.of());
  }

  /** Returns the messages of the events that the allocator would publish for a Service. */
  List<String> eventMessages(ServiceKey service) {
    return events(service).map(Event::message).toList();
  }

  /**
   * Returns the reasons why a Service's addresses would change. They are short forms of the
   * allocator's event messages, without the Service's name and its new addresses, which {@code
   * plan} prints anyway.
   */
  List<String> causes(ServiceKey service) {
    return events(service)
        .map(
            event ->
                switch (event.reason()) {
                  case "IPAllocated" -> "";
                  case "AddressRenumbered" ->
                      allocation.warnings().lossReasons().containsKey(service)
                          ? ""
                          : event.message();
                  case "ClearAssignment" ->
                      allocation.warnings().lossReasons().getOrDefault(service, event.message());
                  case "AllocationFailed" ->
                      unassigned(service).map(Object::toString).orElse(event.message());
                  default -> event.message();
                })
        .filter(cause -> !cause.isEmpty())
        .distinct()
        .toList();
  }

  /** Returns a warning for each request of the Service that the allocator can meet only in part. */
  public List<ConfigurationProblem> unmet(ServiceKey service) {
    return allocation.warnings().unmetRequests().getOrDefault(service, List.of());
  }

  private Stream<Event> events(ServiceKey service) {
    return events.getOrDefault(service, List.of()).stream();
  }

  /** Returns whether Herald announces an address that another controller assigned. */
  public boolean announcesForeign(ServiceKey service) {
    return allocation.foreignAddresses().containsKey(service);
  }

  public Optional<Unassigned> unassigned(ServiceKey service) {
    return Optional.ofNullable(allocation.unassigned().get(service));
  }

  public Optional<Unannounced> unannounced(ServiceKey service) {
    return Optional.ofNullable(unannounced.get(service));
  }

  boolean isRouted(IpAddress address) {
    return routed.contains(address);
  }

  /** Returns the node that owns an address at layer 2. */
  public Optional<String> owner(IpAddress address) {
    return placement.plan().assignment(address).flatMap(Assignment::owner).map(Candidate::node);
  }

  /** Returns why the owner was chosen, or why there is none. */
  Optional<String> explanation(IpAddress address) {
    return Optional.ofNullable(placement.explanations().get(address));
  }

  /**
   * Returns the snapshot with what the speakers report about their nodes, such as failed health
   * checks, added as the allocator does.
   */
  private static ClusterSnapshot observed(Facts facts) {
    Map<String, NodeFailure> failures = new HashMap<>();
    Map<String, List<Link>> links = new HashMap<>();
    for (SpeakerReport report : facts.speakers()) {
      links.put(report.node(), report.links());
      report.failure().ifPresent(failure -> failures.put(report.node(), failure));
    }
    return new ObservedNodes().addTo(facts.snapshot(), links, failures, facts.speakers(), 0);
  }
}
