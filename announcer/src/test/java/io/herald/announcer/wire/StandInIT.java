package io.herald.announcer.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.announcer.neighbor.Rates;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.testing.NeedsRoot;
import io.herald.packets.frame.ArpPacket;
import io.herald.packets.frame.EthernetFrame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One node answers for another whose speaker is away, with real frames and kernels. */
@NeedsRoot
class StandInIT {
  private static final String V4 = "192.168.1.210";
  private static final String V6 = "2001:db8::210";

  private Lan lan;

  @BeforeEach
  void makeLan() {
    lan = new Lan();
  }

  @AfterEach
  void removeLan() {
    if (lan != null) {
      lan.close();
    }
  }

  /** Node A stands in for B, where no speaker runs. */
  private void standIn(String own) {
    lan.nodeA.ask("pools 192.168.1.200-192.168.1.220 2001:db8::200-2001:db8::2ff");
    lan.nodeA.ask("speakers " + Lan.MAC_A + " " + Lan.MAC_B);
    lan.nodeA.ask("stand-in-for " + Lan.MAC_B + " " + own + ",fe80::ff:fe00:b/64 " + V4 + " " + V6);
  }

  @Test
  void client_asksForTheAbsentNodesAddress_learnsItsMacAddress_untilThatNodeDies() {
    standIn("192.168.1.2/24,2001:db8::2/64");
    awaitNews("absent answers");
    lan.clientResolves(V4, Lan.MAC_B);
    lan.clientResolves(V6, Lan.MAC_B);

    lan.b.ip("link set eth0 down");
    awaitNews("absent is silent");
  }

  @Test
  void absentNodeHasIpv6Only_isAskedByNeighborDiscovery() {
    standIn("2001:db8::2/64");
    awaitNews("absent answers");
    lan.clientResolves(V6, Lan.MAC_B);
  }

  @Test
  void speakerIsBack_probesTheAddress_findsItFree() {
    standIn("192.168.1.2/24,2001:db8::2/64");
    awaitNews("absent answers");

    assertThat(lan.nodeB().ask("probe " + V4)).startsWith("Free");
    assertThat(lan.nodeB().ask("probe " + V6)).startsWith("Free");
  }

  /**
   * VLAN interfaces share a hardware address like this. A frame that names the hardware address of
   * the receiving interface says nothing about the other interface, which would otherwise be left
   * to answer for both.
   */
  @Test
  void twoInterfacesWithOneMacAddress_anotherNodeStandsIn_bothKeepAnswering() {
    lan.bridge.ip("link add p-a2 type veth peer name eth1 netns " + lan.a.name());
    lan.bridge.ip("link set p-a2 up");
    lan.a.ip("link set eth1 address " + Lan.MAC_A);
    lan.a.ip("link set eth1 up");
    await().until(() -> lan.nodeA.ask("links").contains("name=eth1"));
    lan.bridge.ip("link set p-a nomaster");
    lan.bridge.ip("link set p-a2 master br0");
    lan.nodeA.ask("announce " + V4);
    lan.clientResolves(V4, Lan.MAC_A);

    EthernetFrame inItsName =
        ArpPacket.gratuitousReply(MacAddress.parse(Lan.MAC_A), IpAddress.parse(V4))
            .from(MacAddress.parse(Lan.MAC_CLIENT));
    lan.station().ask("send " + HexFormat.of().formatHex(inItsName.encode()));

    await().during(Duration.ofMillis(300)).until(() -> true);
    lan.clientResolves(V4, Lan.MAC_A);
  }

  @Test
  void nodeChecksItsAddressesForDuplicatesWhileItIsProbed_keepsThem() {
    String check = "check " + Lan.MAC_B + " ";
    lan.b.ip("link set eth0 down");
    lan.b.ip("addr flush dev eth0");
    lan.b.exec(
        "sysctl", "-qw", "net.ipv6.conf.eth0.accept_dad=1", "net.ipv6.conf.eth0.dad_transmits=2");
    lan.b.ip("link set eth0 up");
    lan.b.ip("addr add 2001:db8::2/64 dev eth0");

    await()
        .until(
            () -> {
              String linkLocal = lan.nodeA.ask(check + "fe80::ff:fe00:b/64");
              String global = lan.nodeA.ask(check + "2001:db8::2/64");
              return (linkLocal.equals("ANSWERED") && global.equals("ANSWERED"))
                  || lan.b.ip("addr").contains("dadfailed");
            });
    assertThat(lan.b.ip("addr")).doesNotContain("dadfailed", "tentative");
  }

  @Test
  void anotherHostHasTheAddressOfADeadNode_nodeIsSilent() {
    String check = "check " + Lan.MAC_B + " 192.168.1.2/24";
    lan.nodeA.ask("pools 192.168.1.200-192.168.1.220");
    await().until(() -> lan.nodeA.ask(check).equals("ANSWERED"));

    lan.b.ip("link set eth0 down");
    lan.client.ip("addr add 192.168.1.2/32 dev eth0");
    assertThat(lan.nodeA.ask(check)).isEqualTo("SILENT");
  }

  @Test
  void fiveSpeakersStandIn_absentNodesPortStaysBelowTheLimitOfSwitches() {
    List<Agent> speakers = new ArrayList<>(List.of(lan.nodeA));
    IntStream.range(11, 15).forEach(host -> speakers.add(lan.addNode(host)));
    Agent tap = lan.tapB();
    tap.ask("watch-arp");
    for (Agent speaker : speakers) {
      speaker.ask("turn " + speakers.indexOf(speaker) + " " + speakers.size());
      speaker.ask("stand-in-for " + Lan.MAC_B + " 192.168.1.2/24 " + V4);
    }

    await().until(() -> Integer.parseInt(tap.ask("arp").split(" ", -1)[0]) >= 60);
    int peak = Integer.parseInt(tap.ask("arp").split(" ", -1)[1]);
    System.out.println("ARP packets of the absent node within a second: " + peak);
    assertThat(peak).isLessThanOrEqualTo(Rates.SWITCH_LIMIT);
    assertThat(speakers)
        .allSatisfy(
            speaker ->
                assertThat(speaker.events())
                    .contains("absent answers")
                    .doesNotContain("absent is silent"));
  }

  private void awaitNews(String news) {
    await().untilAsserted(() -> assertThat(lan.nodeA.events()).contains(news));
  }
}
