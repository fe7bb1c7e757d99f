package io.herald.placement.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.replication.MessageSizes;
import io.herald.actors.replication.TableReplica;
import io.herald.actors.serialization.ReplicatedCodecs;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.NodeList;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.MultipartPlan;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.report.CheckReport;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.PathResult;
import io.herald.model.report.RingReport;
import io.herald.model.report.SilentPath;
import io.herald.model.report.SpeakerReport;
import io.herald.model.routing.Offer;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Backend;
import io.herald.model.spread.Ports;
import io.herald.model.spread.SpreadAddress;
import io.herald.model.table.AddressEntry;
import io.herald.model.table.Table;
import io.herald.model.testing.FrameSize;
import io.herald.placement.owners.PlacementSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Replicated values fit into Akka's frame with 64 speakers, 100 nodes and 10,000 Services. The
 * addresses are IPv6 and the names are long and random, which is the worst for compression.
 *
 * <p>Akka discards a message above {@code maximum-frame-size}, which leaves 127 kB for a value.
 * This test and {@code LargestCommandsTest} print the largest sizes:
 *
 * <ul>
 *   <li>Plan: 83 kB, or 36 kB without shared addresses. It names only the first Services of an
 *       address.
 *   <li>Part of the routing table: 72 kB. It names one Service of each address.
 *   <li>Part of the spread table: 119 kB. If it is too large, its buckets list fewer former nodes,
 *       and the search for a connection covers more nodes instead.
 *   <li>Speaker's report: 115 kB, or 55 kB without spreading. It confirms 3,333 new IPv6 addresses
 *       at a time. A node that has more than that on its interfaces does not spread.
 *   <li>Claims: 116 kB. A message has at most 400.
 *   <li>Hand-over: 34 kB. It names only the first Services.
 *   <li>Node list: 5 kB. It is empty beyond 2,000 nodes.
 * </ul>
 *
 * <p>Pools, BGP peers, extra FRR configuration, ports and a node's interfaces are never left out,
 * and neither are addresses that hash to the same part. If a plan or a table is still too large,
 * the allocator logs an error.
 */
@Tag("scale")
class LargestMessagesTest {

  private static final int SPEAKERS = 64;
  private static final int NODES = 100;
  private static final int SERVICES = 10_000;
  private static final int LIMIT = MessageSizes.of(FrameSize.CONFIG).limit();
  private static final PlanVersion VERSION = new PlanVersion(1, 1);
  private static final List<IpAddress> ADDRESSES =
      Stream.iterate(IpAddress.parse("2001:db8::"), IpAddress::next).limit(SERVICES).toList();

  private final Random random = new Random(1);
  private final List<String> speakers = Stream.generate(this::name).limit(SPEAKERS).toList();

  @ParameterizedTest
  @CsvSource({"1, 63", "250, 6", "256, 63", "2048, 63", "10000, 63"})
  void plan_fits(int addresses, int nameLength) {
    List<Assignment> assignments = new ArrayList<>();
    for (IpAddress address : ADDRESSES.subList(0, addresses)) {
      var services =
          new TreeSet<>(
              Stream.generate(() -> new ServiceKey(name(nameLength), name(nameLength)))
                  .limit(SERVICES / addresses)
                  .toList());
      assignments.add(
          new Assignment(
              address,
              services,
              candidates(someSpeakers(PlacementSettings.DEFAULT_MAX_CANDIDATES)),
              random.nextInt(1000),
              false,
              candidates(someSpeakers(SPEAKERS / 2)),
              someSpeakers(Assignment.MAX_FORMER_OWNERS)));
    }
    var pools =
        ADDRESSES.stream().limit(512).map(ipAddress -> new IpRange(ipAddress, ipAddress)).toList();
    var targets =
        ADDRESSES.stream()
            .limit(ProbeTargets.MAX_TARGETS)
            .map(ipAddress -> new ProbeTarget(ipAddress, 443, Set.copyOf(someSpeakers(12))))
            .toList();

    MultipartPlan plan =
        MultipartPlan.of(
            Plan.of(VERSION, assignments, pools).withProbeTargets(targets), Optional.empty());

    assertFits("plan head, addresses " + addresses, ReplicatedCodecs.PLAN_HEAD.write(plan.head()));
    assertFits(
        "plan part, addresses " + addresses,
        plan.parts().stream()
            .map(ReplicatedCodecs.PLAN_PART::write)
            .max(Comparator.comparingInt(bytes -> bytes.length))
            .orElseThrow());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100, SERVICES})
  void routing_fits_andKeepsEveryRoute(int addresses) {
    List<RoutedAddress> entries = new ArrayList<>();
    for (IpAddress address : ADDRESSES.subList(0, addresses)) {
      var offers =
          List.of(new Offer(128, 0, Set.of(), Set.of(), new TreeSet<>(someSpeakers(12)), 0));
      for (int i = 0; i < SERVICES / addresses; i++) {
        entries.add(new RoutedAddress(address, service(), offers));
      }
    }
    List<RoutedAddress> part = largestPart(entries);

    var sent = TableReplica.ROUTING.encode(0, new Table.Part<>(VERSION, part), LIMIT);

    assertFits("routing part, addresses " + addresses, sent.piece().bytes());
    assertThat(routes(sent.entries())).isEqualTo(routes(part));
  }

  /** Lists grow as pods move between nodes. */
  @ParameterizedTest
  @CsvSource({"300, 8, false", "1000, 8, true", "10000, 1, false", "10000, 8, true"})
  void spreading_fits_andKeepsEveryOwner(int addresses, int listed, boolean shortened) {
    record Key(IpAddress address) implements AddressEntry {}
    List<SpreadAddress> part =
        largestPart(ADDRESSES.stream().limit(addresses).map(Key::new).toList()).stream()
            .map(key -> spread(key.address(), listed))
            .toList();

    var sent = TableReplica.SPREAD.encode(0, new Table.Part<>(VERSION, part), LIMIT);

    assertFits(
        "spreading part, addresses %d, lists of %d".formatted(addresses, listed),
        sent.piece().bytes());
    assertThat(owners(sent.entries())).isEqualTo(owners(part));
    assertThat(sent.entries()).extracting(SpreadAddress::wideSearch).containsOnly(shortened);
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0, 0, false",
    "3000, 0, 3000, false",
    "10000, 0, 3333, false",
    "10000, 333, 3000, false",
    "10000, 10000, 0, true"
  })
  void speakerReport_fits(int installed, int held, int reported, boolean problem) {
    Map<NodeRulesStatus.Path, PathResult> paths = new HashMap<>();
    for (int port = 1; port <= NodeRulesStatus.MAX_PATHS; port++) {
      paths.put(
          new NodeRulesStatus.Path("enp1s0f0", IpFamily.IPV6, new ServicePort("TCP", port)),
          new PathResult(PathResult.Delivery.WORKS, true, PathResult.Exit.SAME_LINK));
    }
    var status =
        new NodeRulesStatus(
                "",
                true,
                Set.copyOf(ADDRESSES.subList(0, installed)),
                Set.copyOf(ADDRESSES.subList(0, held)),
                paths)
            .withRings(
                Collections.nCopies(
                    200,
                    new RingReport(
                        "enp1s0f0.1000",
                        IpFamily.IPV6,
                        Stream.generate(this::name).limit(SPEAKERS - 1).toList())));
    var subnets =
        Stream.of("10.0.0.1/24", "2001:db8::1/64", "fe80::1/64").map(Cidr::parse).toList();
    var link =
        new Link("enp1s0f0.1000", 1000, MacAddress.parse("fe:00:00:00:00:01"), true, true, subnets);
    var silent =
        new SilentPath(name(), link.name(), ADDRESSES.get(0), true, Optional.of(name()), Set.of());
    var checks =
        new CheckReport(
                CheckReport.Result.PENDING,
                CheckReport.KubeProxy.UNKNOWN,
                Map.of(),
                Collections.nCopies(2 * ProbeTargets.MAX_TARGETS, silent),
                Collections.nCopies(
                    ProbeTargets.MAX_TARGETS, new ProbeTarget(ADDRESSES.get(0), 65_535, Set.of())))
            .withFailingPorts(
                Collections.nCopies(
                    CheckReport.MAX_FAILING_PORTS,
                    new ProbeTarget(ADDRESSES.get(0), 65_535, Set.of())));

    SpeakerReport report =
        new SpeakerReport(
                name(), new MemberId("10.0.0.1:7946#1"), Collections.nCopies(100, link), false)
            .withChecks(Optional.empty(), checks)
            .withNodeRules(Optional.of(status));

    assertFits(
        "report, installed %d, held %d".formatted(installed, held),
        ReplicatedCodecs.SPEAKER.write(report));
    assertThat(report.nodeRules().orElseThrow().installed()).hasSize(reported);
    assertThat(!report.nodeRules().orElseThrow().problem().isEmpty()).isEqualTo(problem);
  }

  @ParameterizedTest
  @ValueSource(ints = {NODES, NodeList.MAX_NODES})
  void nodeList_fits(int count) {
    Map<String, NodeList.Entry> nodes = new HashMap<>();
    ADDRESSES
        .subList(0, count)
        .forEach(address -> nodes.put(name(), new NodeList.Entry(List.of(address), false)));

    assertFits(
        "node list, nodes " + count, ReplicatedCodecs.NODE_LIST.write(new NodeList(1, nodes)));
  }

  private static List<Candidate> candidates(List<String> nodes) {
    return nodes.stream()
        .map(node -> new Candidate(node, LinkSelection.of(List.of("enp1s0f0"))))
        .toList();
  }

  private static void assertFits(String what, byte[] message) {
    System.out.printf("%s: %d bytes%n", what, message.length);
    assertThat(message.length).as(what).isLessThanOrEqualTo(LIMIT);
  }

  private static <E extends AddressEntry> List<E> largestPart(List<E> entries) {
    return Collections.max(new Table<>("", entries).split(), Comparator.comparingInt(List::size));
  }

  private static Set<Map.Entry<IpAddress, List<Offer>>> routes(List<RoutedAddress> entries) {
    return entries.stream()
        .map(entry -> Map.entry(entry.address(), entry.offers()))
        .collect(Collectors.toSet());
  }

  private static List<String> owners(List<SpreadAddress> entries) {
    return entries.stream()
        .flatMap(entry -> entry.buckets().stream())
        .map(nodes -> nodes.get(0))
        .toList();
  }

  private SpreadAddress spread(IpAddress address, int listed) {
    List<Backend> backends = new ArrayList<>();
    for (int i = 0; i < SPEAKERS; i++) {
      Backend.Share share = random.nextBoolean() ? Backend.Share.ACTIVE : Backend.Share.DRAINING;
      backends.add(
          new Backend(
              speakers.get(i), "enp1s0f0", ADDRESSES.get(i), Backend.Verification.VERIFIED, share));
    }
    Ports ports =
        Ports.of(random.ints(4, 1, 65536).mapToObj(port -> new ServicePort("TCP", port)).toList());
    var buckets = Stream.generate(() -> someSpeakers(listed)).limit(SpreadAddress.BUCKETS).toList();
    return new SpreadAddress(address, true, false, 443, ports, false, backends, buckets);
  }

  private List<String> someSpeakers(int count) {
    return random.ints(0, SPEAKERS).distinct().limit(count).mapToObj(speakers::get).toList();
  }

  private ServiceKey service() {
    return new ServiceKey(name(), name());
  }

  private String name() {
    return name(63);
  }

  private String name(int length) {
    return random
        .ints(length, 0, 36)
        .mapToObj(digit -> Integer.toString(digit, 36))
        .collect(Collectors.joining());
  }
}
