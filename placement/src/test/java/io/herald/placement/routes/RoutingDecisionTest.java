package io.herald.placement.routes;

import static io.herald.model.testing.Peers.peer;
import static io.herald.model.testing.ServiceBuilder.service;
import static io.herald.placement.routes.RoutedSite.Ad.ad;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.api.Event;
import io.herald.model.config.AddressPool;
import io.herald.model.config.BgpPeer;
import io.herald.model.config.NetworkState;
import io.herald.model.config.PoolNetwork;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import io.herald.model.routing.RouterReport;
import io.herald.model.snapshot.Cordon;
import io.herald.model.snapshot.FrozenRules;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.NodeFailure;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.testing.Pools;
import io.herald.placement.owners.PlacementSettings;
import io.herald.placement.owners.Unannounced;
import io.herald.placement.owners.Unannounced.Cause;
import io.herald.runtime.threads.CpuThrottle;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which node advertises which routes to which peers. */
class RoutingDecisionTest {

  private static final String VIP = "192.168.1.210";
  private static final String VIP6 = "fd01::210";
  private static final ServiceKey WEB = new ServiceKey("default", "web");

  /** Two nodes in separate racks, and the Service web. */
  private static RoutedSite racks() {
    return new RoutedSite()
        .node("a", Map.of("rack", "1"))
        .node("b", Map.of("rack", "2"))
        .service(service("web").labels(Map.of("tier", "gold")), VIP);
  }

  private static Cause cause(RoutedSite site) {
    Unannounced why = site.decide().unannounced().get(WEB);
    assertThat(why).as("why web is not announced").isNotNull();
    return why.cause();
  }

  private static List<String> warnings(RoutedSite site) {
    return site.decide().warnings().stream().map(Event::reason).toList();
  }

  @Test
  void everyNode_announces_eachFamilyToTheNeighborsOfThatFamily() {
    RoutedSite site = RoutedSite.with("a", "b").advertise(ad("all"));
    site.service(service("web"), VIP, VIP6);
    for (String node : List.of("a", "b")) {
      assertThat(site.routes(node)).containsExactly(VIP + "/32 tor", VIP6 + "/128 tor6");
    }
  }

  @Test
  void dualStackSession_carriesBothFamilies() {
    RoutedSite site = RoutedSite.with("a").advertise(ad("all")).peers(dualStack("10.0.0.1"));
    site.service(service("web"), VIP, VIP6);
    assertThat(site.routes("a")).containsExactly(VIP + "/32 both", VIP6 + "/128 both");
  }

  private static BgpPeer dualStack(String address) {
    BgpPeer peer = peer("both", address);
    return new BgpPeer(
        peer.name(),
        peer.myAsn(),
        peer.remoteAs(),
        peer.localAsn(),
        peer.neighbor(),
        peer.sourceAddress(),
        peer.port(),
        peer.holdTime(),
        peer.keepaliveTime(),
        peer.connectTime(),
        peer.routerId(),
        peer.nodeSelectors(),
        peer.authentication(),
        peer.bfdProfile(),
        peer.gracefulRestart(),
        peer.ebgpMultiHop(),
        peer.vrf(),
        true);
  }

  @Test
  void noAdvertisement_orNoneForTheService_reportsNothingAboutIt() {
    RoutedSite site = racks();
    assertThat(site.decide().addresses()).isEmpty();
    for (RoutedSite.Ad other : List.of(ad("x").pools("other"), ad("x").services("tier", "tin"))) {
      site.advertise(other);
      assertThat(site.decide().addresses()).isEmpty();
      assertThat(site.decide().unannounced()).as("layer 2 may announce it").isEmpty();
    }
  }

  @Test
  void selectors_ofNodesPoolsServicesAndPeers_restrictTheRoutes() {
    RoutedSite site = racks();
    site.peers(peer("one", "10.0.0.1"), peer("two", "10.0.0.2", Pools.selector("rack", "2")));
    site.advertise(ad("x").pools("p").services("tier", "gold").nodes("rack", "2"));
    assertThat(site.routes("a")).isEmpty();
    assertThat(site.routes("b")).containsExactly(VIP + "/32 one,two");
    site.advertise(ad("x").peers("two"));
    assertThat(site.routes("a")).as("two is no neighbor of a").isEmpty();
    assertThat(site.routes("b")).containsExactly(VIP + "/32 two");
  }

  @Test
  void aggregation_neighboringAddresses_areOneRoute() {
    RoutedSite site = RoutedSite.with("a").advertise(ad("x").length(24, 64).localPref(7));
    site.service(service("web"), VIP, VIP6).service(service("api"), "192.168.1.99");
    assertThat(site.routes("a")).containsExactly("192.168.1.0/24 tor 7", "fd01::/64 tor6 7");
  }

  @Test
  void severalAdvertisements_ofOnePrefix_haveTheCommunitiesOfAll() {
    RoutedSite site = racks();
    site.advertise(
        ad("x").communities("65000:1"),
        ad("y").communities("large:65000:1:2"),
        ad("z").length(24, 64).localPref(9));
    assertThat(site.routes("a"))
        .containsExactly("192.168.1.0/24 tor 9", VIP + "/32 tor 65000:1 large:65000:1:2");
  }

  @Test
  void localPref_differentForDifferentPeers_isARouteForEach() {
    RoutedSite site = racks().peers(peer("one", "10.0.0.1"), peer("two", "10.0.0.2"));
    site.advertise(ad("x").peers("one").localPref(100), ad("y").peers("two").localPref(200));
    assertThat(site.routes("a")).containsExactly(VIP + "/32 one 100", VIP + "/32 two 200");
  }

  @Test
  void localPref_contradicting_isNotAnnouncedThere_andNamedOnTheService() {
    RoutedSite site = racks();
    site.advertise(
        ad("x").localPref(100), ad("y").localPref(200).services("tier", "gold").nodes("rack", "1"));
    assertThat(site.routes("a")).isEmpty();
    assertThat(site.routes("b")).containsExactly(VIP + "/32 tor 100");
    assertThat(site.decide().warnings())
        .singleElement()
        .satisfies(
            event -> {
              assertThat(event.reason()).isEqualTo("conflictingAdvertisements");
              assertThat(event.regarding().name()).isEqualTo("web");
              assertThat(event.message()).contains("x has localPref 100", "y has 200");
            });
    site.advertise(ad("x").localPref(100), ad("y").localPref(200).services("tier", "gold"));
    assertThat(cause(site)).isEqualTo(Cause.CONFLICTING_ADVERTISEMENTS);
  }

  @Test
  void mainAddressOfANode_isAnnouncedByThatNodeAlone() {
    RoutedSite site = racks().advertise(ad("x"));
    site.node(
        new Node("b", Map.of(), false, false, Set.copyOf(site.held.values().iterator().next())));
    assertThat(site.routes("a")).isEmpty();
    assertThat(site.routes("b")).hasSize(1);
  }

  @Test
  void networkUnavailable_thatNodeDoesNotAnnounce() {
    RoutedSite site = racks().advertise(ad("x"));
    site.node(new Node("a", Map.of(), true, false, Set.of()));
    assertThat(site.routes("a")).isEmpty();
    assertThat(site.routes("b")).hasSize(1);
    site.node(new Node("b", Map.of(), true, false, Set.of()));
    assertThat(cause(site)).isEqualTo(Cause.NO_ELIGIBLE_NODE);
  }

  @Test
  void excludeLabel_nodeAnnouncesOnlyWhenAllHaveIt_withAWarning_unlessConfiguredOtherwise() {
    RoutedSite site = racks().advertise(ad("x"));
    site.node("a", Map.of(Node.EXCLUDE_LABEL, ""));
    assertThat(site.routes("a")).isEmpty();
    assertThat(site.routes("b")).hasSize(1);
    assertThat(warnings(site)).isEmpty();

    site.node("b", Map.of(Node.EXCLUDE_LABEL, ""));
    assertThat(site.routes("a")).hasSize(1);
    assertThat(warnings(site)).containsExactly("excludedNodesOnly");

    site.settings = new PlacementSettings(false, true, 6, "a");
    assertThat(cause(site)).isEqualTo(Cause.NO_ELIGIBLE_NODE);
    site.settings = new PlacementSettings(true, false, 6, "a");
    assertThat(site.routes("a")).hasSize(1);
    assertThat(warnings(site)).isEmpty();
  }

  /** Routers would rehash all connections if the route were withdrawn. */
  @Test
  void cordonedNode_keepsItsRoutes() {
    var cordoned =
        new Node("a", Map.of(), false, false, Set.of())
            .withCordon(new Cordon(Set.of(), Set.of("a")));

    assertThat(racks().advertise(ad("x")).node(cordoned).routes("a")).hasSize(1);
  }

  @Test
  void nodeThatIsShutDown_announcesOnlyWhenNoOtherNodeDoes() {
    RoutedSite site =
        racks().advertise(ad("x")).node(new Node("a", Map.of(), false, true, Set.of()));
    assertThat(site.routes("a")).isEmpty();
    site.node(new Node("b", Map.of(), false, true, Set.of()));
    assertThat(site.routes("a")).hasSize(1);
  }

  @Test
  void localPolicy_onlyNodesWithAServingEndpoint_clusterPolicy_allWhileAnyServes() {
    RoutedSite site = racks().advertise(ad("x")).servingOn("web", "b");
    assertThat(site.routes("a")).hasSize(1);
    site.service(service("web").local(), VIP);
    assertThat(site.routes("a")).isEmpty();
    assertThat(site.routes("b")).hasSize(1);
    site.servingOn("web");
    assertThat(site.routes("b")).isEmpty();
    assertThat(cause(site)).isEqualTo(Cause.NO_ENDPOINTS);
  }

  @Test
  void localPolicy_nodeWhosePodsEnd_announcesOnlyWhenNoOtherCan() {
    RoutedSite site = racks().advertise(ad("x")).service(service("web").local(), VIP);
    site.endingOn("web", Set.of("a", "b"), Set.of("b"));
    assertThat(site.routes("a")).isEmpty();
    assertThat(site.routes("b")).hasSize(1);
    site.endingOn("web", Set.of("a", "b"), Set.of());
    assertThat(site.routes("a")).hasSize(1);
    assertThat(site.routes("b")).hasSize(1);
    site.endingOn("web", Set.of("a", "b"), Set.of("b"));
    site.node(new Node("b", Map.of(), true, false, Set.of()));
    assertThat(site.routes("a")).as("b has no network").hasSize(1);
    site.service(service("web"), VIP);
    site.node(new Node("b", Map.of(), false, false, Set.of()));
    assertThat(site.routes("a")).as("another node's pods serve it").hasSize(1);
  }

  @Test
  void noPeer_orNoneOfTheFamily_isReported() {
    RoutedSite site = racks().advertise(ad("x")).peers();
    assertThat(cause(site)).isEqualTo(Cause.NO_PEER);
    site.peers(peer("tor6", "fd00::1"));
    assertThat(cause(site)).isEqualTo(Cause.NO_PEER);
    assertThat(site.decide().unannounced().get(WEB).message())
        .isEqualTo("a, b: it has no BGPPeer for the address's family");
  }

  @Test
  void noNodeWithARouter_isReported_andRoutesAreStillPlanned() {
    RoutedSite site = racks().advertise(ad("x"));
    site.routers = Optional.of(Set.of("b"));
    assertThat(site.decide().services()).containsExactly(WEB);
    site.routers = Optional.of(Set.of());
    assertThat(cause(site)).isEqualTo(Cause.NO_ROUTER);
    assertThat(site.decide().unannounced().get(WEB).message()).contains("speaker; check a, b");
    assertThat(site.decide().services()).isEmpty();
    assertThat(site.routes("a")).hasSize(1);
  }

  @Test
  void sharedAddress_isAnnouncedWhereAnyOfItsServicesIs() {
    RoutedSite site = RoutedSite.with("a", "b").advertise(ad("x"));
    site.service(service("web").local(), VIP).service(service("dns").local(), VIP);
    site.servingOn("web", "a").servingOn("dns", "b");
    assertThat(site.routes("a")).containsExactly(VIP + "/32 tor");
    assertThat(site.routes("b")).containsExactly(VIP + "/32 tor");
  }

  @Test
  void tenThousandServices_takeLessThanASecond() {
    RoutedSite site = RoutedSite.with("a", "b", "c").advertise(ad("x"), ad("y").length(24, 64));
    site.pools = List.of(Pools.pool("p", "10.0.0.0/16"));
    for (int i = 0; i < 10_000; i++) {
      site.service(service("s" + i), "10.0.%d.%d".formatted(i / 250, i % 250));
    }
    Map<ServiceKey, Unannounced> none = new TreeMap<>();
    site.decide();
    long begun = CpuThrottle.cpuTime();
    assertThat(site.decide().unannounced()).isEqualTo(none);
    assertThat((CpuThrottle.cpuTime() - begun) / 1_000_000).isLessThan(1000);
    assertThat(site.routes("a")).hasSize(10_040);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # what                    | fails | unknown | routers | announcing | served
          one fails                 | a     | -       | abc     | bc         | true
          all fail                  | abc   | -       | abc     | abc        | false
          the only router fails     | a     | -       | a       | abc        | false
          one is not Ready          | -     | a       | abc     | abc        | true
          not Ready, but it passes  | bc    | a       | abc     | a          | true
          """)
  void unhealthyNode_announcesOnlyAsALastResort(
      String what,
      String fails,
      String unknown,
      String routers,
      String announcing,
      boolean served) {
    RoutedSite site = racks().advertise(ad("x"));
    site.routers = Optional.of(Set.of(routers.split("")));
    for (String name : List.of("a", "b", "c")) {
      Optional<NodeFailure> failure =
          Optional.of(NodeFailure.of(NodeFailure.Check.FORWARDING))
              .filter(unused -> fails.contains(name));
      site.node(
          new Node(name, Map.of(), false, false, Set.of())
              .withReadyUnknown(unknown.contains(name))
              .observed(failure, List.of(), Optional.empty()));
    }

    RoutingResult result = site.decide();

    assertThat(result.addresses().get(0).offers().get(0).nodes())
        .containsExactly(announcing.split(""));
    assertThat(result.unannounced().values())
        .map(Unannounced::cause)
        .isEqualTo(served ? List.of() : List.of(Cause.NODE_CHECK_FAILED));
  }

  @ParameterizedTest
  @CsvSource({"a, true, abc", "a, false, bc", "abc, false, abc"})
  void nodeWithoutKubeProxy_keepsItsRoutes_andGetsNewOnesOnlyAsALastResort(
      String down, boolean older, String announcing) {
    RoutedSite site = racks().node("c", Map.of()).advertise(ad("x"));
    Set<IpAddress> rules = older ? Set.of(site.decide().addresses().get(0).address()) : Set.of();
    for (String name : down.split("")) {
      site.node(
          new Node(name, Map.of(), false, false, Set.of())
              .observed(
                  Optional.empty(), List.of(), Optional.of(new FrozenRules(Set.of(), rules))));
    }

    assertThat(site.decide().addresses().get(0).offers().get(0).nodes())
        .containsExactly(announcing.split(""));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # what                               | excluded | leaving | ready pods | routers | advertising
          only a node without speaker is plain | ab       | -       | abc        | ab      | ab
          only that node stays                 | -        | ab      | abc        | ab      | ab
          only that node has a ready pod       | -        | -       | c          | ab      | ab
          excluded comes before leaving        | a        | bc      | abc        | abc     | a
          """)
  void lastResort_isChosenAsOnLayer2(
      String what,
      String excluded,
      String leaving,
      String ready,
      String routers,
      String advertising) {
    RoutedSite site = RoutedSite.with().advertise(ad("x"));
    for (String name : List.of("a", "b", "c")) {
      site.node(
          new Node(
              name,
              excluded.contains(name) ? Map.of(Node.EXCLUDE_LABEL, "") : Map.of(),
              false,
              leaving.contains(name),
              Set.of()));
    }
    site.service(service("web").local(), "192.168.1.10")
        .endingOn("web", Set.of("a", "b", "c"), Set.of(ready.split("")));
    site.routers = Optional.of(Set.of(routers.split("")));

    assertThat(routers.split(""))
        .filteredOn(node -> !site.routes(node).isEmpty())
        .containsExactly(advertising.split(""));
    assertThat(site.decide().unannounced()).isEmpty();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # what                          | up | pods | carried
          one session is up               | b  | ab   | true
          only the other family's are up  | -  | ab   | false
          it is up where there is no pod  | b  | a    | false
          """)
  void service_isAnnounced_onlyIfASessionCarriesIt(
      String what, String up, String pods, boolean carried) {
    RoutedSite site =
        RoutedSite.with("a", "b")
            .advertise(ad("x"))
            .service(service("web").local(), "192.168.1.10")
            .servingOn("web", pods.split(""));
    Map<String, RouterReport> reports = new TreeMap<>();
    for (String node : List.of("a", "b")) {
      var ipv4 =
          new RouterReport.SessionState("tor", "10.0.0.1", "", up.equals(node), "Bad Peer AS");
      var ipv6 = new RouterReport.SessionState("tor6", "fd00::1", "", true, "");
      reports.put(node, new RouterReport(node, "", List.of(), List.of(ipv4, ipv6)));
    }

    RoutingResult result =
        RoutingDecision.decide(site.snapshot(), site.held, Routers.of(reports), site.settings);

    assertThat(result.addresses()).as("the routes wait for the session").hasSize(1);
    assertThat(result.unannounced().values())
        .hasSize(carried ? 0 : 1)
        .allMatch(
            why ->
                why.cause() == Cause.NO_SESSION
                    && why.message().endsWith("node a with BGPPeer tor is down: Bad Peer AS"));
  }

  @ParameterizedTest
  @CsvSource({"64, fd01::1005/128", "116, fd01::1000/116"})
  void poolThatFollowsTheNetwork_advertisesNoAddressOfOtherHosts(int length, String ipv6) {
    RoutedSite site =
        RoutedSite.with("a")
            .advertise(ad("x").length(25, length))
            .service(service("web"), "192.168.1.140", "fd01::1005");
    var prefix =
        new PoolNetwork.Prefix(
            List.of(IpRange.parse("::1000-::1fff")), PoolNetwork.Prefix.GLOBAL, "");
    AddressPool pool = Pools.pool("p", "192.168.1.140/32", "fd01::1000/116");
    site.pools =
        List.of(
            pool.with(
                pool.ranges(),
                new PoolNetwork(
                    Optional.of(PoolNetwork.Dhcp.DEFAULT),
                    Optional.of(prefix),
                    NetworkState.NONE)));

    assertThat(site.routes("a")).containsExactly("192.168.1.140/32 tor", ipv6 + " tor6");
  }
}
