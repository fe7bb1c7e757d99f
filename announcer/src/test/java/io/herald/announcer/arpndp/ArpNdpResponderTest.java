package io.herald.announcer.arpndp;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.LinkSelection;
import io.herald.packets.frame.ArpPacket;
import io.herald.packets.frame.EthernetFrame;
import io.herald.packets.frame.NeighborAdvertisement;
import io.herald.packets.frame.NeighborSolicitation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ArpNdpResponderTest {

  private static final MacAddress CLIENT = MacAddress.parse("02:00:00:00:00:0c");
  private static final MacAddress OTHER = MacAddress.parse("02:00:00:00:00:0d");
  private static final IpAddress CLIENT_V4 = IpAddress.parse("192.168.1.3");
  private static final IpAddress CLIENT_V6 = IpAddress.parse("2001:db8::3");
  private static final IpAddress V4 = IpAddress.parse("192.168.1.210");
  private static final IpAddress V6 = IpAddress.parse("2001:db8::210");
  private static final IpAddress STANDBY = IpAddress.parse("192.168.1.211");
  private static final IpAddress FOREIGN = IpAddress.parse("192.168.1.9");

  private final ConcurrentHashMap<IpAddress, WireEntry> answers = new ConcurrentHashMap<>();
  private final Set<IpAddress> watched = new HashSet<>(Set.of(STANDBY));
  private final List<String> events = new ArrayList<>();
  private final RecordingPort port = new RecordingPort("eth0");
  private final Set<MacAddress> speakers = new HashSet<>();
  private long now;
  private final ArpNdpResponder responder =
      new ArpNdpResponder(
          answers, watched::contains, speakers::contains, new Recorder(), () -> now);

  private final class Recorder implements ArpNdpResponder.Events {
    @Override
    public void claimed(FramePort on, IpAddress address, MacAddress mac, HolderEvidence evidence) {
      events.add(evidence + " " + address + " " + mac);
    }

    @Override
    public void acknowledged(FramePort on, WireEntry answer, IpAddress client) {
      events.add("acknowledged " + answer.address + " " + client);
    }

    @Override
    public void firstAnswer(FramePort on, WireEntry answer) {
      events.add("first " + answer.address);
    }
  }

  @BeforeEach
  void announce() {
    answers.put(V4, new WireEntry(V4, LinkSelection.ALL));
    answers.put(V6, new WireEntry(V6, LinkSelection.of(List.of("eth0"))));
  }

  private void receive(EthernetFrame frame) {
    responder.onFrame(port, frame.encode());
  }

  private static ArpPacket arp(EthernetFrame frame) {
    return (ArpPacket) frame.payload();
  }

  @Test
  void requestForAnAnnouncedAddress_isAnsweredByUnicast() {
    EthernetFrame request = ArpPacket.request(CLIENT, CLIENT_V4, V4);
    receive(request);
    receive(request);
    assertThat(port.sent)
        .containsOnly(
            new EthernetFrame(
                CLIENT,
                RecordingPort.MAC,
                new ArpPacket(ArpPacket.Operation.REPLY, RecordingPort.MAC, V4, CLIENT, CLIENT_V4)))
        .hasSize(2);
    assertThat(events).containsExactly("first " + V4);
    assertThat(answers.get(V4).stats()).isEqualTo(new AddressStats(2, 2, 0, 0, 0));
  }

  /**
   * Another node answers broadcast requests; a client that sends a unicast request already knows
   * this node.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void ownerRetiring_answersUnicastRequests_andBroadcastsOnlyTheSecondTime(boolean ipv4) {
    IpAddress address = ipv4 ? V4 : V6;
    AnnouncedAddress before = answers.get(address).announced();
    answers
        .get(address)
        .update(
            new AnnouncedAddress(
                before.claim(), before.assignment().retiring(true), before.since()));
    EthernetFrame question =
        ipv4
            ? ArpPacket.request(CLIENT, CLIENT_V4, V4)
            : NeighborSolicitation.request(CLIENT, CLIENT_V6, V6);
    speakers.add(OTHER);

    receive(question);
    assertThat(port.sent).as("asks everybody").isEmpty();
    receive(question.to(RecordingPort.MAC));
    assertThat(port.sent).as("asks us").hasSize(1);
    receive(question);
    assertThat(port.sent).as("heard twice at once").hasSize(1);
    now += Duration.ofSeconds(1).toNanos();
    receive(question);
    assertThat(port.sent).as("nobody has answered").hasSize(2);
    now += Duration.ofSeconds(30).toNanos();
    receive(question);
    assertThat(port.sent).as("later").hasSize(2);
    receive(ArpPacket.probe(CLIENT, V4));
    assertThat(port.sent).as("may it be taken?").hasSizeGreaterThan(2);
  }

  @Test
  void solicitationOfTheNewOwnersKernel_isIgnored_whileThisNodeStillAnswersClients() {
    IpAddress linkLocal = IpAddress.parse("fe80::d");
    EthernetFrame kernels = NeighborSolicitation.request(OTHER, linkLocal, V6);
    speakers.add(OTHER);
    receive(NeighborAdvertisement.unsolicited(OTHER, linkLocal, V6));

    receive(kernels);
    assertThat(port.sent).isEmpty();
    receive(NeighborSolicitation.request(CLIENT, CLIENT_V6, V6));
    assertThat(port.sent).as("a client").hasSize(1);
    now += Duration.ofSeconds(5).toNanos();
    receive(kernels);
    assertThat(port.sent).as("the other node has not kept the address").hasSize(2);
  }

  @Test
  void requestForAnotherAddress_isIgnored() {
    receive(ArpPacket.request(CLIENT, CLIENT_V4, FOREIGN));
    receive(ArpPacket.request(CLIENT, CLIENT_V4, STANDBY));
    receive(NeighborSolicitation.request(CLIENT, CLIENT_V6, CLIENT_V6.next()));
    assertThat(port.sent).isEmpty();
    assertThat(events).isEmpty();
  }

  @Test
  void requestOnAnInterfaceWhereItIsNotAnnounced_isIgnored() {
    RecordingPort elsewhere = new RecordingPort("eth1");
    responder.onFrame(elsewhere, NeighborSolicitation.request(CLIENT, CLIENT_V6, V6).encode());
    assertThat(elsewhere.sent).isEmpty();
  }

  @Test
  void requestSentToAnotherStation_isIgnored() {
    receive(ArpPacket.unicastRequest(CLIENT, CLIENT_V4, OTHER, V4));
    receive(NeighborSolicitation.unicastRequest(CLIENT, CLIENT_V6, OTHER, V6));
    assertThat(port.sent).isEmpty();
  }

  @Test
  void ownFrameComingBack_isIgnored() {
    receive(ArpPacket.gratuitousRequest(RecordingPort.MAC, V4));
    assertThat(events).isEmpty();
    assertThat(port.sent).isEmpty();
  }

  @Test
  void unicastRequest_isAnswered() {
    receive(ArpPacket.unicastRequest(CLIENT, CLIENT_V4, RecordingPort.MAC, V4));
    receive(NeighborSolicitation.unicastRequest(CLIENT, CLIENT_V6, RecordingPort.MAC, V6));
    assertThat(port.sent).hasSize(2);
  }

  @Test
  void probeOfAnotherHost_isAnsweredAndReportedAsAProbe() {
    receive(ArpPacket.probe(CLIENT, V4));
    assertThat(arp(port.sent.get(1)).targetProtocol()).isEqualTo(IpAddress.parse("0.0.0.0"));
    assertThat(events).containsExactly("PROBE " + V4 + " " + CLIENT, "first " + V4);
  }

  @Test
  void probingHost_firstGetsAUnicastRequestFromTheAddress() {
    receive(ArpPacket.probe(CLIENT, V4));
    receive(NeighborSolicitation.probe(CLIENT, V6));
    assertThat(List.of(port.sent.get(0), port.sent.get(2)))
        .containsExactly(
            ArpPacket.gratuitousRequest(RecordingPort.MAC, V4).to(CLIENT),
            NeighborSolicitation.request(RecordingPort.MAC, V6, V6).to(CLIENT));
  }

  @Test
  void requestFromTheAddress_isReportedAsAQuestionByTheOtherSpeaker() {
    RecordingPort owner = new RecordingPort("eth0", OTHER);
    ArpNdpResponder.sendLivenessSignal(owner, answers.get(V4), RecordingPort.MAC);
    ArpNdpResponder.sendLivenessSignal(owner, answers.get(V6), RecordingPort.MAC);
    owner.sent.forEach(this::receive);
    assertThat(events)
        .containsExactly("QUESTION " + V4 + " " + OTHER, "QUESTION " + V6 + " " + OTHER);
    assertThat(port.sent).isEmpty();
  }

  @Test
  void otherHostsAnnouncement_isAClaimAndNotAnswered() {
    receive(ArpPacket.gratuitousRequest(OTHER, V4));
    receive(ArpPacket.gratuitousReply(OTHER, V4));
    receive(ArpPacket.unicastRequest(OTHER, V4, CLIENT, CLIENT_V4));
    assertThat(events)
        .containsExactly(
            "QUESTION " + V4 + " " + OTHER,
            "ANSWER " + V4 + " " + OTHER,
            "ANSWER " + V4 + " " + OTHER);
    assertThat(port.sent).isEmpty();
  }

  @Test
  void otherHostsReplyToAClient_isAClaim() {
    receive(ArpPacket.reply(OTHER, arp(ArpPacket.request(CLIENT, CLIENT_V4, V4))));
    assertThat(events).containsExactly("ANSWER " + V4 + " " + OTHER);
  }

  @Test
  void claimOfAWatchedAddress_isReported() {
    receive(ArpPacket.gratuitousRequest(OTHER, STANDBY));
    receive(NeighborAdvertisement.unsolicited(OTHER, CLIENT_V6, V6));
    assertThat(events)
        .containsExactly("QUESTION " + STANDBY + " " + OTHER, "ANSWER " + V6 + " " + OTHER);
  }

  @Test
  void clientsReplyToOurRequest_isAnAcknowledgement_whileWeAsk() {
    ArpPacket asked = arp(ArpPacket.unicastRequest(RecordingPort.MAC, V4, CLIENT, CLIENT_V4));
    receive(ArpPacket.reply(CLIENT, asked));
    assertThat(events).isEmpty();
    answers.get(V4).awaitsClientReplies = true;
    answers.get(V6).awaitsClientReplies = true;
    receive(ArpPacket.reply(CLIENT, asked));
    receive(
        new EthernetFrame(
            RecordingPort.MAC,
            CLIENT,
            new NeighborAdvertisement(CLIENT_V6, V6, false, true, true, CLIENT_V6, null)));
    assertThat(events)
        .containsExactly(
            "acknowledged " + V4 + " " + CLIENT_V4, "acknowledged " + V6 + " " + CLIENT_V6);
  }

  @Test
  void solicitation_isAnsweredWithTheLinkLocalSourceSolicitedAndOverride() {
    receive(NeighborSolicitation.request(CLIENT, CLIENT_V6, V6));
    assertThat(port.sent)
        .containsExactly(
            new EthernetFrame(
                CLIENT,
                RecordingPort.MAC,
                new NeighborAdvertisement(
                    RecordingPort.LINK_LOCAL,
                    CLIENT_V6,
                    false,
                    true,
                    true,
                    V6,
                    RecordingPort.MAC)));
  }

  @Test
  void duplicateAddressDetection_isAnsweredToAll() {
    receive(NeighborSolicitation.probe(CLIENT, V6));
    assertThat(port.sent)
        .endsWith(
            NeighborAdvertisement.unsolicited(RecordingPort.MAC, RecordingPort.LINK_LOCAL, V6));
    assertThat(events).contains("PROBE " + V6 + " " + CLIENT);
  }

  @Test
  void duplicateAddressDetection_sentByUnicast_isAnsweredByUnicast() {
    receive(NeighborSolicitation.probe(CLIENT, V6).to(RecordingPort.MAC));
    assertThat(port.sent)
        .endsWith(
            NeighborAdvertisement.unsolicited(RecordingPort.MAC, RecordingPort.LINK_LOCAL, V6)
                .to(CLIENT));
  }

  @Test
  void askers_areRemembered_forAnnouncedAndWatchedAddresses() {
    receive(ArpPacket.request(CLIENT, CLIENT_V4, V4));
    receive(ArpPacket.request(CLIENT, CLIENT_V4, STANDBY));
    receive(ArpPacket.request(CLIENT, CLIENT_V4, FOREIGN));
    receive(ArpPacket.probe(CLIENT, STANDBY));
    receive(NeighborSolicitation.request(CLIENT, CLIENT_V6, V6));
    assertThat(port.clients().clientsOf(STANDBY, 9))
        .containsExactly(new ClientCache.Client(CLIENT_V4, CLIENT));
    assertThat(port.clients().clientsOf(V6, 9))
        .containsExactly(new ClientCache.Client(CLIENT_V6, CLIENT));
    assertThat(port.clients().clientsOf(V4, 9))
        .containsExactly(new ClientCache.Client(CLIENT_V4, CLIENT));
    assertThat(port.clients().clientsOf(FOREIGN, 9)).isEmpty();
  }

  @Test
  void interfaceThatYields_countsAndStaysSilent() {
    port.yielding = true;
    receive(ArpPacket.request(CLIENT, CLIENT_V4, V4));
    assertThat(port.sent).isEmpty();
    assertThat(answers.get(V4).stats().requestsReceived()).isEqualTo(1);
  }
}
