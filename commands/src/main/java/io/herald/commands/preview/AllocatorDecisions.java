package io.herald.commands.preview;

import io.herald.actors.api.Event;
import io.herald.actors.net.IpAddress;
import io.herald.actors.net.Link;
import io.herald.actors.plan.Assignment;
import io.herald.actors.plan.Candidate;
import io.herald.actors.plan.Plan;
import io.herald.actors.plan.PlanVersion;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.routing.RoutedAddress;
import io.herald.actors.snapshot.ClusterSnapshot;
import io.herald.actors.snapshot.Node;
import io.herald.actors.snapshot.NodeFailure;
import io.herald.actors.snapshot.Service;
import io.herald.actors.snapshot.ServiceKey;
import io.herald.allocator.Reasons;
import io.herald.allocator.allocation.Allocation;
import io.herald.allocator.allocation.AllocationResult;
import io.herald.allocator.allocation.AllocationSettings;
import io.herald.allocator.allocation.Ledger;
import io.herald.allocator.allocation.Occupant;
import io.herald.allocator.allocation.PoolVerdict;
import io.herald.allocator.allocation.Unassigned;
import io.herald.allocator.observation.ObservedNodes;
import io.herald.allocator.placement.AddressHolders;
import io.herald.allocator.placement.Placement;
import io.herald.allocator.placement.PlacementInput;
import io.herald.allocator.placement.PlacementResult;
import io.herald.allocator.placement.PlacementSettings;
import io.herald.allocator.placement.Refusal;
import io.herald.allocator.placement.Unannounced;
import io.herald.allocator.routing.RoutingDecision;
import io.herald.allocator.routing.RoutingResult;
import io.herald.pools.tracking.PoolFacts;
import io.herald.pools.tracking.PoolTracker;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The allocator's decisions for a cluster, computed with the allocator's own functions. Pure. */
public final class AllocatorDecisions {

  private static final String NODE = "herald";
  private static final Set<String> UNMET =
      Set.of("AdditionalAssignFailed", "ForeignAddressRefused");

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
   * The known state of the cluster.
   *
   * @param speakers the reports of the live speakers
   * @param plan the active plan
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

    /** Adds the leased addresses and the prefixes that the statuses record to the pools. */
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

  /** Runs allocation, placement and routing once. */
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
                            new Occupant(Optional.empty(), holders.of(at).stream().findFirst()))));
    placementSettings =
        new PlacementSettings(
            settings.ignoreExcludeLabel(),
            settings.honourExcludeLabelStrictly(),
            PlacementSettings.DEFAULT_MAX_CANDIDATES,
            NODE);
    allocation = Allocation.reconcile(facts.snapshot(), Ledger.EMPTY, allocationSettings);
    announced = allocation.announced();
    ClusterSnapshot observed = observed(facts);
    input = new PlacementInput(observed, announced, facts.speakers(), facts.plan(), Set.of());
    placement = Placement.place(input, placementSettings, new PlanVersion(1, 1));
    routing = RoutingDecision.decide(observed, announced, facts.routers(), placementSettings);
    unannounced =
        Reasons.withErrors(
            Reasons.ofServices(placement.unannouncedServices(), routing), observed.problems());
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

  /** Returns whether the Service prefers same-node traffic but has ready pods only elsewhere. */
  public boolean lacksLocalPods(Service service, String node) {
    Set<String> ready = facts.snapshot().endpointsOf(service.key()).readyNodes();
    return service.prefersSameNode()
        && !service.localTrafficOnly()
        && !ready.isEmpty()
        && !ready.contains(node);
  }

  /** Returns whether Herald allocates this Service's addresses. */
  public boolean isOurs(Service service) {
    return Allocation.isOurs(service, allocationSettings.loadBalancerClass());
  }

  /** Returns the addresses that Herald allocates to a Service. */
  public List<IpAddress> held(ServiceKey service) {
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

  /** Returns warnings about requests of the Service that are only partly met. */
  public List<String> unmet(ServiceKey service) {
    return events(service)
        .filter(event -> event.type() == Event.Type.WARNING)
        .filter(event -> UNMET.contains(event.reason()))
        .map(Event::message)
        .toList();
  }

  private Stream<Event> events(ServiceKey service) {
    return events.getOrDefault(service, List.of()).stream();
  }

  /** Returns the Service with its announced addresses, even those from another controller. */
  public Service asAnnounced(Service service) {
    List<IpAddress> addresses =
        allocation.foreignAddresses().getOrDefault(service.key(), List.of());
    return isOurs(service) || addresses.isEmpty() ? service : service.withIngress(addresses);
  }

  /** Returns why Herald does not announce an address that another controller assigned. */
  public Optional<String> foreignRefused(ServiceKey service) {
    return Optional.ofNullable(allocation.foreignRefused().get(service));
  }

  /** Returns whether Herald announces an address that another controller assigned. */
  public boolean announcesForeign(ServiceKey service) {
    return allocation.foreignAddresses().containsKey(service);
  }

  /** Returns why a Service cannot get an address. */
  public Optional<Unassigned> unassigned(ServiceKey service) {
    return Optional.ofNullable(allocation.unassigned().get(service));
  }

  /** Returns why one of a Service's addresses is not announced. */
  public Optional<Unannounced> unannounced(ServiceKey service) {
    return Optional.ofNullable(unannounced.get(service));
  }

  /** Returns why no node announces an address at layer 2. */
  public Optional<Unannounced> unannounced(IpAddress address) {
    return Optional.ofNullable(placement.unannounced().get(address));
  }

  /** Returns whether a Service is announced over BGP. */
  public boolean isRouted(ServiceKey service) {
    return routing.services().contains(service);
  }

  boolean isRouted(IpAddress address) {
    return routed.contains(address);
  }

  /** Returns for each pool whether it could serve the Service. */
  public List<PoolVerdict> pools(Service service) {
    return Allocation.judgePools(
        service, facts.snapshot(), allocation.announced(), allocationSettings);
  }

  /** Returns the nodes that may not announce {@code address} at layer 2, with the reason. */
  public SortedMap<String, Refusal> refusals(IpAddress address) {
    return Placement.refusals(input, placementSettings, address);
  }

  /** Returns the best-ranked nodes for each address. */
  public SortedMap<IpAddress, Set<String>> bestRanked() {
    return Placement.bestRanked(input, placementSettings);
  }

  /** Returns the node that owns an address at layer 2. */
  public Optional<String> owner(IpAddress address) {
    return placement.plan().assignment(address).flatMap(Assignment::owner).map(Candidate::node);
  }

  /** Returns why the owner was chosen, or why there is none. */
  Optional<String> explanation(IpAddress address) {
    return Optional.ofNullable(placement.explanations().get(address));
  }

  /** Returns the addresses that {@code node} owns at layer 2. */
  public List<IpAddress> ownedBy(String node) {
    return placement.plan().assignments().keySet().stream()
        .filter(address -> owner(address).equals(Optional.of(node)))
        .toList();
  }

  /** Returns the decisions that would result if {@code node} had the exclude label. */
  public AllocatorDecisions without(String node) {
    ClusterSnapshot now = facts.snapshot();
    Map<String, Node> nodes = new HashMap<>(now.nodes());
    nodes.computeIfPresent(node, (name, known) -> excluded(known));
    ClusterSnapshot then =
        new ClusterSnapshot(
            now.services(),
            now.endpoints(),
            nodes,
            now.namespaceLabels(),
            now.configuration(),
            now.problems(),
            now.pending());
    return new AllocatorDecisions(
        new Facts(
            then,
            facts.speakers(),
            facts.plan(),
            facts.quarantined(),
            facts.routers(),
            facts.settings()));
  }

  private static Node excluded(Node node) {
    Map<String, String> labels = new HashMap<>(node.labels());
    labels.put(Node.EXCLUDE_LABEL, "");
    return new Node(
            node.name(), labels, node.networkUnavailable(), node.leaving(), node.addresses())
        .withReadyUnknown(node.readyUnknown());
  }

  /** Adds the nodes' failed checks to the snapshot, as the allocator does. */
  private static ClusterSnapshot observed(Facts facts) {
    Map<String, NodeFailure> failures = new HashMap<>();
    Map<String, List<Link>> links = new HashMap<>();
    for (SpeakerReport report : facts.speakers()) {
      links.put(report.node(), report.links());
      report.failure().ifPresent(failure -> failures.put(report.node(), failure));
    }
    return new ObservedNodes().addTo(facts.snapshot(), links, failures, facts.speakers());
  }
}
