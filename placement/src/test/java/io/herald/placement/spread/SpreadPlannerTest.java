package io.herald.placement.spread;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.config.AddressPool;
import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.Configuration;
import io.herald.model.config.L2Advertisement;
import io.herald.model.config.PendingConfiguration;
import io.herald.model.meta.LabelSelector;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.PathResult;
import io.herald.model.report.PathResult.Delivery;
import io.herald.model.report.PathResult.Exit;
import io.herald.model.report.PodReach;
import io.herald.model.report.SpeakerReport;
import io.herald.model.routing.Offer;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Cordon;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.NodeFailure;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Backend.Share;
import io.herald.model.spread.SpreadAddress;
import io.herald.model.testing.ServiceBuilder;
import io.herald.placement.owners.PlacementSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SpreadPlannerTest {
  private static final IpAddress ADDRESS = IpAddress.parse("10.0.0.200");
  private static final List<String> NODES = List.of("a", "b", "c");

  private static final PlacementSettings SETTINGS = new PlacementSettings(false, false, 6, "a");
  private static final PathResult WORKS = new PathResult(Delivery.WORKS, true, Exit.SAME_LINK);

  private List<LabelSelector> nodeSelectors = List.of();
  private final Map<String, SpeakerReport> speakers = new HashMap<>();
  private final Map<String, Node> nodes = new HashMap<>();
  private final Set<String> down = new HashSet<>();
  private final List<Service> services = new ArrayList<>(List.of(wanting("web", "true")));
  private Endpoints endpoints = new Endpoints(true, new TreeSet<>(NODES));
  private List<RoutedAddress> routed = List.of();
  private SpreadPlanner planner =
      new SpreadPlanner(
          List.of(), SETTINGS, new SpreadSettings(true, Set.of(), Set.of(), Duration.ofSeconds(5)));
  private SpreadPlanner.Result result =
      new SpreadPlanner.Result(List.of(), Map.of(), false, Map.of());
  private final Set<String> slow = new HashSet<>();
  private long now;

  @BeforeEach
  void addNodes() {
    for (String node : NODES) {
      nodes.put(node, new Node(node, Map.of(), false, false, Set.of()));
      report(node, Optional.of(probed(WORKS)), "10.0.0.");
    }
  }

  private static Service wanting(String name, String value) {
    return ServiceBuilder.service(name)
        .local()
        .annotation(ServiceAnnotation.SPREAD.key(), value)
        .ingress(ADDRESS.toString())
        .build();
  }

  private static MacAddress mac(String node) {
    return new MacAddress(node.charAt(0) - 'a' + 1);
  }

  private static NodeRulesStatus probed(PathResult result) {
    var path = new NodeRulesStatus.Path("eth0", IpFamily.IPV4, new ServicePort("TCP", 80));
    return new NodeRulesStatus("", true, Set.of(ADDRESS), Set.of(), Map.of(path, result));
  }

  private Configuration configuration() {
    var pool =
        new AddressPool(
            "lan", Map.of(), List.of(new IpRange(ADDRESS, ADDRESS)), true, false, Optional.empty());
    var advertisement =
        new L2Advertisement(
            "lan", Set.of(), List.of(), nodeSelectors, Set.of(), List.of(), List.of());
    return new Configuration(List.of(pool), List.of(advertisement), BgpConfiguration.NONE);
  }

  /** Every node also has a private bridge, and an address that all nodes share. */
  private void report(String node, Optional<NodeRulesStatus> status, String subnet) {
    Link lan =
        new Link(
            "eth0",
            2,
            mac(node),
            true,
            true,
            List.of(Cidr.parse("169.254.0.2/17"), Cidr.parse(subnet + mac(node).value() + "/24")));
    Link bridge =
        new Link("br-1", 3, new MacAddress(99), true, true, List.of(Cidr.parse("172.18.0.1/16")));
    speakers.put(
        node,
        new SpeakerReport(node, new MemberId(node + ":1#1"), List.of(bridge, lan), false)
            .withNodeRules(status));
  }

  /** A speaker no longer lists the address once it has loaded a table in which it is verified. */
  private void loadTable() {
    result.table().stream()
        .flatMap(entry -> entry.backends().stream())
        .filter(backend -> backend.pathVerified() && !slow.contains(backend.node()))
        .forEach(
            backend ->
                speakers.computeIfPresent(
                    backend.node(),
                    (node, report) ->
                        report.withNodeRules(
                            report
                                .nodeRules()
                                .map(
                                    status ->
                                        new NodeRulesStatus(
                                                status.problem(),
                                                status.settled(),
                                                Set.of(),
                                                status.held(),
                                                status.paths())
                                            .withPods(status.pods())))));
  }

  private void pass(int seconds) {
    loadTable();
    now += Duration.ofSeconds(seconds).toNanos();
    var byKey = services.stream().collect(Collectors.toMap(Service::key, service -> service));
    var snapshot =
        new ClusterSnapshot(
            byKey,
            Map.of(services.get(0).key(), endpoints),
            nodes,
            Map.of(),
            Optional.of(configuration()),
            List.of(),
            PendingConfiguration.NONE);
    var owned =
        new Assignment(
            ADDRESS,
            new TreeSet<>(byKey.keySet()),
            List.of(new Candidate("a", LinkSelection.ALL)),
            1);
    var plan =
        Plan.of(new PlanVersion(1, 1), routed.isEmpty() ? List.of(owned) : List.of(), List.of());
    result = planner.plan(new SpreadInput(snapshot, speakers, down, plan, routed), now);
  }

  private void settle() {
    pass(0);
    pass(1);
  }

  private SpreadAddress entry() {
    return result.table().get(0);
  }

  private List<Long> percentages() {
    return NODES.stream().map(node -> Math.round(100 * entry().share(node))).toList();
  }

  private String reason() {
    return result.conditions().get(services.get(0).key()).reason();
  }

  @Test
  void newAddress_isActivatedAfterAllNodesHaveItsRules_andRemembersItsAnnouncer() {
    pass(0);
    assertThat(entry().active()).isFalse();
    assertThat(reason()).isEqualTo("Verifying");
    assertThat(result.waiting()).isTrue();

    pass(1);
    assertThat(entry().active()).isTrue();
    assertThat(percentages()).containsExactly(34L, 34L, 33L);
    assertThat(entry().buckets()).allMatch(list -> list.contains("a"));
    assertThat(entry().backend("b").orElseThrow().nextHop()).hasToString("10.0.0.2");
    assertThat(reason()).isEqualTo("PathVerified");
    assertThat(entry().wideSearch()).isTrue();

    pass(15);
    assertThat(entry().wideSearch()).isFalse();
    assertThat(result.waiting()).isFalse();
  }

  @Test
  void shares_followReadyPods_andANodeWithOnlyOtherPodsKeepsItsConnections() {
    settle();
    var ready = new TreeSet<>(List.of("a", "b"));
    endpoints = new Endpoints(true, ready, ready, Map.of("b", 3, "c", 0));
    pass(1);
    assertThat(percentages()).containsExactly(25L, 75L, 0L);
    assertThat(entry().buckets()).anyMatch(list -> list.contains("c"));

    endpoints = new Endpoints(true, ready);
    pass(1);
    assertThat(entry().buckets()).noneMatch(list -> list.contains("c"));
  }

  @ParameterizedTest
  @ValueSource(strings = {Node.EXCLUDE_LABEL, Node.RETIRING_LABEL})
  void drainedNode_getsNoNewConnections(String label) {
    settle();
    nodes.put("c", new Node("c", Map.of(label, ""), false, false, Set.of()));
    pass(1);

    assertThat(percentages()).containsExactly(50L, 50L, 0L);
    assertThat(entry().backend("c").orElseThrow().share()).isEqualTo(Share.DRAINING);
  }

  /** Under policy Local, the node's pods would otherwise be idle until they are evicted. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void cordonedNode_getsNoNewConnections_unlessThePolicyIsLocal(boolean local) {
    if (!local) {
      services.set(
          0,
          ServiceBuilder.service("web")
              .annotation(ServiceAnnotation.SPREAD.key(), "true")
              .ingress(ADDRESS.toString())
              .build());
    }
    settle();
    nodes.computeIfPresent("c", (name, node) -> node.withCordon(new Cordon(Set.of(), Set.of("c"))));
    pass(1);

    assertThat(entry().backend("c").orElseThrow().share())
        .isEqualTo(local ? Share.ACTIVE : Share.DRAINING);
  }

  @Test
  void restartedSpeakerOrAllocator_changesNothing() {
    settle();
    var before = result.table();
    report("b", Optional.of(NodeRulesStatus.STARTING), "10.0.0.");
    planner =
        new SpreadPlanner(
            before, SETTINGS, new SpreadSettings(true, Set.of(), Set.of(), Duration.ofSeconds(5)));
    pass(1);

    assertThat(result.table()).isEqualTo(before);
  }

  @Test
  void deadNode_isWaitedForBriefly_andMustBeVerifiedAgain() {
    settle();
    down.add("c");
    pass(1);
    pass(5);
    assertThat(percentages()).containsExactly(50L, 50L, 0L);
    assertThat(entry().buckets()).anyMatch(list -> list.contains("c"));
    pass(30);
    assertThat(entry().backend("c").orElseThrow().share()).isEqualTo(Share.NONE);

    down.clear();
    report("c", Optional.of(NodeRulesStatus.STARTING), "10.0.0.");
    pass(1);
    assertThat(entry().share("c")).isZero();
    report("c", Optional.of(probed(WORKS)), "10.0.0.");
    pass(1);
    assertThat(entry().share("c")).isZero();
    pass(1);
    assertThat(entry().share("c")).isGreaterThan(0.3);
  }

  /**
   * Until a node has loaded the rules that mark it as verified, it would reset the connections of
   * other nodes instead of searching for them.
   */
  @Test
  void nodeThatIsSlowToLoadItsVerification_delaysActivation_andGetsNoShareUntilItHas() {
    slow.add("c");
    settle();
    pass(3);
    assertThat(entry().active()).isFalse();

    pass(5);
    assertThat(percentages()).containsExactly(50L, 50L, 0L);

    slow.clear();
    pass(1);
    assertThat(entry().share("c")).isGreaterThan(0.3);
  }

  /** A node searches for a connection on the announcing node only if that node is verified. */
  @Test
  void nodesOfANewAddress_areNotVerifiedBeforeItsAnnouncer() {
    report("a", Optional.of(NodeRulesStatus.STARTING), "10.0.0.");
    settle();

    assertThat(entry().backends()).hasSize(3).noneMatch(backend -> backend.pathVerified());
  }

  @Test
  void briefFalseAlarm_changesNothing() {
    settle();
    var before = result.table();
    down.add("c");
    pass(1);
    down.clear();
    pass(1);

    assertThat(result.table()).isEqualTo(before);
  }

  @Test
  void nodeThatFailsTheForwardingCheck_losesItsShare() {
    settle();
    nodes.put(
        "b",
        nodes
            .get("b")
            .observed(
                Optional.of(NodeFailure.of(NodeFailure.Check.FORWARDING)),
                List.of(),
                Optional.empty()));
    pass(1);

    assertThat(percentages()).containsExactly(50L, 0L, 50L);
  }

  @Test
  void speakerOfAnEarlierRelease_endsBalancing_butConnectionsAreStillFound() {
    settle();
    report("c", Optional.empty(), "10.0.0.");
    pass(1);

    assertThat(reason()).isEqualTo("NotEnabled");
    assertThat(entry().active()).isFalse();
    assertThat(entry().buckets())
        .allMatch(list -> list.get(0).equals("a"))
        .anyMatch(list -> list.contains("b"));
  }

  @ParameterizedTest
  @CsvSource({
    "LOST, false, NONE, eth0 of c",
    "SEARCH_BLOCKED, false, NONE, outgoing firewall of c",
    "WORKS, true, NONE, c has no default route",
    "WORKS, false, OTHER_LINK, rp_filter",
    "WORKS, true, OTHER_LINK, c does not route replies through eth0"
  })
  void nodeWithAWorsePath_isLeftOutAndNamed_untilItsProbesWorkAgain(
      Delivery delivery, boolean accepted, Exit wayBack, String cause) {
    settle();
    report("c", Optional.of(probed(new PathResult(delivery, accepted, wayBack))), "10.0.0.");
    pass(1);
    assertThat(percentages()).containsExactly(50L, 50L, 0L);
    assertThat(result.conditions().values())
        .singleElement()
        .matches(ServiceCondition::holds)
        .asString()
        .contains(cause);

    report("c", Optional.of(probed(WORKS)), "10.0.0.");
    settle();
    assertThat(entry().share("c")).isGreaterThan(0.3);
    assertThat(result.conditions()).asString().doesNotContain(cause);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "bc", "abc"})
  void probesOfTheAnnouncerOrOfAllOthersFail_theServiceFallsBack(String failing) {
    settle();
    NODES.stream()
        .filter(failing::contains)
        .forEach(
            node -> report(node, Optional.of(probed(PathResult.failed(Delivery.LOST))), "10.0.0."));
    pass(1);
    assertThat(reason()).isEqualTo("PathNotVerified");
    assertThat(percentages()).containsExactly(100L, 0L, 0L);

    pass(30);
    assertThat(entry().buckets()).containsOnly(List.of("a"));
  }

  /**
   * The results of a, b and c are for the address itself, and for two other addresses with policy
   * Cluster. A dash stands for no result.
   */
  @ParameterizedTest
  @CsvSource({
    "false, REMOTE REMOTE SILENT, - - -, - - -, a b",
    "false, LOCAL REMOTE LOCAL_ONLY, - - -, - - -, a b",
    "false, LOCAL_ONLY REMOTE REMOTE, - - -, - - -, b c",
    "false, LOCAL_ONLY LOCAL_ONLY SILENT, - - -, - - -, a b",
    "false, REMOTE REMOTE LOCAL, - - -, - - -, a b c",
    "false, LOCAL LOCAL_ONLY LOCAL_ONLY, - - -, - - -, a b c",
    "false, SILENT SILENT SILENT, - - -, - - -, a b c",
    "false, - - SILENT, - - -, - - -, a b c",
    "false, - - -, REMOTE REMOTE SILENT, - - -, a b",
    "false, - - -, LOCAL SILENT SILENT, LOCAL REMOTE REMOTE, a b c",
    "false, LOCAL REMOTE REMOTE, LOCAL SILENT SILENT, - - -, a b c",
    "true, LOCAL LOCAL SILENT, - - -, - - -, a b",
    "true, LOCAL LOCAL LOCAL_ONLY, - - -, - - -, a b c",
    "true, - - -, REMOTE REMOTE SILENT, - - -, a b c"
  })
  void nodeThatReachesThePodsWorseThanAnother_getsNoNewConnections_untilItReachesThem(
      boolean local, String own, String second, String third, String expected) {
    var service =
        ServiceBuilder.service("web")
            .annotation(ServiceAnnotation.SPREAD.key(), "true")
            .ingress("10.0.0.200");
    services.set(0, (local ? service.local() : service).build());
    settle();
    for (String node : NODES) {
      Map<IpAddress, PodReach> pods = new HashMap<>();
      IpAddress address = ADDRESS;
      for (String results : List.of(own, second, third)) {
        String reach = results.split(" ", -1)[NODES.indexOf(node)];
        if (!reach.equals("-")) {
          pods.put(address, PodReach.valueOf(reach));
        }
        address = address.next();
      }
      report(node, Optional.of(probed(WORKS).withPods(pods)), "10.0.0.");
    }
    pass(1);
    pass(60);
    assertThat(NODES.stream().filter(node -> entry().share(node) > 0))
        .containsExactly(expected.split(" ", -1));
    assertThat(entry().backends()).allMatch(backend -> backend.mayHaveConnections());

    NODES.forEach(node -> report(node, Optional.of(probed(WORKS)), "10.0.0."));
    pass(1);
    assertThat(NODES).allMatch(node -> entry().share(node) > 0.3);
  }

  @Test
  void nodesThatAllLackADefaultRoute_stillGetShares() {
    NODES.forEach(
        node ->
            report(
                node,
                Optional.of(probed(new PathResult(Delivery.WORKS, false, Exit.NONE))),
                "10.0.0."));
    settle();
    assertThat(percentages()).containsExactly(34L, 34L, 33L);
  }

  @Test
  void nodeThatTheAdvertisementDoesNotSelect_getsNoPacket() {
    nodeSelectors = List.of(new LabelSelector(Map.of("edge", ""), List.of()));
    List.of("a", "b")
        .forEach(
            node -> nodes.put(node, new Node(node, Map.of("edge", ""), false, false, Set.of())));
    settle();
    assertThat(percentages()).containsExactly(50L, 50L, 0L);
    assertThat(entry().backend("c").orElseThrow().share()).isEqualTo(Share.NONE);
  }

  @ParameterizedTest
  @CsvSource({"lan, PathVerified", "other, PoolNotAllowed"})
  void operator_limitsThePools(String pool, String reason) {
    planner =
        new SpreadPlanner(
            List.of(),
            SETTINGS,
            new SpreadSettings(true, Set.of(pool), Set.of(), Duration.ofSeconds(5)));
    settle();
    assertThat(reason()).isEqualTo(reason);
  }

  @Test
  void tenNodes_settleWithShortLists_andADeadOwnersReplacementsAreListed() {
    var all = new TreeSet<>(List.of("abcdefghij".split("")));
    for (String node : all) {
      nodes.put(node, new Node(node, Map.of(), false, false, Set.of()));
      report(node, Optional.of(probed(WORKS)), "10.0.0.");
    }
    endpoints = new Endpoints(true, all);
    settle();
    pass(15);
    assertThat(entry().wideSearch()).isFalse();
    assertThat(entry().buckets()).allMatch(list -> list.size() <= 2);

    SpreadAddress before = entry();
    down.add("a");
    pass(1);
    for (int bucket = 0; bucket < SpreadAddress.BUCKETS; bucket++) {
      assertThat(entry().buckets().get(bucket)).contains(before.succession(bucket).get(1).node());
    }
  }

  @Test
  void unsupportedNode_isLeftOut_unlessItAnnounces() {
    var unsupported =
        Optional.of(new NodeRulesStatus("no nft", false, Set.of(), Set.of(), Map.of()));
    report("c", unsupported, "10.0.0.");
    settle();
    assertThat(percentages()).containsExactly(50L, 50L, 0L);

    report("a", unsupported, "10.0.0.");
    pass(1);
    assertThat(reason()).isEqualTo("NodeUnsupported");
    assertThat(entry().active()).isFalse();
  }

  @Test
  void bgpNodes_areSpreadOnlyIfTheyShareASegment() {
    routed =
        List.of(
            new RoutedAddress(
                ADDRESS,
                services.get(0).key(),
                List.of(new Offer(32, 0, Set.of(), Set.of(), new TreeSet<>(NODES), 0))));
    settle();
    assertThat(reason()).isEqualTo("PathVerified");

    report("c", Optional.of(probed(WORKS)), "10.5.0.");
    pass(1);
    assertThat(reason()).isEqualTo("NoSharedSegment");
  }

  @Test
  void sharedAddress_isSpreadOnlyIfAllItsServicesRequestIt() {
    services.add(wanting("other", "false"));
    settle();

    assertThat(result.table()).isEmpty();
    assertThat(result.conditions()).hasSize(1);
    assertThat(reason()).isEqualTo("SharedAddress");
  }

  @Test
  void annotationWithAnotherValue_isNamed() {
    services.set(0, wanting("web", "yes"));
    settle();

    assertThat(result.table()).isEmpty();
    assertThat(result.conditions().get(services.get(0).key()).message())
        .isEqualTo("metadata.annotations.herald.io/spread is \"yes\"; write \"true\" or \"false\"");
  }
}
