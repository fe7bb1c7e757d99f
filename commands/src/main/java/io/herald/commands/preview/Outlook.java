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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the allocator decides about a cluster, computed by its own functions. Pure. */
public final class Outlook {

  private static final String NODE = "herald";
  private static final Set<String> UNMET =
      Set.of("AdditionalAssignFailed", "ForeignAddressRefused");

  private final Facts facts;
  private final AllocationSettings allocating;
  private final PlacementSettings placing;
  private final AllocationResult allocation;
  private final PlacementInput input;
  private final PlacementResult placement;
  private final RoutingResult routing;
  private final Map<ServiceKey, Unannounced> unannounced;
  private final Set<IpAddress> routed;
  private final Map<ServiceKey, List<Event>> events;

  /**
   * What is known of the cluster.
   *
   * @param snapshot what the Kubernetes API says
   * @param speakers what the live speakers report
   * @param plan the plan in force
   * @param quarantined addresses that other hosts on the network have
   * @param routers the nodes that have a BGP router; empty when that is not known
   * @param settings the speakers' settings that decide
   */
  public record Facts(
      ClusterSnapshot snapshot,
      List<SpeakerReport> speakers,
      Plan plan,
      Set<IpAddress> quarantined,
      Optional<Set<String>> routers,
      PreviewSettings settings) {}

  /** Decides everything once. */
  public Outlook(Facts facts) {
    this.facts = facts;
    PreviewSettings settings = facts.settings();
    AddressHolders holders = new AddressHolders(facts.snapshot().nodes(), facts.speakers());
    allocating =
        new AllocationSettings(
            settings.loadBalancerClass(),
            NODE,
            facts.quarantined().stream()
                .collect(
                    Collectors.toMap(
                        at -> at,
                        at ->
                            new Occupant(Optional.empty(), holders.of(at).stream().findFirst()))));
    placing =
        new PlacementSettings(
            settings.ignoreExcludeLabel(),
            settings.honourExcludeLabelStrictly(),
            PlacementSettings.DEFAULT_MAX_CANDIDATES,
            NODE);
    allocation = Allocation.reconcile(facts.snapshot(), Ledger.EMPTY, allocating);
    Map<ServiceKey, List<IpAddress>> announced = allocation.announced();
    ClusterSnapshot observed = observed(facts);
    input = new PlacementInput(observed, announced, facts.speakers(), facts.plan(), Set.of());
    placement = Placement.place(input, placing, new PlanVersion(1, 1));
    routing = RoutingDecision.decide(observed, announced, facts.routers(), placing);
    unannounced = Reasons.ofServices(placement.unannouncedServices(), routing);
    routed = routing.addresses().stream().map(RoutedAddress::address).collect(Collectors.toSet());
    events =
        allocation.events().stream()
            .collect(
                Collectors.groupingBy(
                    event ->
                        new ServiceKey(event.regarding().namespace(), event.regarding().name())));
  }

  /** What it is based on. */
  public Facts facts() {
    return facts;
  }

  /** Whether {@code node} would send the Service's traffic on, although it prefers not to. */
  public boolean isFarFromPods(Service service, String node) {
    Set<String> ready = facts.snapshot().endpointsOf(service.key()).readyNodes();
    return service.prefersSameNode()
        && !service.localTrafficOnly()
        && !ready.isEmpty()
        && !ready.contains(node);
  }

  /** Whether Herald gives this Service its addresses. */
  public boolean isOurs(Service service) {
    return Allocation.isOurs(service, allocating.loadBalancerClass());
  }

  /** The addresses that Herald gives a Service. */
  public List<IpAddress> held(ServiceKey service) {
    return allocation.held().getOrDefault(service, List.of());
  }

  /** What the allocator's events would say about a Service. */
  List<String> remarks(ServiceKey service) {
    return events(service).map(Event::message).toList();
  }

  /** What the Service asks for and does not get, although it has an address. */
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

  /**
   * The Service with the addresses at which Herald announces it. Another controller may have given
   * it these.
   */
  public Service asAnnounced(Service service) {
    List<IpAddress> addresses = allocation.foreign().getOrDefault(service.key(), List.of());
    return isOurs(service) || addresses.isEmpty() ? service : service.withIngress(addresses);
  }

  /** Why Herald does not announce an address that another controller gave the Service. */
  public Optional<String> foreignRefused(ServiceKey service) {
    return Optional.ofNullable(allocation.foreignRefused().get(service));
  }

  /** Whether Herald announces an address that another controller gave the Service. */
  public boolean announcesForeign(ServiceKey service) {
    return allocation.foreign().containsKey(service);
  }

  /** Why a Service can have no address. */
  public Optional<Unassigned> unassigned(ServiceKey service) {
    return Optional.ofNullable(allocation.unassigned().get(service));
  }

  /** Why a Service is not announced at one of its addresses. */
  public Optional<Unannounced> unannounced(ServiceKey service) {
    return Optional.ofNullable(unannounced.get(service));
  }

  /** Why no node announces an address at layer 2. */
  public Optional<Unannounced> unannounced(IpAddress address) {
    return Optional.ofNullable(placement.unannounced().get(address));
  }

  /** Whether a Service is announced over BGP. */
  public boolean isRouted(ServiceKey service) {
    return routing.services().contains(service);
  }

  /** Whether an address is announced over BGP. */
  boolean isRouted(IpAddress address) {
    return routed.contains(address);
  }

  /** Whether each pool could serve the Service. */
  public List<PoolVerdict> pools(Service service) {
    return Allocation.judgePools(service, facts.snapshot(), allocation.announced(), allocating);
  }

  /** Why nodes may not announce {@code address} at layer 2; the others may. */
  public SortedMap<String, Refusal> refusals(IpAddress address) {
    return Placement.refusals(input, placing, address);
  }

  /** For each address the nodes among which no other is a better owner. */
  public SortedMap<IpAddress, Set<String>> fittest() {
    return Placement.fittest(input, placing);
  }

  /** The node that owns an address at layer 2. */
  Optional<String> owner(IpAddress address) {
    return placement.plan().assignment(address).flatMap(Assignment::owner).map(Candidate::node);
  }

  /** Why that node owns an address, or why none does. */
  Optional<String> explanation(IpAddress address) {
    return Optional.ofNullable(placement.explanations().get(address));
  }

  /** The addresses that {@code node} owns at layer 2. */
  public List<IpAddress> ownedBy(String node) {
    return placement.plan().assignments().keySet().stream()
        .filter(address -> owner(address).equals(Optional.of(node)))
        .toList();
  }

  /** The same cluster with the label that excludes a node from external load balancers. */
  public Outlook without(String node) {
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
    return new Outlook(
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

  /** The cluster with the checks that nodes fail, as the allocator sees it. */
  private static ClusterSnapshot observed(Facts facts) {
    Map<String, NodeFailure> failures = new HashMap<>();
    Map<String, List<Link>> links = new HashMap<>();
    for (SpeakerReport report : facts.speakers()) {
      links.put(report.node(), report.links());
      report.failure().ifPresent(failure -> failures.put(report.node(), failure));
    }
    return new ObservedNodes().addTo(facts.snapshot(), links, failures);
  }
}
