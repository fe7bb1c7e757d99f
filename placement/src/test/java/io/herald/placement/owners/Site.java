package io.herald.placement.owners;

import io.herald.model.config.AddressPool;
import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.Configuration;
import io.herald.model.config.L2Advertisement;
import io.herald.model.config.L2Advertisement.PreferredNode;
import io.herald.model.config.PendingConfiguration;
import io.herald.model.meta.LabelSelector;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.Outage;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.CheckReport;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.RingReport;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.testing.ServiceBuilder;
import io.herald.placement.history.Cordons;
import io.herald.placement.incremental.PassCheck;
import io.herald.placement.plan.Planner;
import io.herald.placement.plan.PlannerInput;
import io.herald.placement.plan.PlannerInput.SpeakerRoster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A cluster for placement tests, which remembers the last plan. By default, nodes have {@code eth0}
 * in 192.168.1.0/24 and fd01::/64, and Services have an endpoint on every node.
 */
final class Site {

  final Map<String, Node> nodes = new TreeMap<>();
  final Map<String, SpeakerReport> speakers = new TreeMap<>();
  final Map<ServiceKey, Service> services = new HashMap<>();
  final Map<ServiceKey, List<IpAddress>> held = new HashMap<>();
  final Map<ServiceKey, Endpoints> endpoints = new HashMap<>();
  final Set<Claim> claims = new HashSet<>();
  final Set<IpAddress> inUse = new HashSet<>();
  final Map<IpAddress, Set<String>> steady = new HashMap<>();
  final Set<IpAddress> placedEarly = new HashSet<>();
  final Set<String> expected = new HashSet<>();
  final Set<String> missing = new HashSet<>();
  final Set<String> deadNodes = new HashSet<>();
  private final Map<String, Long> silentSince = new HashMap<>();
  final List<SpeakerReport> speakersDown = new ArrayList<>();
  List<AddressPool> pools = List.of();
  List<L2Advertisement> advertisements = List.of(advertisement("all"));
  Plan plan = Plan.EMPTY;
  PassCheck check = PassCheck.never();
  private final Cordons cordons = new Cordons();
  PlacementSettings settings =
      new PlacementSettings(false, false, PlacementSettings.DEFAULT_MAX_CANDIDATES, "n1");
  PlacementResult result =
      new PlacementResult(
          Plan.EMPTY, Plan.EMPTY, new TreeMap<>(), new TreeMap<>(), Map.of(), Map.of(), List.of());

  static Site with(String... names) {
    Site site = new Site();
    site.pools = List.of(io.herald.model.testing.Pools.pool("p", "192.168.1.0/24", "fd01::/64"));
    Arrays.stream(names).forEach(site::node);
    return site;
  }

  Site node(String name) {
    return node(name, Map.of(), link("eth0", 2, "192.168.1.9/24", "fe80::9/64", "fd01::9/64"));
  }

  Site node(String name, Map<String, String> labels, Link... links) {
    nodes.put(name, new Node(name, labels, false, false, Set.of()));
    return speaker(name, links);
  }

  Site label(String name, String label) {
    Node old = node0(name);
    Map<String, String> labels = new HashMap<>(old.labels());
    labels.put(label, "");
    nodes.put(name, new Node(name, labels, old.networkUnavailable(), old.leaving(), Set.of()));
    return this;
  }

  Site unlabel(String name) {
    Node old = node0(name);
    nodes.put(name, new Node(name, Map.of(), old.networkUnavailable(), old.leaving(), Set.of()));
    return this;
  }

  Site cordon(String name, boolean cordoned) {
    nodes.put(name, node0(name).withUnschedulable(cordoned));
    return this;
  }

  /** Lets a speaker report that it has verified the IPv4 path to these nodes. */
  Site ring(String name, String... members) {
    var ring = new RingReport("eth0", IpFamily.IPV4, List.of(members));
    var status = Optional.of(NodeRulesStatus.STARTING.withRings(List.of(ring)));
    speakers.computeIfPresent(name, (same, report) -> report.withNodeRules(status));
    return this;
  }

  /** Lets a speaker report the addresses whose Services answer only through another node. */
  Site servedElsewhere(String name, Map<IpAddress, String> nodes) {
    var checks =
        new CheckReport(CheckReport.Result.WORKS, CheckReport.KubeProxy.HEALTHY, nodes, List.of());
    speakers.computeIfPresent(name, (same, report) -> report.withChecks(Optional.empty(), checks));
    return this;
  }

  Site networkUnavailable(String name) {
    nodes.put(name, new Node(name, node0(name).labels(), true, false, Set.of()));
    return this;
  }

  Site leavingNode(String name) {
    nodes.put(name, new Node(name, node0(name).labels(), false, true, Set.of()));
    return this;
  }

  private Node node0(String name) {
    return Optional.ofNullable(nodes.get(name)).orElseThrow();
  }

  Site speaker(String name, Link... links) {
    speakers.put(
        name, new SpeakerReport(name, new MemberId(name + ":7946#1"), List.of(links), false));
    return this;
  }

  /** Starts the speaker of a node that has booted for the given time. */
  Site boots(String name, long boot) {
    node(name).speakers.computeIfPresent(name, (same, report) -> report.withBoot(boot));
    return this;
  }

  Site leavingSpeaker(String name) {
    SpeakerReport old = Optional.ofNullable(speakers.get(name)).orElseThrow();
    speakers.put(name, new SpeakerReport(name, old.memberId(), old.links(), true));
    return this;
  }

  Site unreachableSpeaker(String name) {
    speakers.computeIfPresent(name, (same, report) -> report.thatIsUnreachable());
    return this;
  }

  /** Removes the speaker and keeps the Node object. */
  Site dies(String name) {
    speakers.remove(name);
    return this;
  }

  /** Stops the speaker of a node that stays alive, so that stand-ins answer for it. */
  Site replacedSpeaker(String name) {
    Optional.ofNullable(speakers.remove(name)).ifPresent(speakersDown::add);
    missing.add(name);
    return this;
  }

  static Link link(String name, int index, String... subnets) {
    return link(name, index, true, subnets);
  }

  static Link link(String name, int index, boolean carrier, String... subnets) {
    return new Link(
        name,
        index,
        new MacAddress(index),
        carrier,
        true,
        Arrays.stream(subnets).map(Cidr::parse).toList());
  }

  Site service(ServiceBuilder builder, String... addresses) {
    Service service = builder.build();
    services.put(service.key(), service);
    held.put(service.key(), ServiceBuilder.addresses(addresses));
    endpoints.putIfAbsent(service.key(), new Endpoints(true, new TreeSet<>(nodes.keySet())));
    return this;
  }

  /** Adds {@code count} Services s000…, with addresses 192.168.1.0 and up. */
  Site services(int count) {
    for (int i = 0; i < count; i++) {
      service(ServiceBuilder.service("s%03d".formatted(i)), "192.168.1." + i);
    }
    return this;
  }

  Site servingOn(String service, String... names) {
    endpoints.put(
        ServiceBuilder.service(service).build().key(),
        new Endpoints(names.length > 0, new TreeSet<>(List.of(names))));
    return this;
  }

  /** Marks all pods on these serving nodes as terminating. */
  Site terminatingOn(String service, String... names) {
    endpoints.computeIfPresent(
        ServiceBuilder.service(service).build().key(),
        (key, current) -> {
          TreeSet<String> ready = new TreeSet<>(current.servingNodes());
          ready.removeAll(Set.of(names));
          return new Endpoints(current.anyServing(), current.servingNodes(), ready);
        });
    return this;
  }

  /** Marks the pods on these nodes as stable, so the address may follow them. */
  Site steadyOn(String address, String... names) {
    steady.put(IpAddress.parse(address), Set.of(names));
    return this;
  }

  Site advertise(L2Advertisement... values) {
    advertisements = List.of(values);
    return this;
  }

  Site claim(String address, String node, long epoch) {
    claims.add(new Claim(IpAddress.parse(address), node, epoch, true));
    return this;
  }

  static L2Advertisement advertisement(String name) {
    return new L2Advertisement(
        name, Set.of(), List.of(), List.of(), Set.of(), List.of(), List.of());
  }

  static L2Advertisement onNodes(String label) {
    return new L2Advertisement(
        "on " + label, Set.of(), List.of(), List.of(having(label)), Set.of(), List.of(), List.of());
  }

  static L2Advertisement onInterfaces(String... names) {
    return new L2Advertisement(
        "interfaces", Set.of(), List.of(), List.of(), Set.of(names), List.of(), List.of());
  }

  static L2Advertisement forServices(String label) {
    return new L2Advertisement(
        "services", Set.of(), List.of(), List.of(), Set.of(), List.of(having(label)), List.of());
  }

  static L2Advertisement preferring(String name, int weight, String label) {
    return new L2Advertisement(
        name,
        Set.of(),
        List.of(),
        List.of(),
        Set.of(),
        List.of(),
        List.of(new PreferredNode(weight, having(label))));
  }

  static LabelSelector having(String label) {
    return new LabelSelector(
        Map.of(),
        List.of(new LabelSelector.Requirement(label, LabelSelector.Operator.EXISTS, Set.of())));
  }

  ClusterSnapshot snapshot() {
    Optional<Configuration> configuration =
        Optional.of(new Configuration(pools, advertisements, BgpConfiguration.NONE));
    return new ClusterSnapshot(
        services, endpoints, nodes, Map.of(), configuration, List.of(), PendingConfiguration.NONE);
  }

  PlacementInput input() {
    return new PlacementInput(
        cordons.addTo(snapshot(), plan, speakers.values()),
        held,
        new ArrayList<>(speakers.values()),
        new MissingSpeakers(missing, speakersDown),
        plan,
        claims,
        inUse,
        new PodTimeline(steady, Set.of(), Set.of(), Set.of(), Set.of(), Set.of()),
        Map.of(),
        placedEarly);
  }

  /** Makes the next plan and remembers it. */
  Site place() {
    result = Placement.place(input(), settings, plan.version().next());
    plan = result.plan();
    return this;
  }

  /** Returns a planner that continues from the last plan. */
  Planner planner(boolean coldStart) {
    return new Planner(plan, coldStart, settings, new Random(1), check);
  }

  /** Has a planner make the next plan at the given time, and remembers it. */
  Planner.Planned place(Planner planner, long second) {
    Set<String> silent = new HashSet<>(missing);
    speakersDown.forEach(report -> silent.remove(report.node()));
    silent.addAll(deadNodes);
    silentSince.keySet().retainAll(silent);
    silent.removeIf(
        node ->
            second - silentSince.computeIfAbsent(node, unused -> second)
                < Outage.DEFAULT_PROOF.toSeconds());
    var roster =
        new SpeakerRoster(
            List.copyOf(speakers.values()), expected, missing, speakersDown, deadNodes, silent);
    Planner.Planned planned =
        planner.place(
            new PlannerInput(
                snapshot(),
                held,
                roster,
                claims,
                inUse,
                List.of(),
                1,
                Duration.ofSeconds(second).toNanos()));
    result = planned.result();
    plan = planner.plan();
    return planned;
  }

  Assignment assignment(String address) {
    return plan.assignment(IpAddress.parse(address)).orElseThrow();
  }

  /** The owner's name; "nobody" when there is none. */
  String owner(String address) {
    return assignment(address).owner().map(Candidate::node).orElse("nobody");
  }

  List<String> candidates(String address) {
    return assignment(address).candidates().stream().map(Candidate::node).toList();
  }

  String links(String address, String node) {
    return assignment(address).candidate(node).orElseThrow().links().toString();
  }

  /** Names of the Services that the address is announced for. */
  List<String> services(String address) {
    return assignment(address).services().stream().map(ServiceKey::name).toList();
  }

  /** Returns the reason why each unannounced Service is not announced, by Service name. */
  Map<String, String> silence() {
    Map<String, String> silence = new TreeMap<>();
    result
        .unannouncedServices()
        .forEach((service, why) -> silence.put(service.name(), why.cause() + ": " + why.message()));
    return silence;
  }

  String explanation(String address) {
    return Optional.ofNullable(result.explanations().get(IpAddress.parse(address))).orElseThrow();
  }

  Map<String, Refusal> refusals(String address) {
    return Placement.refusals(input(), settings, List.of(IpAddress.parse(address)))
        .getOrDefault(IpAddress.parse(address), new TreeMap<>());
  }

  SortedMap<IpAddress, String> owners() {
    TreeMap<IpAddress, String> owners = new TreeMap<>();
    plan.assignments()
        .forEach(
            (address, assignment) ->
                assignment.owner().ifPresent(owner -> owners.put(address, owner.node())));
    return owners;
  }

  /** How many addresses each node owns; nodes without any are left out. */
  Map<String, Long> load() {
    return owners().values().stream()
        .collect(Collectors.groupingBy(node -> node, TreeMap::new, Collectors.counting()));
  }

  List<String> warnings() {
    return result.events().stream().map(event -> event.reason() + ": " + event.message()).toList();
  }

  Site version(PlanVersion version) {
    plan = new Plan(version, plan.assignments(), plan.pools());
    return this;
  }
}
