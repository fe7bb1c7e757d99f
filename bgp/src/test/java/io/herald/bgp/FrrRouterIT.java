package io.herald.bgp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.model.config.BfdProfile;
import io.herald.model.config.BgpCommunity;
import io.herald.model.config.BgpPeer;
import io.herald.model.config.BgpPeer.Authentication.Password;
import io.herald.model.config.BgpPeer.RemoteAs;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.routing.NodeRouting;
import io.herald.model.routing.Route;
import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.Prerequisites;
import io.herald.model.testing.TimeBounds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node with FRR and a router with BIRD, which has one neighbor of every kind for it. */
@NeedsRoot
class FrrRouterIT {

  /** BIRD allows one session per address, so the node has a separate address for most sessions. */
  private static final String BIRD_PROTOCOLS =
      """
      template bgp node {
        ipv4 { import all; export none; };
        connect delay time 1; connect retry time 1;
        error wait time 1, 2; error forget time 3;
      }
      template bgp node6 from node { ipv4 { import none; export none; }; ipv6 { import all; export none; }; }
      protocol bfd { interface "*" { interval 100 ms; multiplier 5; }; }
      protocol radv { interface "e1" { max ra interval 4; }; }
      protocol bgp p_external from node { local 10.7.0.2 as 65001; neighbor 10.7.0.1 as 64512; }
      protocol bgp p_internal from node { local 10.7.0.3 as 64512; neighbor 10.7.0.13 as 64512; password "a!b#c$d"; }
      protocol bgp p_liar from node { local 10.7.0.4 as 65001; neighbor 10.7.0.14 as 64512; password "right"; }
      protocol bgp p_stranger from node { passive; local 10.7.0.5 as 65005; neighbor 10.7.0.15 as 64512; }
      protocol bgp p_watched from node { local 10.7.0.6 as 65001; neighbor 10.7.0.16 as 64512; bfd on; ipv4 { import all; export where source = RTS_STATIC; }; }
      protocol bgp p_far from node { passive; multihop; local 10.99.0.1 as 65099; neighbor 10.7.0.17 as 64512; }
      protocol bgp p_far6 from node6 { passive; multihop; local fd99::1 as 65099; neighbor fd07::17 as 64512; }
      protocol bgp p_six from node6 { local fd07::2 as 65001; neighbor fd07::1 as 64512; }
      protocol bgp p_dual from node { local fd07::3 as 65001; neighbor fd07::13 as 64512; ipv6 { import all; export none; }; }
      protocol bgp p_wire from node {
        local as 65001; neighbor range fe80::/10 external; interface "e1"; dynamic name "p_wire";
        ipv4 { import all; export none; extended next hop; }; ipv6 { import all; export none; };
      }
      """;

  private static final int FLOOD = 100_000;

  private static final Set<String> REACHABLE =
      Set.of("external", "internal", "watched", "six", "dual", "wire", "far", "far6");

  private static final List<BgpPeer> PEERS =
      List.of(
          Peers.at("external", "10.7.0.2").peer(),
          Peers.at("internal", "10.7.0.3")
              .with(peer -> peer.sourceAddress = own("10.7.0.13"))
              .with(peer -> peer.remoteAs = RemoteAs.Dynamic.INTERNAL)
              .with(peer -> peer.authentication = Optional.of(new Password("a!b#c$d")))
              .with(peer -> peer.gracefulRestart = true)
              .peer(),
          Peers.at("liar", "10.7.0.4")
              .with(peer -> peer.sourceAddress = own("10.7.0.14"))
              .with(peer -> peer.authentication = Optional.of(new Password("wrong")))
              .peer(),
          Peers.at("stranger", "10.7.0.5")
              .with(peer -> peer.sourceAddress = own("10.7.0.15"))
              .peer(),
          Peers.at("watched", "10.7.0.6")
              .with(peer -> peer.sourceAddress = own("10.7.0.16"))
              .with(peer -> peer.bfdProfile = Optional.of("fast"))
              .peer(),
          Peers.at("far", "10.99.0.1")
              .with(peer -> peer.remoteAs = new RemoteAs.Fixed(65099))
              .with(peer -> peer.ebgpMultiHop = true)
              .with(peer -> peer.sourceAddress = own("10.7.0.17"))
              .peer(),
          Peers.at("far6", "fd99::1")
              .with(peer -> peer.remoteAs = new RemoteAs.Fixed(65099))
              .with(peer -> peer.ebgpMultiHop = true)
              .with(peer -> peer.sourceAddress = own("fd07::17"))
              .peer(),
          Peers.at("six", "fd07::2").peer(),
          Peers.at("dual", "fd07::3")
              .with(peer -> peer.sourceAddress = own("fd07::13"))
              .with(peer -> peer.dualStack = true)
              .peer(),
          Peers.through("wire", "e1")
              .with(peer -> peer.remoteAs = RemoteAs.Dynamic.EXTERNAL)
              .peer());

  private static final List<BfdProfile> PROFILES =
      List.of(
          new BfdProfile(
              "fast",
              Optional.of(100),
              Optional.of(100),
              Optional.of(5),
              Optional.empty(),
              false,
              false,
              Optional.empty()));

  @TempDir static Path folder;
  private static Namespace node;
  private static Namespace lan;
  private static RealFrr frr;
  private static Bird bird;
  private static final Recorder recorder = new Recorder();
  private static Router router;

  @BeforeAll
  static void start() {
    Prerequisites.require(RealFrr.isInstalled(), "install Debian's frr");
    Prerequisites.require(Bird.isInstalled(), "install Debian's bird2");
    node = new Namespace("node");
    lan = new Namespace("lan");
    for (String link : List.of("e0", "e1")) {
      node.ip("link add " + link + " type veth peer name " + link + " netns " + lan.name);
      node.ip("link set " + link + " up");
      lan.ip("link set " + link + " up");
    }
    node.ip("addr add 10.7.0.1/24 dev e0");
    node.ip("addr add fd07::1/64 dev e0 nodad");
    node.ip("addr add fd07::13/64 dev e0 nodad");
    for (int host = 2; host <= 6; host++) {
      lan.ip("addr add 10.7.0." + host + "/24 dev e0");
      node.ip("addr add 10.7.0.1" + host + "/24 dev e0");
    }
    lan.ip("addr add fd07::2/64 dev e0 nodad");
    lan.ip("addr add fd07::3/64 dev e0 nodad");
    lan.ip("addr add 10.99.0.1/32 dev lo");
    node.ip("addr add 10.7.0.17/24 dev e0");
    node.ip("addr add fd07::17/64 dev e0 nodad");
    lan.ip("addr add fd99::1/128 dev lo");
    // Only a default route leads there, as it would to a router in another rack.
    node.ip("route add default via 10.7.0.2");
    node.ip("-6 route add default via fd07::2");
    bird = new Bird(lan, folder.resolve("bird"), BIRD_PROTOCOLS + flood());
    frr = new RealFrr(node, folder.resolve("frr"));
    router = FrrRouter.start(FrrSettings.of(frr.sockets, "node", true), recorder);
    router.apply(routing(List.of()));
    awaitSessions();
  }

  @AfterAll
  static void stop() {
    for (AutoCloseable part : new AutoCloseable[] {router, node, lan}) {
      try {
        if (part != null) {
          part.close();
        }
      } catch (Exception e) {
        throw new IllegalStateException(e);
      }
    }
  }

  /**
   * Withdraws the previous test's routes first, because a later withdrawal would look like a fault.
   */
  @BeforeEach
  void clean() {
    router.apply(routing(List.of()));
    awaitSessions();
    await().until(() -> !bird.ask("show route where source = RTS_BGP").contains("/"));
  }

  /** Routes that the router advertises to the peer {@code watched}. */
  private static String flood() {
    return IntStream.range(0, FLOOD)
        .mapToObj(i -> "route 20.%d.%d.%d/32 blackhole;".formatted(i >> 16, i >> 8 & 255, i & 255))
        .collect(Collectors.joining("\n", "protocol static { ipv4;\n", "\n}\n"));
  }

  private static void awaitSessions() {
    await()
        .untilAsserted(
            () ->
                assertThat(
                        recorder.sessionsByPeer().values().stream()
                            .filter(Session::established)
                            .map(Session::peer)
                            .collect(Collectors.toSet()))
                    .as(
                        () ->
                            recorder.sessionsByPeer()
                                + "\n"
                                + recorder.problem()
                                + "\n"
                                + frr.configuration())
                    .isEqualTo(REACHABLE));
  }

  private static NodeRouting routing(List<Route> routes) {
    return new NodeRouting(PEERS, PROFILES, routes, "");
  }

  private static Optional<IpAddress> own(String address) {
    return Optional.of(IpAddress.parse(address));
  }

  private static Route route(String prefix, long localPref, String communities, Set<String> peers) {
    return new Route(
        Cidr.parse(prefix),
        localPref,
        communities.isEmpty()
            ? Set.of()
            : Set.of(communities.split(" ")).stream()
                .map(text -> BgpCommunity.tryParse(text).orElseThrow())
                .collect(Collectors.toSet()),
        peers,
        0);
  }

  private static void awaitRoute(String prefix, String protocol, boolean there) {
    await()
        .pollInterval(Duration.ofMillis(10))
        .until(() -> !bird.route(prefix, protocol).isEmpty() == there);
  }

  @Test
  @Tag("gate")
  void sessions_ofEveryKind_areSeenWithTheirReasons() {
    assertThat(recorder.problem()).isEmpty();
    await().until(() -> recorder.sessionsByPeer().get("watched").bfd().equals(Optional.of(true)));
    assertThat(recorder.sessionsByPeer().get("external").bfd()).isEmpty();
    await()
        .untilAsserted(
            () ->
                assertThat(recorder.sessionsByPeer().get("stranger").lastReset())
                    .as(() -> frr.ask("bgpd", "show bgp neighbors 10.7.0.5 json"))
                    .contains("OPEN Message Error/Bad Peer AS"));
    assertThat(recorder.sessionsByPeer().get("liar").established()).isFalse();
  }

  /**
   * FRR discovers the neighbor on an interface through router advertisements, which every host on
   * the link receives.
   */
  @Test
  void hostsOnAnUnnumberedNeighborsLink_getNoDefaultRouteThroughTheNode() {
    await()
        .during(Duration.ofSeconds(12))
        .failFast(() -> !lan.ip("-6 route show default dev e1").isEmpty())
        .untilAsserted(() -> assertThat(lan.ip("-6 route show default dev e1")).isEmpty());
  }

  @Test
  void neighbors_thatSendGarbageOrAreAbsent_doNotAffectTheOthers() {
    lan.ip("addr add 10.7.0.7/24 dev e0");
    Path script = Path.of("src/test/resources/garbage.pl").toAbsolutePath();
    lan.start(folder.resolve("garbage.log"), "perl " + script + " 10.7.0.7");
    int said = recorder.sessions.size();
    List<BgpPeer> peers = new ArrayList<>(PEERS);
    peers.add(
        Peers.at("garbage", "10.7.0.7")
            .with(peer -> peer.port = 1179)
            .with(peer -> peer.connectTime = Optional.of(Duration.ofSeconds(1)))
            .peer());
    peers.add(Peers.at("absent", "10.7.0.250").peer());
    router.apply(
        new NodeRouting(
            peers, PROFILES, List.of(route("192.0.2.70/32", 0, "", Set.of("external"))), ""));

    awaitRoute("192.0.2.70/32", "external", true);
    await()
        .untilAsserted(
            () ->
                assertThat(recorder.sessionsByPeer())
                    .extractingByKey("garbage")
                    .extracting(Session::lastReset)
                    .asString()
                    .contains("UPDATE Message Error"));
    assertThat(recorder.sessionsByPeer().get("absent").established()).isFalse();
    assertThat(recorder.sessions.subList(said, recorder.sessions.size()))
        .allSatisfy(
            sessions ->
                assertThat(sessions)
                    .filteredOn(session -> REACHABLE.contains(session.peer()))
                    .allMatch(Session::established));
  }

  @Test
  @Tag("gate")
  void routes_reachThePeersTheyAreFor_withTheirAttributes() {
    router.apply(
        routing(
            List.of(
                route("192.0.2.1/32", 250, "65000:7 large:65000:1:2", Set.of("internal", "dual")),
                route("192.0.2.1/32", 0, "65000:9", Set.of("external")),
                route("192.0.2.128/25", 0, "", REACHABLE),
                route("2001:db8::1/128", 0, "", REACHABLE))));

    awaitRoute("2001:db8::1/128", "dual", true);
    awaitRoute("2001:db8::1/128", "six", true);
    awaitRoute("2001:db8::1/128", "wire1", true);
    awaitRoute("192.0.2.128/25", "wire1", true);
    awaitRoute("192.0.2.128/25", "watched", true);
    assertThat(bird.route("192.0.2.1/32", "internal"))
        .contains("BGP.local_pref: 250", "(65000,7)", "(65000, 1, 2)");
    assertThat(bird.route("192.0.2.1/32", "dual"))
        .contains("BGP.local_pref: 100", "(65000,7)", "(65000, 1, 2)");
    assertThat(bird.route("192.0.2.1/32", "external"))
        .contains("(65000,9)")
        .doesNotContain("(65000,7)");
    assertThat(bird.route("192.0.2.1/32", "watched")).isEmpty();
    assertThat(bird.route("2001:db8::1/128", "external")).isEmpty();
    await().until(() -> recorder.sessionsByPeer().get("dual").announcedPrefixes() == 3);
  }

  @Test
  void asPathPrepend_repeatsTheAsNumberThatAnExternalRouterSees() {
    // The router expects the AS number 64512, so this peer has it as its localASN.
    var renumbered =
        List.of(
            Peers.at("external", "10.7.0.2")
                .with(peer -> peer.myAsn = 64600)
                .with(peer -> peer.localAsn = Optional.of(64512L))
                .peer());
    var route =
        new Route(Cidr.parse("192.0.2.7/32"), 0, Set.of(), Set.of("external", "internal"), 2);

    router.apply(routing(List.of(route)));
    awaitRoute("192.0.2.7/32", "external", true);
    awaitRoute("192.0.2.7/32", "internal", true);
    assertThat(bird.route("192.0.2.7/32", "external"))
        .containsPattern("(?m)as_path: 64512 64512 64512$");
    assertThat(bird.route("192.0.2.7/32", "internal")).containsPattern("(?m)as_path: *$");

    var longer = new Route(route.prefix(), 0, Set.of(), Set.of("external"), 3);
    router.apply(new NodeRouting(renumbered, List.of(), List.of(longer), ""));
    await()
        .untilAsserted(
            () ->
                assertThat(bird.route("192.0.2.7/32", "external"))
                    .containsPattern("(?m)as_path: 64512 64512 64512 64512$"));
    assertThat(recorder.problem()).isEmpty();
  }

  @Test
  @Tag("timed")
  void changes_arriveQuickly_andResetNoSession() {
    String before = begun();
    int said = recorder.sessions.size();
    for (int i = 0; i < 200; i++) {
      String communities = i % 4 < 2 ? "65000:1" : "65000:2 large:65000:3:" + i % 3;
      router.apply(
          routing(
              List.of(
                  route("192.0.2.7/32", i % 5, communities, REACHABLE),
                  route("192.0.2." + (10 + i % 7) + "/32", 0, "", Set.of("external")))));
      if (i % 20 == 0) {
        awaitRoute("192.0.2." + (10 + i % 7) + "/32", "external", true);
      }
    }
    awaitRoute("192.0.2." + (10 + 199 % 7) + "/32", "external", true);
    long begin = System.nanoTime();
    router.apply(routing(List.of(route("192.0.2.99/32", 0, "", REACHABLE))));
    awaitRoute("192.0.2.99/32", "external", true);
    awaitRoute("192.0.2.7/32", "external", false);
    Duration taken = Duration.ofNanos(System.nanoTime() - begin);

    System.out.println("one route comes and another goes in " + taken.toMillis() + " ms");
    TimeBounds.check(() -> assertThat(taken).isLessThan(Duration.ofSeconds(1)));
    assertThat(begun()).isEqualTo(before);
    assertThat(recorder.sessions.subList(said, recorder.sessions.size()))
        .allSatisfy(
            sessions ->
                assertThat(sessions).filteredOn(Session::established).hasSameSizeAs(REACHABLE));
  }

  /** Returns how often each neighbor's session has been established. */
  private static String begun() {
    return frr.ask("bgpd", "show bgp neighbors json")
        .lines()
        .filter(line -> line.contains("\"connectionsEstablished\""))
        .collect(Collectors.joining("\n"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1000, 10_000})
  @Tag("timed")
  void manyRoutes_areAdvertisedAtOnce(int count) {
    List<Route> routes =
        IntStream.range(0, count)
            .mapToObj(i -> route("10.80." + i / 250 + "." + i % 250 + "/32", 0, "", REACHABLE))
            .toList();
    String last = routes.get(count - 1).prefix().toString();
    Duration all = changeAndAwait(routes, last, true);
    List<Route> more = new ArrayList<>(routes);
    more.add(route("10.81.0.1/32", 0, "", REACHABLE));
    Duration one = changeAndAwait(more, "10.81.0.1/32", true);
    Duration gone = changeAndAwait(List.of(), "10.81.0.1/32", false);
    System.out.printf(
        "%d routes in %d ms, one more in %d ms, all gone in %d ms%n",
        count, all.toMillis(), one.toMillis(), gone.toMillis());
    TimeBounds.check(() -> assertThat(all).isLessThan(Duration.ofSeconds(count / 100)));
  }

  private static Duration changeAndAwait(List<Route> routes, String prefix, boolean there) {
    long begin = System.nanoTime();
    router.apply(routing(routes));
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(20))
        .until(() -> !bird.route(prefix, "external").isEmpty() == there);
    return Duration.ofNanos(System.nanoTime() - begin);
  }

  @Test
  void newSpeaker_takesOver_withoutResettingASession() throws Exception {
    router.apply(routing(List.of(route("192.0.2.20/32", 50, "65000:70 65535:65281", REACHABLE))));
    awaitRoute("192.0.2.20/32", "external", true);
    router.close();
    String before = begun();
    assertThat(bird.route("192.0.2.20/32", "external")).isNotEmpty();

    router = FrrRouter.start(FrrSettings.of(frr.sockets, "node", true), recorder);
    router.apply(routing(List.of(route("192.0.2.21/32", 0, "", REACHABLE))));
    awaitRoute("192.0.2.21/32", "external", true);
    awaitRoute("192.0.2.20/32", "external", false);
    assertThat(begun()).isEqualTo(before);
  }

  @ParameterizedTest(name = "asked to stop: {0}")
  @ValueSource(booleans = {false, true})
  void bgpd_restarts_getsItsConfiguration(boolean asked) {
    router.apply(routing(List.of(route("192.0.2.30/32", 0, "", REACHABLE))));
    awaitRoute("192.0.2.30/32", "external", true);
    awaitRoute("192.0.2.30/32", "internal", true);
    String before = frr.configuration();
    long begin = System.nanoTime();
    if (asked) {
      frr.stop("bgpd");
    } else {
      frr.crash("bgpd");
    }
    frr.start("bgpd");
    awaitRoute("192.0.2.30/32", "external", false);
    await()
        .pollInterval(Duration.ofMillis(50))
        .until(
            () -> {
              assertThat(bird.route("192.0.2.30/32", "internal"))
                  .as("kept by the neighbor with graceful restart")
                  .isNotEmpty();
              return !bird.route("192.0.2.30/32", "external").isEmpty();
            });
    System.out.println(
        "bgpd restarted, route back in " + (System.nanoTime() - begin) / 1_000_000 + " ms");
    // The first neighbor can have its route before the last one is enabled.
    await().untilAsserted(() -> assertConfiguration(before));
    awaitSessions();
    assertThat(bird.route("192.0.2.30/32", "internal")).isNotEmpty();
  }

  @Test
  void prefixesOfTheRouter_areReceivedAndNotKept() {
    await().until(() -> bird.ask("show protocols all p_watched").contains(FLOOD + " exported"));
    router.apply(routing(List.of(route("192.0.2.50/32", 0, "", REACHABLE))));
    awaitRoute("192.0.2.50/32", "watched", true);
    assertThat(node.ip("route show").lines()).hasSizeLessThan(20);
    assertThat(frr.ask("bgpd", "show bgp ipv4 unicast summary json"))
        .contains("\"ribCount\":1,", "\"pfxRcd\":0,");
    assertThat(frr.ask("bgpd", "show bgp vrf all neighbors json").length()).isLessThan(100_000);
  }

  @Test
  void bfdd_restarts_getsItsProfiles() {
    frr.crash("bfdd");
    router.apply(routing(List.of(route("192.0.2.60/32", 0, "", REACHABLE))));
    awaitRoute("192.0.2.60/32", "external", true);
    await().until(() -> recorder.problem().contains("bfdd"));
    frr.start("bfdd");
    await().until(() -> frr.ask("bfdd", "show running-config").contains("profile herald-fast"));
    await().until(() -> recorder.problem().isEmpty());
  }

  /** FRR shows route maps in the order in which they were created. */
  private static void assertConfiguration(String expected) {
    assertThat(frr.configuration().lines())
        .containsExactlyInAnyOrderElementsOf(expected.lines().toList());
  }

  /**
   * Returns the commands that leave {@code router bgp} and remove a route map entry by entry, as a
   * reload of FRR does.
   */
  private static List<String> removalOfEntries(String configuration, String routeMap) {
    return Stream.concat(
            Stream.of("exit"),
            configuration
                .lines()
                .filter(line -> line.startsWith("route-map " + routeMap + " "))
                .map(line -> "no " + line))
        .toList();
  }

  /** This happens when FRR is reloaded from an outdated file. */
  @Test
  void linesRemovedOrRestoredExternally_areCorrectedWithinSeconds() {
    List<Route> routes =
        List.of(
            route("192.0.2.80/32", 0, "65535:65281", Set.of("external")),
            route("192.0.2.81/32", 70, "65000:1", REACHABLE));
    router.apply(routing(routes));
    awaitRoute("192.0.2.80/32", "external", true);
    awaitRoute("192.0.2.81/32", "far", true);
    String before = frr.configuration();
    String begun = begun();
    for (List<String> lines :
        List.of(
            List.of("address-family ipv4 unicast", "no network 192.0.2.80/32"),
            List.of("address-family ipv4 unicast", "network 192.0.2.82/32 route-map herald-1"),
            List.of("bgp network import-check"),
            List.of("no neighbor 10.7.0.2"),
            List.of("address-family ipv4 unicast", "no neighbor 10.7.0.2 activate"),
            removalOfEntries(before, "herald-to-external"))) {
      if (lines.get(0).startsWith("no neighbor")) {
        assertThat(begun()).as("no session has noticed").isEqualTo(begun);
      }
      List<String> all = new ArrayList<>(List.of("configure terminal", "router bgp 64512"));
      all.addAll(lines);
      frr.ask("bgpd", all.toArray(String[]::new));
      assertThat(frr.configuration()).as(lines.toString()).isNotEqualTo(before);
      await().untilAsserted(() -> assertConfiguration(before));
      awaitSessions();
      awaitRoute("192.0.2.80/32", "external", true);
    }
  }

  @ParameterizedTest(name = "on the node: {0}")
  @ValueSource(booleans = {true, false})
  void sessionsClearedExternally_getTheirRoutesBackWithinSeconds(boolean onNode) {
    router.apply(routing(List.of(route("192.0.2.90/32", 0, "", REACHABLE))));
    awaitRoute("192.0.2.90/32", "external", true);
    awaitRoute("192.0.2.90/32", "far", true);
    String before = begun();
    long begin = System.nanoTime();
    if (onNode) {
      frr.ask("bgpd", "clear bgp *");
    } else {
      bird.ask("restart all");
    }
    await().until(() -> !begun().equals(before));
    awaitSessions();
    awaitRoute("192.0.2.90/32", "external", true);
    awaitRoute("192.0.2.90/32", "far", true);
    System.out.println(
        "sessions cleared, routes back in " + (System.nanoTime() - begin) / 1_000_000 + " ms");
  }

  @Test
  void refusedLine_isReported_andTheRestIsApplied() {
    String before = begun();
    router.apply(
        new NodeRouting(
            PEERS,
            PROFILES,
            List.of(route("192.0.2.40/32", 0, "", REACHABLE)),
            """
            router bgp 64512
             no such thing password secret
             neighbor 10.7.0.2 maximum-prefix-out 5000
            """));
    awaitRoute("192.0.2.40/32", "external", true);
    await().until(() -> !recorder.extras.isEmpty());
    assertThat(recorder.extras)
        .singleElement()
        .asString()
        .contains("FRR refuses \"no such thing password (left out)\" in \"router bgp 64512\"")
        .doesNotContain("secret");
    assertThat(recorder.problem()).isEmpty();
    assertThat(frr.configuration()).contains("neighbor 10.7.0.2 maximum-prefix-out 5000");
    assertThat(begun()).isEqualTo(before);
    // The line is retried, and is still refused.
    await()
        .during(Duration.ofSeconds(6))
        .failFast(() -> recorder.extras.isEmpty())
        .until(() -> !recorder.extras.isEmpty());

    router.apply(routing(List.of()));
    await().until(() -> recorder.extras.isEmpty());
  }

  @Test
  void inboundRouteMapOfMetalLb_inTheExtras_acceptsRoutes_untilItIsRemoved() {
    router.apply(
        new NodeRouting(
            PEERS,
            PROFILES,
            List.of(),
            """
            ip prefix-list allowed permit 20.0.0.0/31 le 32
            route-map 10.7.0.6-in permit 20
              match ip address prefix-list allowed
            """));
    Supplier<List<String>> accepted =
        () ->
            node.ip("route show proto bgp")
                .lines()
                .map(line -> line.replaceFirst(" .*", ""))
                .toList();
    await().untilAsserted(() -> assertThat(accepted.get()).containsExactly("20.0.0.0", "20.0.0.1"));

    router.apply(routing(List.of()));
    await().until(() -> accepted.get().isEmpty());
    await().until(() -> !frr.configuration().contains("10.7.0.6-in"));
    await().until(() -> bird.ask("show protocols all p_watched").contains(FLOOD + " exported"));
  }
}
