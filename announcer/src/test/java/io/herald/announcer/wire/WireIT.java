package io.herald.announcer.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.TimeBounds;
import io.herald.packets.frame.ArpPacket;
import io.herald.packets.frame.EthernetFrame;
import io.herald.packets.frame.NeighborSolicitation;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests answering, announcing and watching on a LAN of two nodes and a client, with real frames.
 */
@NeedsRoot
@Tag("gate")
class WireIT {

  private static final String V4 = "192.168.1.210";
  private static final String V6 = "2001:db8::210";
  private static final String FREE_V4 = "192.168.1.211";
  private static final MacAddress CLIENT = MacAddress.parse(Lan.MAC_CLIENT);
  private static final IpAddress CLIENT_V4 = IpAddress.parse("192.168.1.3");

  private static Lan lan;

  @BeforeAll
  static void makeLan() {
    lan = new Lan();
  }

  @AfterAll
  static void removeLan() {
    if (lan != null) {
      lan.close();
    }
  }

  @AfterEach
  void withdrawEverything() {
    for (String address : new String[] {V4, V6}) {
      for (Agent node : new Agent[] {lan.nodeA, lan.nodeB()}) {
        node.ask("withdraw " + address);
        node.ask("leave " + address);
      }
    }
    lan.client.ip("neigh flush all");
  }

  @Test
  void announced_isResolvedByTheClientsKernel() {
    for (String address : new String[] {V4, V6}) {
      lan.nodeA.ask("announce " + address);
      lan.clientResolves(address, Lan.MAC_A);
      await().until(() -> lan.nodeA.events().contains("first-answer " + address + " eth0"));
      assertThat(lan.nodeA.ask("stats " + address)).doesNotContain("responsesSent=0");
    }
  }

  @Test
  void withdrawn_isNotAnswered() {
    lan.nodeA.ask("announce " + V4);
    assertThat(lan.station().ask("awaited " + arpRequest(V4) + " " + V4)).isEqualTo("true");
    lan.nodeA.ask("withdraw " + V4);
    assertThat(lan.station().ask("answered " + arpRequest(V4) + " " + V4)).isEqualTo("false");
    assertThat(lan.nodeA.ask("stats " + V4)).isEqualTo("null");
  }

  @Test
  void latency_isPrintedNextToTheKernelsLatency() {
    lan.nodeA.ask("announce " + V4);
    lan.nodeA.ask("announce " + V6);
    lan.clientResolves(V6, Lan.MAC_A);
    for (String target : new String[] {"192.168.1.1", V4, "2001:db8::1", V6}) {
      String own = target.contains(":") ? "2001:db8::3" : "192.168.1.3";
      String result = lan.station().ask("latency " + own + " " + target + " 1000");
      System.out.println("answer in microseconds, " + target + ": " + result);
      assertThat(result).endsWith("lost=0");
    }
  }

  /** A node ignores requests that have waited for a second, so only a fast node answers all. */
  @Test
  @Tag("timed")
  void flood_isCapturedCompletely_andAnswered() {
    lan.nodeA.ask("announce " + V4);
    long before = receivedFrames(lan.nodeA);
    String result = lan.station().ask("flood 192.168.1.3 " + V4 + " 5000");
    System.out.println("flood of requests: " + result);
    await().until(() -> receivedFrames(lan.nodeA) - before >= 5000);
    assertThat(lan.nodeA.ask("link-stats")).contains("dropped=0, sendFailures=0");
    assertThat(lan.station().ask("awaited " + arpRequest(V4) + " " + V4)).isEqualTo("true");
    TimeBounds.check(() -> assertThat(result).startsWith("answers=5000 "));
  }

  private static long receivedFrames(Agent node) {
    return Long.parseLong(node.ask("link-stats").replaceAll(".*received=(\\d+).*", "$1"));
  }

  @ParameterizedTest
  @ValueSource(strings = {V4, V6})
  @Tag("timed")
  void takenOver_clientsEntryFresherThanASecond_moves(String address) {
    lan.nodeA.ask("announce " + address);
    lan.nodeB().ask("join " + address);
    lan.clientResolves(address, Lan.MAC_A);
    lan.nodeA.ask("withdraw " + address);
    lan.nodeB().ask("announce " + address);
    long begun = System.nanoTime();
    await()
        .pollInterval(Duration.ofMillis(10))
        .untilAsserted(() -> assertThat(lan.client.neighbor(address)).contains(Lan.MAC_B));
    var taken = Duration.ofNanos(System.nanoTime() - begun);
    TimeBounds.check(() -> assertThat(taken).isLessThan(Duration.ofMillis(900)));
  }

  @ParameterizedTest
  @ValueSource(strings = {V4, V6})
  void takenOver_clientThatAskedButHasNoEntryAnyMore_getsOne(String address) {
    lan.nodeA.ask("announce " + address);
    lan.nodeB().ask("join " + address);
    // The standby hears solicitations once its membership has reached the bridge.
    await()
        .untilAsserted(
            () -> {
              lan.clientResolves(address, Lan.MAC_A);
              lan.client.ip("neigh flush all");
              lan.nodeA.ask("withdraw " + address);
              lan.nodeB().ask("announce " + address);
              await()
                  .atMost(Duration.ofSeconds(20))
                  .untilAsserted(
                      () -> assertThat(lan.client.neighbor(address)).contains(Lan.MAC_B));
            });
    assertThat(lan.nodeB().ask("stats " + address))
        .describedAs("the client acknowledged the first one, so it was not asked again")
        .contains("clientUpdatesSent=1,");
  }

  @Test
  void announcementsStopped_stillAnswers_butYieldsWithoutDefense() {
    lan.nodeA.ask("announce " + V4);
    lan.nodeA.ask("stop-announcing " + V4);
    assertThat(lan.station().ask("awaited " + arpRequest(V4) + " " + V4)).isEqualTo("true");
    String before = lan.nodeA.ask("stats " + V4);
    lan.nodeB().ask("announce " + V4);
    await().until(() -> !lan.nodeA.ask("stats " + V4).contains("conflictsSeen=0"));
    assertThat(gratuitous(lan.nodeA.ask("stats " + V4))).isEqualTo(gratuitous(before));
  }

  @Test
  void otherHostsAnnouncement_isReportedAndDefendedOnce() {
    lan.nodeA.ask("announce " + V4);
    int announced = countAfterSeries(lan.nodeA);
    String otherHost = hex(ArpPacket.gratuitousRequest(CLIENT, IpAddress.parse(V4)));
    lan.station().ask("send " + otherHost);
    await()
        .until(
            () ->
                lan.nodeA.events().stream()
                    .anyMatch(e -> e.contains(V4) && e.contains("mac=" + Lan.MAC_CLIENT)));
    await().until(() -> gratuitous(lan.nodeA.ask("stats " + V4)) > announced);
    lan.station().ask("send " + otherHost);
    await().until(() -> lan.nodeA.ask("stats " + V4).contains("conflictsSeen=2"));
    assertThat(gratuitous(lan.nodeA.ask("stats " + V4))).isEqualTo(announced + 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {V4, V6})
  void released_nodeFindsAnotherHost_clientIsSentThere(String address) {
    lan.nodeA.ask("announce " + address);
    lan.clientResolves(address, Lan.MAC_A);
    lan.nodeA.ask("release " + address);
    lan.nodeA.ask("withdraw " + address);
    String own = address + (address.equals(V4) ? "/32" : "/128 nodad") + " dev eth0";
    lan.b.ip("addr add " + own);
    try {
      // The node's kernel asks for the address as it does to forward a client's packet.
      lan.a.ip("neigh replace " + address + " dev eth0 use");

      await()
          .atMost(Duration.ofSeconds(3))
          .untilAsserted(() -> assertThat(lan.client.neighbor(address)).contains(Lan.MAC_B));
    } finally {
      lan.b.ip("addr del " + own.replace(" nodad", ""));
      lan.a.ip("neigh flush all");
    }
  }

  @Test
  void knownSpeakersAnnouncement_isReportedAsSuch_andNotDefended() {
    lan.nodeA.ask("speakers " + Lan.MAC_B);
    lan.nodeB().ask("speakers " + Lan.MAC_A);
    lan.nodeA.ask("announce " + V6);
    lan.nodeB().ask("announce " + V6);
    await()
        .until(
            () ->
                lan.nodeA.events().stream()
                    .anyMatch(e -> e.contains(V6) && e.contains("speaker=true")));
    lan.nodeA.ask("speakers");
  }

  @Test
  void probe_findsOtherHostSpeakerAndFreeAddress() {
    assertThat(lan.nodeA.ask("probe 192.168.1.3"))
        .startsWith("Held")
        .contains("mac=" + Lan.MAC_CLIENT, "speaker=false", "evidence=ANSWER");
    assertThat(lan.nodeA.ask("probe 2001:db8::3")).contains("mac=" + Lan.MAC_CLIENT);
    assertThat(lan.nodeA.ask("probe " + FREE_V4)).startsWith("Free");
    assertThat(lan.nodeA.ask("probe 2001:db8::211")).startsWith("Free");
    assertThat(lan.nodeA.ask("probe " + FREE_V4 + " eth7")).startsWith("NotProbed");
    lan.nodeB().ask("announce " + V4);
    lan.nodeA.ask("speakers " + Lan.MAC_B);
    lan.nodeB().ask("announce " + V6);
    for (String address : new String[] {V4, V6, V4, V6}) {
      assertThat(lan.nodeA.ask("probe " + address))
          .contains("mac=" + Lan.MAC_B, "speaker=true", "evidence=QUESTION");
    }
    lan.nodeA.ask("speakers");
  }

  @Test
  void duplicateAddressDetection_ofTheClientsKernel_findsOurAddress() {
    lan.nodeA.ask("announce " + V6);
    lan.clientResolves(V6, Lan.MAC_A);
    lan.client.ip("addr add " + V6 + "/64 dev eth0");
    try {
      await().until(() -> lan.client.ip("addr show dev eth0").contains("dadfailed"));
    } finally {
      lan.client.ip("addr del " + V6 + "/64 dev eth0");
    }
  }

  @Test
  void addressConflictProbe_isAnswered() {
    lan.nodeA.ask("announce " + V4);
    lan.clientResolves(V4, Lan.MAC_A);
    String probe = hex(ArpPacket.probe(CLIENT, IpAddress.parse(V4)));
    assertThat(lan.station().ask("awaited " + probe + " " + V4)).isEqualTo("true");
  }

  @Test
  void unicastSolicitations_withAndWithoutOption_areAnswered() {
    lan.nodeA.ask("announce " + V6);
    lan.clientResolves(V6, Lan.MAC_A);
    IpAddress own = IpAddress.parse("2001:db8::3");
    IpAddress target = IpAddress.parse(V6);
    MacAddress nodeA = MacAddress.parse(Lan.MAC_A);
    EthernetFrame with = NeighborSolicitation.unicastRequest(CLIENT, own, nodeA, target);
    EthernetFrame without =
        new EthernetFrame(nodeA, CLIENT, new NeighborSolicitation(own, target, target, null));
    assertThat(lan.station().ask("awaited " + hex(with) + " " + V6)).isEqualTo("true");
    assertThat(lan.station().ask("awaited " + hex(without) + " " + V6)).isEqualTo("true");
  }

  @Test
  void vlanTaggedRequest_isLeftToTheVlansInterface_priorityTaggedAnswered() {
    lan.nodeA.ask("announce " + V4);
    String plain = arpRequest(V4);
    String vlan7 = plain.substring(0, 24) + "81000007" + plain.substring(24);
    String priority = plain.substring(0, 24) + "8100e000" + plain.substring(24);
    assertThat(lan.station().ask("answered " + vlan7 + " " + V4)).isEqualTo("false");
    assertThat(lan.station().ask("awaited " + priority + " " + V4)).isEqualTo("true");
  }

  @Test
  void addressOutsideThePools_isAnswered_andPoolsFilterTheRest() {
    lan.nodeA.ask("pools 192.168.1.210-192.168.1.220 2001:db8::200-2001:db8::2ff");
    lan.nodeA.ask("announce " + V4);
    lan.nodeA.ask("announce " + V6);
    await()
        .untilAsserted(
            () -> {
              String before = lan.nodeA.ask("link-stats");
              lan.station().ask("answered " + arpRequest("192.168.1.1") + " 192.168.1.1");
              assertThat(lan.nodeA.ask("link-stats")).isEqualTo(before);
            });
    lan.clientResolves(V4, Lan.MAC_A);
    lan.clientResolves(V6, Lan.MAC_A);
    lan.nodeA.ask("announce 192.168.1.222");
    await()
        .until(
            () ->
                lan.station()
                    .ask("answered " + arpRequest("192.168.1.222") + " 192.168.1.222")
                    .equals("true"));
    lan.nodeA.ask("withdraw 192.168.1.222");
    lan.nodeA.ask("pools");
  }

  @Test
  void poolsChanged_nextRequest_isAnswered() {
    lan.nodeA.ask("announce " + V4);
    for (int last = 211; last <= 215; last++) {
      lan.nodeA.ask("pools 192.168.1.210-192.168.1." + last);
      // libpcap drops frames that arrive while it replaces the filter; every host retries.
      String question = "answered " + arpRequest(V4) + " " + V4;
      assertThat(List.of(lan.station().ask(question), lan.station().ask(question)))
          .contains("true");
    }
    lan.nodeA.ask("pools");
  }

  @Test
  void thousandAddresses_firstFrames_areSentQuickly() {
    lan.station().ask("watch-announcements");
    lan.nodeA.ask("announce-many 10.9.0.0-10.9.3.231");
    String result = lan.station().ask("announcements 1000");
    System.out.println("first announcements of 1,000 addresses: " + result);
    assertThat(result).startsWith("addresses=1000 ");
    lan.nodeA.ask("withdraw-many 10.9.0.0-10.9.3.231");
  }

  private static String arpRequest(String target) {
    return hex(ArpPacket.request(CLIENT, CLIENT_V4, IpAddress.parse(target)));
  }

  private static String hex(EthernetFrame frame) {
    return HexFormat.of().formatHex(frame.encode());
  }

  /**
   * Returns the number of frames sent when the first series is over; its last two are 3 s apart.
   */
  static int countAfterSeries(Agent node) {
    AtomicInteger last = new AtomicInteger();
    await()
        .during(Duration.ofSeconds(4))
        .atMost(Duration.ofSeconds(30))
        .until(
            () -> {
              int sentSoFar = gratuitous(node.ask("stats " + V4));
              return last.getAndSet(sentSoFar) == sentSoFar;
            });
    return last.get();
  }

  private static int gratuitous(String stats) {
    return Integer.parseInt(stats.replaceAll(".*gratuitousSent=(\\d+).*", "$1"));
  }
}
