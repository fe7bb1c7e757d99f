package io.herald.bgp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.model.config.BgpPeer;
import io.herald.model.config.BgpPeer.RemoteAs;
import io.herald.model.net.Cidr;
import io.herald.model.routing.NodeRouting;
import io.herald.model.routing.Route;
import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.Prerequisites;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests multihop sessions from a node whose addresses are a /32 and a /128, as in networks that
 * route to the host. The peers are a router's loopback address, reached from the node's own, and a
 * route reflector that advertises to a third router.
 */
@NeedsRoot
class FarRoutersIT {

  private static final String PREFIX = "192.0.2.1/32";
  private static final String PREFIX6 = "2001:db8::1/128";

  @TempDir Path folder;

  @Test
  void nodeWithoutASubnet_reachesLoopbackPeers_andARouteReflectorsClients() {
    Prerequisites.require(RealFrr.isInstalled(), "install Debian's frr");
    try (Namespace node = new Namespace("far");
        Namespace gate = new Namespace("gate");
        Namespace client = new Namespace("client")) {
      connect(node, gate, "e0");
      connect(client, gate, "e1");
      node.ip("addr add 10.1.0.1/32 dev e0");
      node.ip("addr add fd01::1/128 dev e0 nodad");
      node.ip("route add 10.0.0.1 dev e0 scope link src 10.1.0.1");
      node.ip("route add default via 10.0.0.1 src 10.1.0.1");
      node.ip("-6 route add fd00::1 dev e0 src fd01::1");
      node.ip("-6 route add default via fd00::1 src fd01::1");
      gate.ip("addr add 10.0.0.1/32 dev e0");
      gate.ip("addr add fd00::1/128 dev e0 nodad");
      for (String loopback : List.of("10.99.0.1/32", "10.99.0.2/32", "fd99::1/128")) {
        gate.ip("addr add " + loopback + " dev lo");
      }
      gate.ip("route add 10.1.0.1 dev e0 src 10.0.0.1");
      gate.ip("-6 route add fd01::1 dev e0 src fd00::1");
      gate.ip("addr add 10.5.0.1/24 dev e1");
      client.ip("addr add 10.5.0.2/24 dev e1");
      client.ip("route add 10.0.0.0/8 via 10.5.0.1");

      RealFrr reflector = new RealFrr(gate, folder.resolve("gate"));
      reflector.ask(
          "bgpd",
          "configure terminal",
          "router bgp 64512",
          "neighbor 10.1.0.1 remote-as 64512",
          "neighbor 10.1.0.1 update-source 10.99.0.1",
          "neighbor 10.1.0.1 timers connect 1",
          "neighbor fd01::1 remote-as 64512",
          "neighbor fd01::1 update-source fd99::1",
          "neighbor fd01::1 timers connect 1",
          "neighbor 10.5.0.2 remote-as 64512",
          "address-family ipv4 unicast",
          "neighbor 10.1.0.1 route-reflector-client",
          "neighbor 10.5.0.2 route-reflector-client",
          "exit-address-family",
          "address-family ipv6 unicast",
          "neighbor fd01::1 activate");
      RealFrr third = new RealFrr(client, folder.resolve("client"));
      third.ask(
          "bgpd",
          "configure terminal",
          "router bgp 64512",
          "neighbor 10.5.0.1 remote-as 64512",
          "neighbor 10.5.0.1 timers connect 1");
      RealFrr frr = new RealFrr(node, folder.resolve("node"));
      Recorder recorder = new Recorder();
      try (Router herald = FrrRouter.start(FrrSettings.of(frr.sockets, "node", true), recorder)) {
        herald.apply(
            new NodeRouting(
                List.of(internal("reflector", "10.99.0.1"), internal("reflector6", "fd99::1")),
                List.of(),
                List.of(route(PREFIX), route(PREFIX6)),
                ""));
        awaitRoute(reflector, "ipv4", PREFIX, "10.1.0.1");
        awaitRoute(reflector, "ipv6", PREFIX6, "fd01::1");
        awaitRoute(third, "ipv4", PREFIX, "10.1.0.1");
        assertThat(recorder.problem()).isEmpty();
      }
    }
  }

  private static void connect(Namespace host, Namespace gate, String link) {
    host.ip("link add " + link + " type veth peer name " + link + " netns " + gate.name);
    host.ip("link set " + link + " up");
    gate.ip("link set " + link + " up");
  }

  private static BgpPeer internal(String name, String address) {
    return Peers.at(name, address)
        .with(peer -> peer.remoteAs = new RemoteAs.Fixed(64512))
        .with(peer -> peer.connectTime = Optional.of(Duration.ofSeconds(1)))
        .peer();
  }

  private static Route route(String prefix) {
    return new Route(Cidr.parse(prefix), 0, Set.of(), Set.of("reflector", "reflector6"), 0);
  }

  private static void awaitRoute(RealFrr router, String family, String prefix, String nextHop) {
    await()
        .untilAsserted(
            () ->
                assertThat(router.ask("bgpd", "show bgp " + family + " unicast " + prefix))
                    .as(() -> router.ask("bgpd", "show bgp neighbors"))
                    .contains(nextHop)
                    .contains("best"));
  }
}
