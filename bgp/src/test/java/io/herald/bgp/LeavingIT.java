package io.herald.bgp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.model.config.BgpPeer;
import io.herald.model.net.Cidr;
import io.herald.model.routing.NodeRouting;
import io.herald.model.routing.Route;
import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.Prerequisites;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a neighbor that runs FRR, and keeps the routes of a node that may come back. */
@NeedsRoot
class LeavingIT {

  private static final String PREFIX = "192.0.2.1/32";
  private static final BgpPeer TOR =
      Peers.at("tor", "10.7.0.2").with(peer -> peer.gracefulRestart = true).peer();
  private static final BgpPeer OTHER = Peers.at("other", "10.7.0.9").peer();

  @TempDir Path folder;

  private Namespace node;
  private Namespace lan;
  private RealFrr router;
  private RealFrr frr;
  private final Recorder recorder = new Recorder();

  @BeforeEach
  void start() {
    Prerequisites.require(RealFrr.isInstalled(), "install Debian's frr");
    node = new Namespace("leaving");
    lan = new Namespace("staying");
    node.ip("link add e0 type veth peer name e0 netns " + lan.name);
    node.ip("link set e0 up");
    lan.ip("link set e0 up");
    node.ip("addr add 10.7.0.1/24 dev e0");
    lan.ip("addr add 10.7.0.2/24 dev e0");
    lan.ip("addr add 10.7.0.3/24 dev e0");
    router = new RealFrr(lan, folder.resolve("router"));
    router.ask(
        "bgpd",
        "configure terminal",
        "router bgp 65001",
        "no bgp ebgp-requires-policy",
        "neighbor 10.7.0.1 remote-as 64512",
        "neighbor 10.7.0.1 timers connect 1");
    frr = new RealFrr(node, folder.resolve("node"));
  }

  @AfterEach
  void stop() {
    if (node != null) {
      node.close();
      lan.close();
    }
  }

  @Test
  void node_removedFromItsPeer_isDroppedImmediately_despiteGracefulRestart() {
    try (Router herald = FrrRouter.start(FrrSettings.of(frr.sockets, "node", true), recorder)) {
      for (List<BgpPeer> left : List.of(List.of(OTHER), List.<BgpPeer>of())) {
        herald.apply(routing(List.of(TOR, OTHER)));
        awaitSession();

        herald.apply(routing(left));
        awaitRoute(false, Duration.ofSeconds(4));
        assertThat(recorder.problem()).isEmpty();
        // A router with dynamic neighbors would crash when its graceful restart timer expires.
        String session =
            await()
                .until(
                    () -> router.ask("bgpd", "show bgp neighbors json"),
                    text -> !text.contains("\"Established\""));
        assertThat(session)
            .contains("\"lastNotificationHardReset\":true")
            .doesNotContain("restartTimerRemaining");
      }
    }
  }

  /** Connections through the node last only if its route does. */
  @Test
  void pod_thatIsReplaced_leavesItsRouteInPlace() throws Exception {
    try (Router herald = FrrRouter.start(FrrSettings.of(frr.sockets, "node", true), recorder)) {
      herald.apply(routing(List.of(TOR, OTHER)));
      awaitSession();
    }
    Path changes = folder.resolve("routes.log");
    lan.start(changes, "ip monitor route");
    for (String daemon : List.of("bgpd", "bfdd", "zebra")) {
      frr.stop(daemon);
    }
    for (String daemon : List.of("zebra", "bfdd", "bgpd")) {
      frr.start(daemon);
    }
    Recorder next = new Recorder();
    try (Router herald = FrrRouter.start(FrrSettings.of(frr.sockets, "node", true), next)) {
      herald.apply(routing(List.of(TOR, OTHER)));
      await().atMost(Duration.ofSeconds(30)).until(() -> next.isEstablished("tor"));
      // The neighbor drops the routes that were not advertised again.
      await()
          .atMost(Duration.ofSeconds(20))
          .until(() -> !router.ask("bgpd", "show bgp ipv4 unicast").contains("S>"));
      assertThat(lan.ip("route show " + PREFIX)).contains("10.7.0.1");
      assertThat(Files.readString(changes)).doesNotContain("Deleted");
    }
  }

  /** A router that follows RFC 5882 then keeps the BGP session; FRR 8.4 does not. */
  @Test
  void bfdIsTurnedOff_theNeighborGetsTheStateAdminDown() {
    lan.ask(
        "nft",
        "add table ip bfd; add chain ip bfd in { type filter hook input priority 0; }; add rule ip bfd in udp dport 3784 @th,72,2 0 counter");
    router.ask("bgpd", "configure terminal", "router bgp 65001", "neighbor 10.7.0.1 bfd");
    NodeRouting plain = routing(List.of(TOR));
    BgpPeer watched = TOR.withBfdProfile(Optional.of("calm"));
    try (Router herald = FrrRouter.start(FrrSettings.of(frr.sockets, "node", true), recorder)) {
      herald.apply(
          new NodeRouting(
              List.of(watched), List.of(RoutingCases.profile("calm")), plain.routes(), ""));
      awaitSession();
      await().until(() -> router.ask("bfdd", "show bfd peers").contains("Status: up"));

      herald.apply(plain);

      await().until(() -> !frr.configuration().contains(" bfd"));
      assertThat(lan.ask("nft list table ip bfd")).containsPattern("counter packets [1-9]");
    }
  }

  /** Without graceful restart, FRR 8.4 sends its routes only once in a session. */
  @Test
  void inboundRouteMap_createdWithItsPeerAndThenEdited_acceptsRoutes() {
    router.ask(
        "bgpd",
        "configure terminal",
        "router bgp 65001",
        "no bgp network import-check",
        "network 172.16.1.0/24",
        "network 172.16.2.0/24");
    String extras =
        "ip prefix-list offices seq 5 permit %s\nroute-map 10.7.0.2-in permit 20\n match ip address prefix-list offices\n";
    try (Router herald = FrrRouter.start(FrrSettings.of(frr.sockets, "node", true), recorder)) {
      for (String prefix : List.of("172.16.1.0/24", "172.16.2.0/24")) {
        herald.apply(
            new NodeRouting(
                List.of(Peers.at("tor", "10.7.0.2").peer()),
                List.of(),
                List.of(),
                extras.formatted(prefix)));

        await()
            .atMost(Duration.ofSeconds(30))
            .untilAsserted(
                () ->
                    assertThat(node.ip("route show proto bgp")).startsWith(prefix).hasLineCount(1));
      }
      assertThat(router.ask("bgpd", "show bgp neighbors")).contains("established 1; dropped 0");
    }
  }

  private void awaitSession() {
    awaitRoute(true, Duration.ofSeconds(20));
    // The neighbor's restart capability takes effect shortly after the first routes.
    await().during(Duration.ofSeconds(1)).until(() -> recorder.isEstablished("tor"));
  }

  private static NodeRouting routing(List<BgpPeer> peers) {
    return new NodeRouting(
        peers,
        List.of(),
        List.of(new Route(Cidr.parse(PREFIX), 0, Set.of(), Set.of("tor", "other"), 0)),
        "");
  }

  private void awaitRoute(boolean there, Duration waitTimeout) {
    await()
        .atMost(waitTimeout)
        .pollInterval(Duration.ofMillis(50))
        .untilAsserted(
            () ->
                assertThat(router.ask("bgpd", "show bgp ipv4 unicast").contains(PREFIX))
                    .as(() -> router.ask("bgpd", "show bgp neighbors"))
                    .isEqualTo(there));
  }
}
