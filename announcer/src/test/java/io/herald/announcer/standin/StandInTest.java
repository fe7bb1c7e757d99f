package io.herald.announcer.standin;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.announcer.arpndp.PacketCeiling;
import io.herald.announcer.neighbor.NeighborFrames;
import io.herald.announcer.neighbor.ProbeBudget;
import io.herald.health.neighbor.NodeIdentity;
import io.herald.health.probe.TcpProbe;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.LinkSelection;
import io.herald.packets.frame.ArpPacket;
import io.herald.packets.frame.EthernetFrame;
import io.herald.packets.frame.NeighborAdvertisement;
import io.herald.packets.frame.NeighborSolicitation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node's speaker is absent. The test simulates the node's kernel and the clients. */
class StandInTest {
  private static final long MS = 1_000_000;
  private static final MacAddress MINE = MacAddress.parse("02:00:00:00:00:0a");
  private static final MacAddress OWNERS = MacAddress.parse("02:00:00:00:00:01");
  private static final MacAddress CLIENT = MacAddress.parse("02:00:00:00:00:0c");
  private static final MacAddress SPEAKER = MacAddress.parse("02:00:00:00:00:02");
  private static final IpAddress CLIENTS = IpAddress.parse("192.0.2.50");
  private static final IpAddress ADDRESS = IpAddress.parse("192.0.2.210");
  private static final IpAddress ADDRESS_V6 = IpAddress.parse("2001:db8::210");
  private static final Link ETH0 =
      link("eth0", 2, OWNERS, "192.0.2.1/24", "2001:db8::1/64", "fe80::1/64");

  private long now;
  private final List<String> told = new ArrayList<>();
  private final Interface eth0 =
      new Interface(link("ens3", 3, MINE, "192.0.2.10/24", "2001:db8::10/64", "fe80::a/64"));
  private final List<Interface> ports = new ArrayList<>(List.of(eth0));
  private final ProbeBudget budget = new ProbeBudget(new PacketCeiling(0, 0).forNodeProbes());
  private final StandIn standIn =
      new StandIn(
          mac -> mac.equals(SPEAKER) || mac.equals(OWNERS),
          address -> this.takenOver,
          node -> () -> this.tcpAnswers ? TcpProbe.Result.REFUSED : TcpProbe.Result.NONE,
          budget,
          Runnable::run,
          new StandIn.Events() {
            @Override
            public void nodeAnswers(String node, boolean answers) {
              told.add(node + (answers ? " answers" : " is silent"));
            }

            @Override
            public void announcedElsewhere(IpAddress address, MacAddress mac, String link) {
              told.add(address + " is at " + mac + " at " + link);
            }

            @Override
            public void selfTestFinished(String node, String link, boolean heard) {
              told.add((heard ? "heard" : "not heard") + " in the name of " + node + " at " + link);
            }
          },
          () -> now);

  private final Map<IpAddress, LinkSelection> addresses =
      Map.of(ADDRESS, LinkSelection.ALL, ADDRESS_V6, LinkSelection.ALL);

  /** Whether the owner's kernel completes or refuses connections. */
  private boolean tcpAnswers;

  private boolean takenOver;

  /** The interfaces of the other stand-ins. */
  private List<Link> others = List.of();

  /** The addresses of the owner's kernel, and whether it is alive. */
  private Map<IpAddress, MacAddress> kernel =
      Map.of(
          IpAddress.parse("192.0.2.1"), OWNERS,
          IpAddress.parse("fe80::1"), OWNERS,
          IpAddress.parse("2001:db8::1"), OWNERS);

  private static Link link(String name, int index, MacAddress mac, String... subnets) {
    return new Link(name, index, mac, true, true, Stream.of(subnets).map(Cidr::parse).toList());
  }

  /** An interface on the same segment as the owner's kernel. */
  private final class Interface implements Port {
    /** Whether a switch answers broadcast requests from its cache. */
    private boolean remembers;

    private final Link link;
    private final List<EthernetFrame> sent = new ArrayList<>();
    private int questions;
    private boolean connected = true;

    Interface(Link link) {
      this.link = link;
    }

    @Override
    public Link link() {
      return link;
    }

    @Override
    public boolean send(byte[] bytes) {
      EthernetFrame frame = EthernetFrame.decode(bytes);
      if (frame.payload() instanceof ArpPacket arp
          && arp.operation() == ArpPacket.Operation.REQUEST
          && !addresses.containsKey(arp.targetProtocol())) {
        assertThat(arp.isProbe()).as("looks like an address conflict").isFalse();
        questions++;
        MacAddress holder = holder(frame, arp.targetProtocol());
        if (holder != null) {
          receive(ArpPacket.reply(holder, arp));
        }
      } else if (frame.payload() instanceof NeighborSolicitation question) {
        questions++;
        MacAddress holder = holder(frame, question.target());
        if (holder != null) {
          receive(NeighborAdvertisement.answer(holder, question.target(), question, MINE));
        }
      } else {
        sent.add(frame);
      }
      return true;
    }

    private void receive(EthernetFrame reply) {
      standIn.onFrame(this, reply.encode());
      NeighborFrames.reply(name(), reply).ifPresent(budget::onReply);
    }

    private MacAddress holder(EthernetFrame frame, IpAddress address) {
      MacAddress holder = kernel.get(address);
      boolean everybody = frame.destination().isMulticast();
      boolean heard = everybody || (frame.destination().equals(holder) && !remembers);
      return heard && connected ? holder : null;
    }

    private List<EthernetFrame> answers(EthernetFrame question) {
      sent.clear();
      standIn.onFrame(this, question.encode());
      return sent;
    }
  }

  private void away(Link... links) {
    away(addresses, Map.of(), links);
  }

  private void away(
      Map<IpAddress, LinkSelection> owned,
      Map<IpAddress, LinkSelection> newClients,
      Link... links) {
    NodeIdentity identity =
        new NodeIdentity(IpAddress.parse("192.0.2.1"), List.of(links), Set.of());
    ProbeTurn turn = new ProbeTurn(true, 0, 2, Duration.ofMillis(170));
    standIn.update(
        List.of(new StandInTarget("owner", identity, owned, newClients, others, 7946, turn, false)),
        now);
    pass(10);
  }

  private void pass(long millis) {
    for (long end = now + millis * MS; now < end; now += MS) {
      standIn.pump(ports, now);
    }
  }

  private static ArpPacket arp(EthernetFrame frame) {
    return (ArpPacket) frame.payload();
  }

  /** Answers are captured but not read yet; the node counts as dead only if that persists. */
  @Test
  void machineIsBusy_answersAreReadLate_nodeIsNotSilent() {
    away(ETH0);
    Map<IpAddress, MacAddress> alive = kernel;
    kernel = Map.of();
    passLate(800);
    assertThat(told).containsExactly("owner answers");

    kernel = alive;
    passLate(800);
    kernel = Map.of();
    passLate(2_000);
    assertThat(told).containsExactly("owner answers", "owner is silent");
  }

  @ParameterizedTest
  @CsvSource({"true, false, false", "false, true, false", "false, false, true"})
  void machineIsStarved_everyCheckIsLate_onlyADeadNodeIsSilent(
      boolean byArp, boolean byTcp, boolean silent) {
    away(ETH0);
    kernel = byArp ? kernel : Map.of();
    tcpAnswers = byTcp;
    for (int period = 0; period < 12; period++) {
      now += 300 * MS;
      pass(50);
    }

    assertThat(told.contains("owner is silent")).isEqualTo(silent);
  }

  /** A thread may wait to be scheduled for longer than five probes take. */
  @Test
  void answersAreNotReadAtAll_tcpResponds_nodeIsNotSilent() {
    away(ETH0);
    kernel = Map.of();
    tcpAnswers = true;
    pass(5_000);
    assertThat(told).containsExactly("owner answers");

    tcpAnswers = false;
    pass(600);
    assertThat(told).containsExactly("owner answers", "owner is silent");
  }

  @Test
  void anotherSpeakerAnnouncesTheAddress_isReported_itsOwnerAndProbesAreNot() {
    away(ETH0);
    told.clear();
    IpAddress linkLocal = IpAddress.parse("fe80::2");
    for (MacAddress mac : List.of(OWNERS, CLIENT, SPEAKER)) {
      standIn.onFrame(eth0, ArpPacket.gratuitousRequest(mac, ADDRESS).encode());
      standIn.onFrame(eth0, ArpPacket.gratuitousReply(mac, ADDRESS).encode());
      standIn.onFrame(eth0, ArpPacket.probe(mac, ADDRESS).encode());
      standIn.onFrame(eth0, NeighborAdvertisement.unsolicited(mac, linkLocal, ADDRESS_V6).encode());
    }
    assertThat(told)
        .containsExactly(
            "192.0.2.210 is at 02:00:00:00:00:02 at ens3",
            "2001:db8::210 is at 02:00:00:00:00:02 at ens3");

    told.clear();
    now += StandInResponder.REPORT_INTERVAL.toNanos();
    for (int i = 0; i < 1000; i++) {
      standIn.onFrame(eth0, ArpPacket.gratuitousReply(SPEAKER, ADDRESS).encode());
    }
    assertThat(told)
        .as("of a flood")
        .containsExactly("192.0.2.210 is at 02:00:00:00:00:02 at ens3");
  }

  /** Like {@link #pass}, on a machine where a thread waits 20 ms to be scheduled. */
  private void passLate(long millis) {
    for (long end = now + millis * MS; now < end; now += 20 * MS) {
      standIn.pump(ports, now);
    }
  }

  /** The other stand-in answers the test's request like any client's. */
  @Test
  void otherStandInSendsNoControlReply_testCanPassButNotFail() {
    others = List.of(link("eth0", 2, SPEAKER, "192.0.2.11/24"));
    away(ETH0);
    pass(60_000);
    assertThat(told).containsExactly("owner answers");
    assertThat(eth0.sent).hasSizeBetween(10, 20);

    standIn.onFrame(eth0, ArpPacket.reply(OWNERS, arp(eth0.sent.get(0))).from(SPEAKER).encode());
    assertThat(told).containsExactly("owner answers", "heard in the name of owner at ens3");
  }

  @Test
  void noOtherStandInInTheSubnet_deliveryIsNotTested() {
    others = List.of(link("eth0", 2, SPEAKER, "198.51.100.11/24"));
    away(ETH0);
    pass(10_000);
    assertThat(eth0.sent).isEmpty();
  }

  /** The client would retry only after a second. */
  @Test
  void client_askedBeforeTheSpeakerWasKnownToBeAway_isAnsweredThen() {
    EthernetFrame arp = ArpPacket.request(CLIENT, CLIENTS, ADDRESS);
    EthernetFrame tooLate = ArpPacket.request(CLIENT, IpAddress.parse("192.0.2.51"), ADDRESS);
    EthernetFrame ndp =
        NeighborSolicitation.request(CLIENT, IpAddress.parse("2001:db8::50"), ADDRESS_V6);
    standIn.onFrame(eth0, tooLate.encode());
    now += 2_100 * MS;
    standIn.onFrame(eth0, arp.encode());
    standIn.onFrame(eth0, ndp.encode());
    now += 150 * MS;
    away(ETH0);

    assertThat(eth0.sent).hasSize(2);
    assertThat(arp(eth0.sent.get(0)).senderHardware()).isEqualTo(OWNERS);
    assertThat(arp(eth0.sent.get(0)).targetProtocol()).isEqualTo(CLIENTS);
    assertThat(eth0.sent.get(1).payload())
        .isInstanceOfSatisfying(
            NeighborAdvertisement.class,
            said -> assertThat(said.targetLinkLayer()).isEqualTo(OWNERS));
  }

  @Test
  void successorIsAway_newClientsGetItsMac_untilItsNodeDies() {
    away(Map.of(), addresses, ETH0);
    EthernetFrame request = ArpPacket.request(CLIENT, CLIENTS, ADDRESS);
    IpAddress client = IpAddress.parse("2001:db8::50");

    assertThat(eth0.answers(request))
        .singleElement()
        .satisfies(reply -> assertThat(arp(reply).senderHardware()).isEqualTo(OWNERS));
    assertThat(eth0.answers(NeighborSolicitation.request(CLIENT, client, ADDRESS_V6))).hasSize(1);

    kernel = Map.of();
    pass(1_000);
    assertThat(eth0.answers(request)).isEmpty();
  }

  /** This node may be the retiring owner, which keeps the clients that know it. */
  @Test
  void successorIsAway_clientAsksThisNodeByUnicast_isNotSentToTheSuccessor() {
    away(Map.of(), addresses, ETH0);
    IpAddress client = IpAddress.parse("2001:db8::50");

    assertThat(eth0.answers(ArpPacket.request(CLIENT, CLIENTS, ADDRESS).to(MINE))).isEmpty();
    assertThat(eth0.answers(NeighborSolicitation.unicastRequest(CLIENT, client, MINE, ADDRESS_V6)))
        .isEmpty();
  }

  @Test
  void client_asks_getsTheOwnersMacAddressInAFrameFromThisNode() {
    away(ETH0);

    assertThat(told).containsExactly("owner answers");
    assertThat(eth0.answers(ArpPacket.request(CLIENT, CLIENTS, ADDRESS)))
        .singleElement()
        .satisfies(
            frame -> {
              assertThat(frame.source()).isEqualTo(MINE);
              assertThat(frame.destination()).isEqualTo(CLIENT);
              assertThat(arp(frame).senderHardware()).isEqualTo(OWNERS);
              assertThat(arp(frame).senderProtocol()).isEqualTo(ADDRESS);
            });
    IpAddress client = IpAddress.parse("2001:db8::50");
    assertThat(eth0.answers(NeighborSolicitation.request(CLIENT, client, ADDRESS_V6)))
        .singleElement()
        .satisfies(
            frame -> {
              assertThat(frame.source()).isEqualTo(MINE);
              NeighborAdvertisement said = (NeighborAdvertisement) frame.payload();
              assertThat(said.targetLinkLayer()).isEqualTo(OWNERS);
              assertThat(said.override()).isTrue();
              assertThat(said.solicited()).isTrue();
            });
  }

  @Test
  void host_probesWhetherTheAddressIsFree_learnsThatItIsInUse() {
    away(ETH0);

    assertThat(eth0.answers(ArpPacket.probe(CLIENT, ADDRESS))).hasSize(1);
    assertThat(eth0.answers(NeighborSolicitation.probe(CLIENT, ADDRESS_V6))).hasSize(1);
  }

  @Test
  void speaker_probesForTheOwner_getsNoAnswer() {
    away(ETH0);

    for (MacAddress speaker : List.of(SPEAKER, OWNERS)) {
      assertThat(eth0.answers(ArpPacket.probe(speaker, ADDRESS))).isEmpty();
      assertThat(eth0.answers(ArpPacket.lastResortProbe(speaker, ADDRESS))).isEmpty();
      assertThat(eth0.answers(ArpPacket.gratuitousRequest(speaker, ADDRESS))).isEmpty();
      assertThat(eth0.answers(NeighborSolicitation.probe(speaker, ADDRESS_V6))).isEmpty();
      assertThat(eth0.answers(NeighborSolicitation.request(speaker, ADDRESS_V6, ADDRESS_V6)))
          .isEmpty();
      IpAddress linkLocal = IpAddress.parse("fe80::2");
      assertThat(eth0.answers(NeighborSolicitation.request(speaker, linkLocal, ADDRESS_V6)))
          .isEmpty();
    }
  }

  @Test
  void speakersNode_asksAsAClient_isAnswered() {
    away(ETH0);

    IpAddress node = IpAddress.parse("192.0.2.2");
    assertThat(eth0.answers(ArpPacket.request(SPEAKER, node, ADDRESS))).hasSize(1);
  }

  @Test
  void node_dies_isDetectedQuickly_andNoLongerAnsweredFor() {
    away(ETH0);
    pass(5_000);
    assertThat(told).containsExactly("owner answers");

    kernel = Map.of();
    pass(510);

    assertThat(told).containsExactly("owner answers", "owner is silent");
    assertThat(eth0.answers(ArpPacket.request(CLIENT, CLIENTS, ADDRESS))).isEmpty();
  }

  @Test
  void thisNodeHasTakenTheAddressOver_noLongerAnswersOnTheOwnersBehalf() {
    away(ETH0);
    EthernetFrame request = ArpPacket.request(CLIENT, CLIENTS, ADDRESS);
    assertThat(eth0.answers(request)).hasSize(1);

    takenOver = true;

    assertThat(eth0.answers(request)).isEmpty();
  }

  @Test
  void node_answers_isProbedThreeTimesASecond() {
    away(ETH0);
    pass(9_990);

    assertThat(eth0.questions).isBetween(28, 30);
  }

  @Test
  void anotherMachineHasTheNodesAddress_andAnswersByTcpToo_nodeIsSilent() {
    away(ETH0);
    kernel = Map.of(IpAddress.parse("192.0.2.1"), SPEAKER);
    tcpAnswers = true;
    for (int i = 0; i < 700; i++) {
      standIn.onFrame(
          eth0, ArpPacket.gratuitousReply(SPEAKER, IpAddress.parse("192.0.2.1")).encode());
      assertThat(eth0.answers(ArpPacket.request(CLIENT, CLIENTS, ADDRESS)))
          .allMatch(frame -> arp(frame).senderHardware().equals(OWNERS));
      pass(10);
    }

    assertThat(told).containsExactly("owner answers", "owner is silent");
  }

  @Test
  void bondFailsOverToAnotherMember_clientsGetThatMembersMacAddress() {
    MacAddress member = MacAddress.parse("02:00:00:00:00:99");
    away(
        new Link(
            "bond0", 2, OWNERS, true, true, ETH0.subnets(), List.of(), List.of(OWNERS, member)));
    kernel = Map.of(IpAddress.parse("192.0.2.1"), member);
    pass(1_000);

    assertThat(told).containsExactly("owner answers");
    assertThat(eth0.answers(ArpPacket.request(CLIENT, CLIENTS, ADDRESS)))
        .singleElement()
        .satisfies(frame -> assertThat(arp(frame).senderHardware()).isEqualTo(member));
  }

  /**
   * kube-vip and keepalived move addresses like this. The new holder has not reported the address
   * yet.
   */
  @ParameterizedTest
  @ValueSource(strings = {"192.0.2.1/24", "192.0.2.7/24"})
  void floatingAddressLeavesTheNode_nothingChanges(String own) {
    IpAddress floating = IpAddress.parse("192.0.2.5");
    kernel = Map.of(floating, OWNERS, Cidr.parse(own).address(), OWNERS);
    away(link("eth0", 2, OWNERS, "192.0.2.5/24", own));
    kernel = Map.of(floating, SPEAKER, Cidr.parse(own).address(), OWNERS);
    pass(3_000);

    assertThat(told).containsExactly("owner answers");
    assertThat(eth0.answers(ArpPacket.request(CLIENT, CLIENTS, ADDRESS)))
        .singleElement()
        .satisfies(frame -> assertThat(arp(frame).senderHardware()).isEqualTo(OWNERS));
  }

  /**
   * The cases are a bridge with the same address on all nodes, a bridge with only the subnet in
   * common, and a tunnel.
   */
  @ParameterizedTest
  @CsvSource({
    "172.18.0.1/16, 172.18.0.1/16",
    "172.18.0.2/16, 172.18.0.1/16",
    "fe80::77/64, fe80::88/64"
  })
  void nodesHaveAnInterfaceThatLeadsNowhere_standInContinuesAtTheUsualRate(
      String ours, String its) {
    Interface nowhere = new Interface(link("x0", 9, CLIENT, ours));
    nowhere.connected = false;
    ports.add(nowhere);
    away(ETH0, link("x0", 9, MacAddress.parse("02:00:00:00:00:88"), its));
    pass(20_000);

    assertThat(told).containsExactly("owner answers");
    assertThat(eth0.answers(ArpPacket.request(CLIENT, CLIENTS, ADDRESS))).hasSize(1);
    assertThat(eth0.questions + nowhere.questions).isLessThan(75);
  }

  @Test
  void clientAsksOnASegmentWhereTheNodesHaveNoAddress_nodeIsReportedSilent() {
    Interface services = new Interface(link("ens4", 4, SPEAKER));
    ports.add(services);
    away(ETH0, link("eth1", 3, MacAddress.parse("02:00:00:00:00:77")));
    pass(2_000);
    assertThat(services.answers(ArpPacket.probe(OWNERS, ADDRESS))).isEmpty();
    assertThat(told).containsExactly("owner answers");

    assertThat(services.answers(ArpPacket.request(CLIENT, CLIENTS, ADDRESS))).isEmpty();
    assertThat(told).containsExactly("owner answers", "owner is silent");
  }

  @Test
  void nodeIsSilentInTheSubnetOfItsAddressFromTheStart_itsOtherInterfaceDoesNotCount() {
    MacAddress second = MacAddress.parse("02:00:00:00:00:77");
    ports.add(new Interface(link("ens4", 4, MINE, "10.7.0.10/16")));
    kernel = Map.of(IpAddress.parse("10.7.0.1"), second);
    away(ETH0, link("eth1", 1, second, "10.7.0.1/16"));
    pass(1_000);

    assertThat(told).containsExactly("owner answers", "owner is silent");
  }

  /** Switches answer like this from their cache, even for a dead host (RFC 9161). */
  @Test
  void node_answersOnlyBroadcasts_isSilent() {
    away(ETH0);
    eth0.remembers = true;
    pass(510);

    assertThat(told).containsExactly("owner answers", "owner is silent");
  }

  @Test
  void node_onNoSharedSegment_isSilent() {
    away(link("eth0", 2, OWNERS, "198.51.100.1/24"));
    pass(400);

    assertThat(told).containsExactly("owner is silent");
  }

  @Test
  void node_withIpv6Only_isProbedOverIpv6() {
    away(link("eth0", 2, OWNERS, "fe80::1/64"));

    assertThat(told).containsExactly("owner answers");
    assertThat(eth0.answers(ArpPacket.request(CLIENT, CLIENTS, ADDRESS))).hasSize(1);
  }

  @Test
  void twoSegments_eachHasItsHardwareAddress_alsoWhereOneIsShared() {
    MacAddress second = MacAddress.parse("02:00:00:00:00:77");
    Interface vlan = new Interface(link("ens3.7", 4, MINE, "10.7.0.10/16"));
    ports.add(vlan);
    kernel = Map.of(IpAddress.parse("192.0.2.1"), OWNERS, IpAddress.parse("10.7.0.1"), second);
    away(ETH0, link("eth1", 3, second, "10.7.0.1/16"));
    pass(400);

    assertThat(arp(eth0.answers(ArpPacket.request(CLIENT, CLIENTS, ADDRESS)).get(0)))
        .satisfies(arp -> assertThat(arp.senderHardware()).isEqualTo(OWNERS));
    IpAddress client = IpAddress.parse("10.7.0.50");
    assertThat(arp(vlan.answers(ArpPacket.request(CLIENT, client, ADDRESS)).get(0)))
        .satisfies(arp -> assertThat(arp.senderHardware()).isEqualTo(second));

    // The node's cable on that segment is unplugged, so the address is unanswered there.
    kernel = Map.of(IpAddress.parse("192.0.2.1"), OWNERS);
    pass(850);
    assertThat(told).containsExactly("owner answers", "owner is silent");
  }

  @Test
  void thisProcess_stallsBriefly_continues_stallsLonger_reportsTheOwnerSilent() {
    away(ETH0);
    now += 1_000 * MS;
    pass(1_000);
    assertThat(told).containsExactly("owner answers");

    now += 10_000 * MS;
    pass(10);
    assertThat(told).containsExactly("owner answers", "owner is silent");
  }

  @Test
  void speaker_isBack_isNoLongerAnsweredFor() {
    away(ETH0);
    standIn.update(List.of(), now);

    assertThat(eth0.answers(ArpPacket.request(CLIENT, CLIENTS, ADDRESS))).isEmpty();
    assertThat(standIn.pump(ports, now)).isEqualTo(Long.MAX_VALUE);
  }
}
