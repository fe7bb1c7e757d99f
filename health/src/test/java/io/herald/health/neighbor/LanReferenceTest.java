package io.herald.health.neighbor;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.health.neighbor.KernelNeighborTable.Neighbor;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * There are two nodes. The local node has 192.168.1.11, and the node with 192.168.1.12 is silent.
 */
class LanReferenceTest {
  private static final Link LAN = link("eth0", true, "192.168.1.11/24");
  private static final Link PODS = link("pods0", true, "10.245.1.1/24");
  private static final Link COMPOSE = link("br-1a2b", true, "172.18.0.1/16");
  private static final Link MODEM = link("wwan0", true, "100.64.0.2/24");
  private static final NodeIdentity SILENT =
      new NodeIdentity(
          IpAddress.parse("192.168.1.12"),
          List.of(link("eth0", true, "192.168.1.12/24"), COMPOSE),
          Set.of(IpAddress.parse("172.18.0.1")));

  private static final Neighbor ROUTER = neighbor("192.168.1.1", "eth0", true);
  private static final Neighbor HOST = neighbor("192.168.1.50", "eth0", false);
  private static final Neighbor POD = neighbor("10.245.1.2", "pods0", false);
  private static final Neighbor CONTAINER = neighbor("172.18.0.2", "br-1a2b", false);

  private static Link link(String name, boolean carrier, String subnet) {
    MacAddress mac = MacAddress.parse("02:00:00:00:00:01");
    return new Link(name, 2, mac, carrier, true, List.of(Cidr.parse(subnet)));
  }

  private static Neighbor neighbor(String address, String link, boolean router) {
    return new Neighbor(IpAddress.parse(address), link, router);
  }

  private static List<String> asked(String self, List<Link> own, Neighbor... known) {
    return LanReference.paths(SILENT, IpAddress.parse(self), own, List.of(known)).stream()
        .map(path -> path.target(0).toString())
        .toList();
  }

  @Test
  void lanHasNoCarrier_ownPodsContainersAndAnotherUplinkAreNotProbed() {
    List<Link> own = List.of(link("eth0", false, "192.168.1.11/24"), PODS, COMPOSE, MODEM);
    Neighbor provider = neighbor("100.64.0.1", "wwan0", true);
    assertThat(asked("192.168.1.11", own, ROUTER, HOST, POD, CONTAINER, provider)).isEmpty();
  }

  /** The other host may be a virtual machine on this node's bridge. */
  @Test
  void lanHasARouter_onlyTheRouterIsProbed() {
    assertThat(asked("192.168.1.11", List.of(LAN, PODS, COMPOSE), ROUTER, HOST, POD, CONTAINER))
        .containsExactly("192.168.1.1");
  }

  @Test
  void silentNodeIsTheRouter_otherHostsOnTheLanAreProbed() {
    Neighbor silent = neighbor("192.168.1.12", "eth0", true);
    assertThat(asked("192.168.1.11", List.of(LAN, PODS), silent, HOST, POD))
        .containsExactly("192.168.1.50");
  }

  @Test
  void nodesAreConnectedByATunnel_theDefaultGatewayIsProbed() {
    Neighbor provider = neighbor("100.64.0.1", "wwan0", true);
    assertThat(asked("10.8.0.1", List.of(MODEM, PODS), provider, POD))
        .containsExactly("100.64.0.1");
  }
}
