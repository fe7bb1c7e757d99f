package io.herald.placement.owners;

import static io.herald.model.testing.ServiceBuilder.service;
import static io.herald.placement.owners.Site.link;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.api.Event;
import io.herald.model.config.PendingConfiguration;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.PlanVersion;
import io.herald.model.snapshot.Node;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which node owns an address and when it moves: stickiness, balance, standbys, epochs. */
class PlacementTest {

  private static final String VIP = "192.168.1.210";

  @Test
  void freshCluster_addresses_areSpreadEvenlyWithEpochOne() {
    Site site = Site.with("a", "b", "c").services(10).place();
    assertThat(site.load().values()).allMatch(count -> count == 3 || count == 4);
    assertThat(site.plan.assignments().values())
        .allMatch(assignment -> assignment.epoch() == 1)
        .allMatch(assignment -> assignment.candidates().size() == 3);
    assertThat(site.plan.version()).isEqualTo(new PlanVersion(0, 1));
    assertThat(site.plan.pools()).isEqualTo(site.pools.get(0).ranges());
    assertThat(site.result.events()).isEmpty();
  }

  /** The owners are those of {@code printf NODE#ADDRESS | sha256sum} with the lowest result. */
  @ParameterizedTest
  @CsvSource({
    "192.168.1.210, a b c, c",
    "192.168.1.211, a b c, a",
    "192.168.1.212, a b c, b",
    "192.168.1.213, a b c, b",
    "192.168.1.214, a b c, b",
    "192.168.1.215, a b c, b",
    "192.168.1.210, a b, b",
    "192.168.1.210, b c, c",
    "192.168.1.210, a c, c"
  })
  void addressOfMetalLb_staysOnTheNodeThatMetalLbElected(
      String address, String podNodes, String owner) {
    Site site =
        Site.with("a", "b", "c")
            .servingOn("s", podNodes.split(" ", -1))
            .service(service("s").local().ingress(address), address);
    site.inUse.add(IpAddress.parse(address));

    assertThat(site.place().owner(address)).isEqualTo(owner);
    assertThat(site.place().owner(address)).isEqualTo(owner);
  }

  @Test
  void addressInUseBeforeAnyPlan_neverHasTheFirstEpoch() {
    Site site = Site.with("a", "b").service(service("s"), VIP);
    site.inUse.add(IpAddress.parse(VIP));
    assertThat(site.place().assignment(VIP).epoch()).isEqualTo(2);
    assertThat(site.place().assignment(VIP).epoch()).isEqualTo(2);
  }

  @Test
  void addressInUseBeforeAnyPlan_ownerFoundLater_neverHasTheFirstEpoch() {
    Site site = Site.with("a").service(service("s"), VIP).dies("a");
    site.inUse.add(IpAddress.parse(VIP));
    site.place().inUse.clear();
    assertThat(site.node("a").place().assignment(VIP).epoch()).isEqualTo(2);
  }

  @Test
  void plan_recomputedFromTheSameInput_isTheSame() {
    Site site = Site.with("a", "b", "c", "d").services(50).place();
    var first = site.plan;
    assertThat(site.place().plan.sameContent(first)).isTrue();
    assertThat(site.plan.version()).isEqualTo(new PlanVersion(0, 2));
    assertThat(site.explanation("192.168.1.0")).startsWith("stays on ");
  }

  @Test
  void nodeJoins_nothingMoves_andItBecomesStandby() {
    Site site = Site.with("a", "b").services(20).place();
    var before = site.owners();
    site.node("c").place();
    assertThat(site.owners()).isEqualTo(before);
    assertThat(site.plan.assignments().values())
        .allMatch(assignment -> assignment.candidate("c").isPresent());
    assertThat(firstStandbys(site, "a")).containsEntry("c", 5L).containsEntry("b", 5L);
  }

  @Test
  void nodeDies_onlyItsAddressesMove_toTheirFirstStandby() {
    Site site = Site.with("a", "b", "c", "d").services(40).place();
    var before = site.plan;
    site.dies("b").place();
    before
        .assignments()
        .forEach(
            (address, assignment) -> {
              var current = site.plan.assignment(address).orElseThrow();
              if (assignment.isOwnedBy("b")) {
                assertThat(current.owner().orElseThrow().node())
                    .isEqualTo(assignment.candidates().get(1).node());
                assertThat(current.epoch()).isEqualTo(assignment.epoch() + 1);
              } else {
                assertThat(current.owner()).isEqualTo(assignment.owner());
                assertThat(current.epoch()).isEqualTo(assignment.epoch());
              }
              assertThat(current.candidate("b")).isEmpty();
            });
    assertThat(site.load().values()).allMatch(count -> count >= 13 && count <= 14);
  }

  @Test
  void nodeReturns_afterItsDeath_nothingMovesBack() {
    Site site = Site.with("a", "b", "c").services(9).place();
    site.dies("b").place();
    var before = site.owners();
    site.node("b").place();
    assertThat(site.owners()).isEqualTo(before);
  }

  @Test
  void preferredNode_getsTheAddress_andKeepsItWhenThePreferenceIsRemoved() {
    Site site = Site.with("a", "b", "c").service(service("s"), VIP).place();
    String owner = site.owner(VIP);
    String other = owner.equals("a") ? "b" : "a";

    site.service(service("s").annotation("herald.io/preferred-node", other), VIP).place();
    assertThat(site.owner(VIP)).isEqualTo(other);
    assertThat(site.assignment(VIP).epoch()).isEqualTo(2);
    assertThat(site.explanation(VIP))
        .isEqualTo("herald move, herald rebalance or herald.io/preferred-node chose " + other);

    site.service(service("s"), VIP).place();
    assertThat(site.owner(VIP)).isEqualTo(other);
    assertThat(site.explanation(VIP)).isEqualTo("stays on " + other);
  }

  @Test
  void preferredNode_unfitOrUnreachable_isNotChosen() {
    Site site = Site.with("a", "b").label("b", Node.EXCLUDE_LABEL);
    site.service(service("s").annotation("herald.io/preferred-node", "b"), VIP).place();
    assertThat(site.owner(VIP)).isEqualTo("a");

    site.unlabel("b").unreachableSpeaker("b").place();
    assertThat(site.owner(VIP)).isEqualTo("a");

    site.node("b").place();
    assertThat(site.owner(VIP)).isEqualTo("b");
  }

  /** Requesting a node by name is a stronger preference than node weights in an advertisement. */
  @Test
  void preferredNode_overridesTheAdvertisementsPreference() {
    Site site = Site.with("a", "b").label("a", "fast");
    site.advertise(Site.preferring("all", 10, "fast"));
    site.service(service("s").annotation("herald.io/preferred-node", "b"), VIP).place();
    assertThat(site.owner(VIP)).isEqualTo("b");
  }

  @Test
  void standbyTakesOver_explanationNamesTheOwnersProblem() {
    Site site = Site.with("a", "b").service(service("s"), VIP).place();
    String owner = site.owner(VIP);
    String other = owner.equals("a") ? "b" : "a";

    site.label(owner, Node.EXCLUDE_LABEL).place();
    assertThat(site.explanation(VIP))
        .isEqualTo(
            other
                + " took over from "
                + owner
                + ", which is excluded by herald drain or by its label");
  }

  /** The node's speaker reports the loss. Without a router, no node has a default route. */
  @Test
  void nodeLosesItsRoutes_itsAddressesMove_andNewOnesGoElsewhere_unlessAllHaveLostThem() {
    Site site = Site.with("a", "b").services(10).place();
    site.speaker("a", without("192.168.1.0/24")).place();
    assertThat(site.owners().values()).containsOnly("b");
    assertThat(site.services(12).place().owners().values()).containsOnly("b");

    site.speaker("b", without("192.168.1.0/24")).place();
    assertThat(site.owners().values()).containsOnly("b");
  }

  private static Link without(String route) {
    return new Link(
        "eth0",
        2,
        new MacAddress(2),
        true,
        true,
        List.of(Cidr.parse("192.168.1.9/24")),
        List.of(Cidr.parse(route)),
        List.of());
  }

  @Test
  void newAddress_unevenLoad_goesToTheNodeThatAnnouncesLeast() {
    Site site = Site.with("a", "b").services(6).place();
    site.dies("a").place();
    site.node("a").services(8).place();
    assertThat(site.load()).containsEntry("a", 2L).containsEntry("b", 6L);
    assertThat(site.explanation("192.168.1.7"))
        .isEqualTo("a announces the fewest addresses of 2 eligible nodes");
  }

  @Test
  void unreachableNode_keepsWhatItHas_andGetsNothingNew() {
    Site site = Site.with("a", "b").services(4).place();
    var before = site.owners();
    site.unreachableSpeaker("a").services(8).place();
    assertThat(site.owners()).containsAllEntriesOf(before);
    assertThat(site.load()).isEqualTo(Map.of("a", 2L, "b", 6L));
  }

  @Test
  void unreachableNode_noAlternative_stillGetsNewAddresses() {
    Site site = Site.with("a").unreachableSpeaker("a").services(1).place();
    assertThat(site.load()).isEqualTo(Map.of("a", 1L));
  }

  @Test
  void firstStandbys_ofOneOwner_areSpreadEvenly() {
    Site site = Site.with("a", "b", "c", "d").services(60).place();
    for (String owner : List.of("a", "b", "c", "d")) {
      assertThat(firstStandbys(site, owner))
          .hasSize(3)
          .allSatisfy((n, c) -> assertThat(c).isEqualTo(5));
    }
  }

  @Test
  void manyNodes_eachOwnerHasFewStandbys_thatShareItsAddresses() {
    String[] nodes = IntStream.range(0, 16).mapToObj(i -> "n" + i).toArray(String[]::new);
    Site site = Site.with(nodes).services(192).place();
    for (String owner : nodes) {
      assertThat(firstStandbys(site, owner))
          .hasSize(4)
          .allSatisfy((n, c) -> assertThat(c).isEqualTo(3));
      assertThat(secondStandbys(site, owner)).isSubsetOf(firstStandbys(site, owner).keySet());
    }
  }

  private static Set<String> secondStandbys(Site site, String owner) {
    return site.plan.assignments().values().stream()
        .filter(assignment -> assignment.isOwnedBy(owner))
        .map(assignment -> assignment.candidates().get(2).node())
        .collect(Collectors.toSet());
  }

  private static Map<String, Long> firstStandbys(Site site, String owner) {
    Map<String, Long> counts = new TreeMap<>();
    site.plan.assignments().values().stream()
        .filter(assignment -> assignment.isOwnedBy(owner))
        .forEach(assignment -> counts.merge(assignment.candidates().get(1).node(), 1L, Long::sum));
    return counts;
  }

  @Test
  void provisionalClaim_ofLiveStandby_isConfirmedWithItsEpoch() {
    Site site = Site.with("a", "b", "c").service(service("s"), VIP).place();
    String owner = site.owner(VIP);
    String second = site.candidates(VIP).get(2);
    site.dies(owner).claim(VIP, second, 2).place();
    assertThat(site.owner(VIP)).isEqualTo(second);
    assertThat(site.assignment(VIP).epoch()).isEqualTo(2);
    assertThat(site.explanation(VIP))
        .isEqualTo(second + " took over from " + owner + ", which stopped responding");
    assertThat(site.place().assignment(VIP).epoch()).isEqualTo(2);
  }

  @Test
  void provisionalClaim_whileOwnerIsAlive_planFollowsTheClaim() {
    Site site = Site.with("a", "b").service(service("s"), VIP).place();
    String standby = site.candidates(VIP).get(1);
    site.claim(VIP, standby, 2).place();
    assertThat(site.owner(VIP)).isEqualTo(standby);
    assertThat(site.assignment(VIP).epoch()).isEqualTo(2);
  }

  @Test
  void claims_oldOrOfIneligibleNode_onlyRaiseTheEpoch() {
    Site site = Site.with("a", "b").service(service("s"), VIP).place();
    String owner = site.owner(VIP);
    String other = site.candidates(VIP).get(1);
    site.claim(VIP, other, 1).place();
    assertThat(site.owner(VIP)).isEqualTo(owner);
    assertThat(site.assignment(VIP).epoch()).isEqualTo(2);
    site.claims.clear();
    site.claim(VIP, "gone", 9).place();
    assertThat(site.owner(VIP)).isEqualTo(owner);
    assertThat(site.assignment(VIP).epoch()).isEqualTo(10);
    assertThat(site.place().assignment(VIP).epoch()).isEqualTo(10);
  }

  @Test
  void claims_twoOfOneEpoch_oneWinsWithAHigherOne() {
    Site site = Site.with("a", "b", "c").service(service("s"), VIP).place();
    String owner = site.owner(VIP);
    List<String> standbys = site.candidates(VIP).subList(1, 3);
    site.dies(owner).claim(VIP, standbys.get(0), 2).claim(VIP, standbys.get(1), 2).place();
    assertThat(site.owner(VIP)).isIn(standbys);
    assertThat(site.assignment(VIP).epoch()).isEqualTo(3);
    String winner = site.owner(VIP);
    assertThat(site.place().owner(VIP)).isEqualTo(winner);
    assertThat(site.assignment(VIP).epoch()).isEqualTo(3);
  }

  @Test
  void planLost_claims_keepEveryAddressWhereItIs() {
    Site site = Site.with("a", "b", "c").services(12).place();
    site.dies("a").place().node("a").place();
    var owners = site.owners();
    var epochs = site.plan;
    site.plan = io.herald.model.plan.Plan.EMPTY;
    epochs
        .assignments()
        .forEach(
            (address, assignment) ->
                site.claim(
                    address.toString(),
                    assignment.owner().orElseThrow().node(),
                    assignment.epoch()));
    site.place();
    assertThat(site.owners()).isEqualTo(owners);
    site.plan
        .assignments()
        .forEach(
            (address, assignment) ->
                assertThat(assignment.epoch())
                    .isEqualTo(epochs.assignment(address).orElseThrow().epoch()));
  }

  @Test
  void leavingSpeaker_otherEligible_handsOver() {
    Site site = Site.with("a", "b", "c").services(9).place();
    site.leavingSpeaker("a").place();
    assertThat(site.load()).doesNotContainKey("a");
    assertThat(site.plan.assignments().values())
        .allMatch(assignment -> assignment.candidate("a").isEmpty());
  }

  @Test
  void leavingSpeaker_aloneOrLast_staysOwnerUntilAnotherJoins() {
    Site site = Site.with("a").service(service("s"), VIP).place();
    site.leavingSpeaker("a").place();
    assertThat(site.owner(VIP)).isEqualTo("a");
    assertThat(site.assignment(VIP).epoch()).isEqualTo(1);
    site.node("b").place();
    assertThat(site.owner(VIP)).isEqualTo("b");
    assertThat(site.assignment(VIP).epoch()).isEqualTo(2);
  }

  @Test
  void leavingNode_orNodeObjectGone_handsOver() {
    Site site = Site.with("a", "b", "c").services(9).place();
    site.leavingNode("a").nodes.remove("b");
    site.place();
    assertThat(site.load()).containsOnlyKeys("c");
  }

  @Test
  void localPolicy_ownersPodsEnd_addressMovesToReadyPods() {
    Site site = Site.with("a", "b", "c").service(service("s").local(), VIP).place();
    List<String> before = site.candidates(VIP);
    String first = before.get(1);
    String second = before.get(2);
    site.servingOn("s", first, second).terminatingOn("s", first).place();
    assertThat(site.candidates(VIP)).containsExactly(second, first);
  }

  @Test
  void localPolicy_ownersPodsAreTerminating_addressMovesToRemainingPods() {
    Site site = Site.with("a", "b", "c").service(service("s").local(), VIP).place();
    String owner = site.owner(VIP);
    String standby = site.candidates(VIP).get(1);
    site.terminatingOn("s", owner).place();
    assertThat(site.owner(VIP)).isEqualTo(standby);
    assertThat(site.place().owner(VIP)).isEqualTo(standby);
  }

  @Test
  void localPolicy_noPodIsReady_terminatingOnesAreBetterThanNone() {
    Site site = Site.with("a", "b").service(service("s").local(), VIP).place();
    String standby = site.candidates(VIP).get(1);
    site.servingOn("s", standby).terminatingOn("s", standby).place();
    assertThat(site.owner(VIP)).isEqualTo(standby);
  }

  @Test
  void localPolicy_preferredNode_getsTheAddressWhenItsPodsAreReady() {
    Site site = Site.with("a", "b").advertise(Site.preferring("one", 1, "fast"));
    site.service(service("s").local(), VIP).place();
    String owner = site.owner(VIP);
    String preferred = site.candidates(VIP).get(1);
    site.label(preferred, "fast").terminatingOn("s", preferred).place();
    assertThat(site.owner(VIP)).isEqualTo(owner);
    site.servingOn("s", "a", "b").place();
    assertThat(site.owner(VIP)).isEqualTo(preferred);
  }

  @Test
  void preferredNodes_highestSumOfWeights_winsEvenOverStickiness() {
    Site site =
        Site.with("a", "b", "c")
            .advertise(
                Site.preferring("one", 60, "fast"),
                Site.preferring("two", 50, "near"),
                Site.preferring("three", 20, "near"));
    site.service(service("s"), VIP).place();
    site.label("a", "fast").place();
    assertThat(site.owner(VIP)).isEqualTo("a");
    site.label("c", "near").place();
    assertThat(site.candidates(VIP)).containsExactly("c", "a", "b");
    assertThat(site.warnings()).singleElement().asString().startsWith("MoveDisturbsClients");
  }

  @Test
  void preferredNodes_several_shareTheLoadAndStick() {
    Site site = Site.with("a", "b", "c").advertise(Site.preferring("one", 1, "fast"));
    site.label("a", "fast").label("b", "fast").services(10).place();
    assertThat(site.load()).isEqualTo(Map.of("a", 5L, "b", 5L));
    var before = site.owners();
    assertThat(site.place().owners()).isEqualTo(before);
  }

  @Test
  void preference_outsideTheNodeSelectors_doesNotCount() {
    var advertisement =
        new io.herald.model.config.L2Advertisement(
            "edge",
            java.util.Set.of(),
            List.of(),
            List.of(Site.having("edge")),
            java.util.Set.of(),
            List.of(),
            List.of(
                new io.herald.model.config.L2Advertisement.PreferredNode(
                    100, Site.having("fast"))));
    Site site = Site.with("a", "b").label("a", "fast").label("b", "edge");
    site.advertise(advertisement, Site.advertisement("all")).service(service("s"), VIP).place();
    assertThat(site.refusals(VIP)).isEmpty();
    site.services.clear();
    site.held.clear();
    site.services(10).place();
    assertThat(site.load()).isEqualTo(Map.of("a", 5L, "b", 5L));
  }

  @Test
  void dualStackService_addresses_mayHaveDifferentOwners() {
    Site site = Site.with("a", "b").service(service("s"), VIP, "fd01::1").place();
    assertThat(site.owner(VIP)).isNotEqualTo(site.owner("fd01::1"));
  }

  @Test
  void candidates_manyNodes_areLimited() {
    Site site = new Site();
    site.pools = List.of(io.herald.model.testing.Pools.pool("p", "192.168.1.0/24"));
    for (int i = 0; i < 20; i++) {
      site.node("n" + i);
    }
    site.services(5).place();
    assertThat(site.candidates("192.168.1.0")).hasSize(6);
  }

  @Test
  void excludedNodes_amongOthers_areOnlyTheLastStandbys() {
    Site site = Site.with("a", "b", "c").label("a", Node.EXCLUDE_LABEL).services(10).place();
    assertThat(site.load()).isEqualTo(Map.of("b", 5L, "c", 5L));
    assertThat(site.candidates("192.168.1.0")).last().isEqualTo("a");
    assertThat(site.warnings()).isEmpty();
  }

  @Test
  void excludedNodes_noAlternative_announceWithAWarning() {
    Site site = Site.with("a").label("a", Node.EXCLUDE_LABEL).service(service("s"), VIP).place();
    assertThat(site.owner(VIP)).isEqualTo("a");
    assertThat(site.warnings()).singleElement().asString().startsWith("excludedNodesOnly: ");
    List<Event> said = site.result.events();
    assertThat(site.place().result.events()).isEqualTo(said);
    site.node("b").place();
    assertThat(site.owner(VIP)).isEqualTo("b");
    assertThat(site.warnings()).singleElement().asString().startsWith("MoveDisturbsClients");
  }

  @Test
  void excludedNodes_strictMode_neverAnnounce() {
    Site site = Site.with("a").label("a", Node.EXCLUDE_LABEL).service(service("s"), VIP);
    site.settings = new PlacementSettings(false, true, 6, "n1");
    site.place();
    assertThat(site.owner(VIP)).isEqualTo("nobody");
    assertThat(site.refusals(VIP)).isEqualTo(Map.of("a", Refusal.EXCLUDED));
  }

  @Test
  void excludeLabelIgnored_node_isLikeAnyOther() {
    Site site = Site.with("a", "b").label("a", Node.EXCLUDE_LABEL).services(10);
    site.settings = new PlacementSettings(true, false, 6, "n1");
    assertThat(site.place().load()).isEqualTo(Map.of("a", 5L, "b", 5L));
  }

  @Test
  void networkUnavailable_node_isIneligible() {
    Site site = Site.with("a").networkUnavailable("a").service(service("s"), VIP).place();
    assertThat(site.owner(VIP)).isEqualTo("nobody");
    assertThat(site.explanation(VIP))
        .isEqualTo("nobody: a: its condition NetworkUnavailable is true");
  }

  @Test
  void addressWithoutOwner_getsAnOwner_withTheNextEpoch() {
    Site site = Site.with("a").service(service("s"), VIP).place();
    site.dies("a").place();
    assertThat(site.owner(VIP)).isEqualTo("nobody");
    assertThat(site.explanation(VIP)).isEqualTo("nobody: no speaker is alive");
    assertThat(site.assignment(VIP).epoch()).isEqualTo(1);
    site.speaker("a", link("eth0", 2, "192.168.1.9/24")).place();
    assertThat(site.owner(VIP)).isEqualTo("a");
    assertThat(site.assignment(VIP).epoch()).isEqualTo(2);
  }

  @Test
  void noConfiguration_plan_staysAsItIs() {
    Site site = Site.with("a", "b").services(4).place();
    PlacementInput input = site.input();
    var without =
        new io.herald.model.snapshot.ClusterSnapshot(
            site.services,
            site.endpoints,
            site.nodes,
            Map.of(),
            java.util.Optional.empty(),
            List.of(),
            PendingConfiguration.NONE);
    PlacementResult result =
        Placement.place(
            new PlacementInput(without, Map.of(), input.speakers(), site.plan, input.claims()),
            site.settings,
            site.plan.version().next());
    assertThat(result.plan()).isSameAs(site.plan);
  }

  @ParameterizedTest
  @CsvSource({"3, 2, b", "2, 3, c", "2, 2, c"})
  void competingClaims_theHigherEpochWins_andThenThePlannedOwner(
      long ofB, long ofC, String winner) {
    Site site = Site.with("a", "b", "c").service(service("s"), VIP).claim(VIP, "c", 1).place();
    site.claims.clear();

    assertThat(site.claim(VIP, "b", ofB).claim(VIP, "c", ofC).place().owner(VIP)).isEqualTo(winner);
  }

  @ParameterizedTest
  @CsvSource({
    "dead, which has no live speaker",
    "powered off, whose Node is not Ready",
    "no pod, which may not announce it any more",
    "terminating, whose pods are terminating",
    "less preferred, which the L2Advertisements prefer less"
  })
  void move_isExplainedByTheStateOfTheFormerOwner(String state, String reason) {
    Site site =
        Site.with("a", "b", "c")
            .dies("c")
            .service(service("s").local(), VIP)
            .claim(VIP, "a", 1)
            .place();
    site.claims.clear();
    switch (state) {
      case "dead" -> site.dies("a");
      case "powered off" ->
          site.dies("a").nodes.computeIfPresent("a", (name, node) -> node.withReadyUnknown(true));
      case "no pod" -> site.servingOn("s", "b");
      case "terminating" -> site.terminatingOn("s", "a");
      default -> site.label("b", "fast").advertise(Site.preferring("all", 10, "fast"));
    }

    assertThat(site.place().explanation(VIP)).isEqualTo("b took over from a, " + reason);
  }

  @Test
  void excludeLabelIgnored_drainedNode_losesItsAddresses_butNotWhileItRetires() {
    Site site = Site.with("a", "b").label("a", Node.EXCLUDE_LABEL).services(10);
    site.settings = new PlacementSettings(true, false, 6, "n1");
    Node labelled = site.place().nodes.get("a");

    site.nodes.put("a", labelled.withDrained(true).withLabel(Node.RETIRING_LABEL));
    assertThat(site.place().load()).containsEntry("a", 5L);
    site.nodes.put("a", labelled.withDrained(true));
    assertThat(site.place().load()).isEqualTo(Map.of("b", 10L));
  }

  @Test
  void twoCardsInOneSubnet_addressFollowsTheKernelsRoute_withoutChangingItsOwnerOrEpoch() {
    var wifi = Site.link("wlan0", 2, "192.168.1.8/24");
    var cable = Site.link("usb0", 3, "192.168.1.9/24");
    Site site =
        Site.with().node("a", Map.of(), wifi, cable).service(service("s"), VIP).place().node("b");
    long epoch = site.assignment(VIP).epoch();
    assertThat(site.links(VIP, "a")).as("no interface is reported as bypassed").isEqualTo("wlan0");

    site.speaker(
            "a", wifi.bypassedIn(Set.of(IpFamily.IPV4)), cable.bypassedIn(Set.of(IpFamily.IPV6)))
        .place();

    assertThat(site.links(VIP, "a")).isEqualTo("usb0");
    assertThat(site.owner(VIP)).isEqualTo("a");
    assertThat(site.assignment(VIP).epoch()).isEqualTo(epoch);
  }
}
