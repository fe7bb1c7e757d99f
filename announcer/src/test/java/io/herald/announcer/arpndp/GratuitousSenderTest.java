package io.herald.announcer.arpndp;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** These tests use virtual time. */
class GratuitousSenderTest {

  private static final long MILLI = 1_000_000;
  private static final IpAddress V4 = IpAddress.parse("192.168.1.210");
  private static final IpAddress V6 = IpAddress.parse("2001:db8::210");
  private static final IpAddress CLIENT = IpAddress.parse("192.168.1.3");
  private static final IpAddress SILENT = IpAddress.parse("192.168.1.4");
  private static final MacAddress CLIENT_MAC = MacAddress.parse("02:00:00:00:00:0c");

  private final RecordingPort port = new RecordingPort("eth0");
  private final List<Long> sentAt = new ArrayList<>();
  private final PacketCeiling ceiling = new PacketCeiling(0, 0);
  private GratuitousSender announcements = new GratuitousSender(Duration.ofSeconds(60), ceiling, 0);
  private long now;

  /** Advances time to {@code millis}, and records when each frame was sent. */
  private void runUntil(long millis) {
    while (true) {
      long next = announcements.pump(now);
      while (sentAt.size() < port.sent.size()) {
        sentAt.add(now / MILLI);
      }
      if (next > millis * MILLI) {
        now = millis * MILLI;
        return;
      }
      now = next;
    }
  }

  /** Announces an address that a probe has just found free, as in a takeover. */
  private WireEntry announce(IpAddress address) {
    ceiling.budget(address, port, now).probeEnded(new ArpBudget.Use(address, port), true, now);
    WireEntry answer = new WireEntry(address, LinkSelection.ALL);
    announcements.sync(address, answer, List.of(port), now);
    return answer;
  }

  private LongStream timesOf(EthernetFrame frame) {
    return LongStream.range(0, port.sent.size())
        .filter(i -> port.sent.get((int) i).equals(frame))
        .map(i -> sentAt.get((int) i));
  }

  /**
   * Asserts that the sender counts no address as moving. In that case the repeats of seven new
   * addresses are held to the ARP budget, and an eighth address lifts that limit.
   */
  private void assertNoAddressCountsAsMoving() {
    port.sent.clear();
    sentAt.clear();
    Stream.iterate(IpAddress.parse("10.0.0.0"), IpAddress::next)
        .limit(ArpBudget.FEW_ADDRESSES)
        .forEach(this::announce);
    runUntil(now / MILLI + 500);
    assertThat(port.sent).hasSize(ArpBudget.OWN_LIMIT);
    announce(IpAddress.parse("10.0.1.0"));
    runUntil(now / MILLI);
    assertThat(port.sent).hasSizeGreaterThan(ArpBudget.OWN_LIMIT + 1);
  }

  @Test
  void announced_followsTheSchedule() {
    WireEntry answer = announce(V4);
    runUntil(10_000);
    assertThat(timesOf(ArpPacket.gratuitousRequest(RecordingPort.MAC, V4)))
        .containsExactly(0L, 20L, 50L, 100L, 200L, 500L, 1000L, 2000L, 5000L);
    assertThat(timesOf(ArpPacket.gratuitousReply(RecordingPort.MAC, V4)))
        .containsExactly(0L, 1100L, 5000L);
    assertThat(port.sent).hasSize(12);
    assertThat(answer.stats().gratuitousSent()).isEqualTo(12);
  }

  @Test
  void announcedIpv6_followsTheScheduleWithoutReplyForm() {
    announce(V6);
    runUntil(10_000);
    EthernetFrame advertisement =
        NeighborAdvertisement.unsolicited(RecordingPort.MAC, RecordingPort.LINK_LOCAL, V6);
    assertThat(timesOf(advertisement))
        .containsExactly(0L, 20L, 50L, 100L, 200L, 500L, 1000L, 2000L, 5000L);
    assertThat(port.sent).containsOnly(advertisement);
  }

  @Test
  void rememberedClients_areAsked_untilTheyAcknowledge() {
    port.clients().remember(V4, new ClientCache.Client(CLIENT, CLIENT_MAC));
    port.clients().remember(V4, new ClientCache.Client(SILENT, CLIENT_MAC));
    WireEntry answer = announce(V4);
    runUntil(10);
    assertThat(answer.awaitsClientReplies).isTrue();
    announcements.acknowledged(answer, port, CLIENT);
    runUntil(10_000);
    assertThat(timesOf(ArpPacket.unicastRequest(RecordingPort.MAC, V4, CLIENT_MAC, CLIENT)))
        .containsExactly(0L);
    // The step at 200 ms has to wait, because the ARP budget of the first second is used up.
    assertThat(timesOf(ArpPacket.unicastRequest(RecordingPort.MAC, V4, CLIENT_MAC, SILENT)))
        .containsExactly(0L, 50L, 1100L, 1150L);
    assertThat(answer.stats().clientUpdatesSent()).isEqualTo(5);
    assertThat(answer.awaitsClientReplies).isFalse();
  }

  @Test
  void rememberedIpv6Client_isSolicitedFromTheAddress() {
    IpAddress client = IpAddress.parse("2001:db8::3");
    port.clients().remember(V6, new ClientCache.Client(client, CLIENT_MAC));
    announce(V6);
    runUntil(0);
    assertThat(port.sent)
        .contains(NeighborSolicitation.unicastRequest(RecordingPort.MAC, V6, CLIENT_MAC, client));
  }

  @Test
  void withdrawnButNotYetSynced_whatIsDueIsNotSent() {
    WireEntry answer = announce(V4);
    runUntil(10);
    port.sent.clear();
    answer.markWithdrawn();
    announcements.pump(2_000 * MILLI);
    assertThat(port.sent).isEmpty();
  }

  @Test
  void refreshNever_isSilentAfterTheSchedule() {
    announcements = new GratuitousSender(Duration.ZERO, ceiling, 0);
    announce(V4);
    runUntil(10_000);
    port.sent.clear();
    assertThat(announcements.pump(now + 3_600_000 * MILLI)).isEqualTo(Long.MAX_VALUE);
    assertThat(port.sent).isEmpty();
    assertNoAddressCountsAsMoving();
  }

  @Test
  void refresh_comesAboutEveryMinute_jittered() {
    announce(V4);
    runUntil(10_000);
    port.sent.clear();
    sentAt.clear();
    runUntil(10_000 + 100 * 60_000);
    long[] at = timesOf(ArpPacket.gratuitousRequest(RecordingPort.MAC, V4)).toArray();
    assertThat(at.length).isBetween(85, 120);
    assertThat(timesOf(ArpPacket.request(RecordingPort.MAC, RecordingPort.OWN_IPV4, V4)))
        .describedAs("a silent other host is asked for as often")
        .containsExactly(LongStream.of(at).boxed().toArray(Long[]::new));
    assertThat(port.sent).hasSize(2 * at.length);
    Set<Long> gaps = new HashSet<>();
    for (int i = 1; i < at.length; i++) {
      long gap = at[i] - at[i - 1];
      assertThat(gap).isBetween(45_000L, 75_001L);
      gaps.add(gap);
    }
    assertThat(gaps).hasSizeGreaterThan(50);
  }

  @Test
  void withdrawn_sendsNothingMore() {
    announce(V4);
    runUntil(60);
    int before = port.sent.size();
    announcements.sync(V4, null, List.of(port), now);
    runUntil(200_000);
    assertThat(port.sent).hasSize(before);
    assertNoAddressCountsAsMoving();
  }

  @Test
  void withdrawnAndAnnouncedAgain_restartsTheSeries() {
    announce(V4);
    runUntil(60);
    announcements.sync(V4, null, List.of(port), now);
    port.sent.clear();
    sentAt.clear();
    announce(V4);
    runUntil(90);
    assertThat(timesOf(ArpPacket.gratuitousRequest(RecordingPort.MAC, V4)))
        .containsExactly(60L, 80L);
  }

  @Test
  void announcementsStopped_sendsNothingMore() {
    WireEntry answer = announce(V4);
    runUntil(60);
    answer.update(answer.announced().withAnnouncementsStopped());
    announcements.sync(V4, answer, List.of(port), now);
    int before = port.sent.size();
    announcements.defend(answer, port, now);
    runUntil(200_000);
    assertThat(port.sent).hasSize(before);
  }

  @Test
  void syncWithoutChange_leavesTheSeriesAlone() {
    WireEntry answer = announce(V4);
    runUntil(60);
    announcements.sync(V4, answer, List.of(port), now);
    runUntil(10_000);
    assertThat(port.sent).hasSize(12);
  }

  @Test
  void carrierLost_endsTheSeries_andItsReturnStartsAnother() {
    WireEntry answer = announce(V4);
    runUntil(60);
    port.carrier(false);
    announcements.sync(V4, answer, List.of(port), now);
    runUntil(5000);
    assertThat(port.sent).hasSize(4);
    port.carrier(true);
    announcements.sync(V4, answer, List.of(port), now);
    runUntil(5020);
    assertThat(timesOf(ArpPacket.gratuitousRequest(RecordingPort.MAC, V4)))
        .containsExactly(0L, 20L, 50L, 5000L, 5020L);
  }

  @Test
  void selectionOfOneInterface_announcesThereOnly() {
    RecordingPort other = new RecordingPort("eth1");
    WireEntry answer = new WireEntry(V4, LinkSelection.of(List.of("eth1")));
    ceiling.budget(V4, other, now).probeEnded(new ArpBudget.Use(V4, other), true, now);
    announcements.sync(V4, answer, List.of(port, other), now);
    runUntil(10_000);
    assertThat(port.sent).isEmpty();
    assertThat(other.sent).hasSize(12);
  }

  @Test
  void restarted_restartsTheSeries() {
    WireEntry answer = announce(V4);
    runUntil(3000);
    announcements.restart(answer, List.of(port), now);
    // Without a probe, packets are reserved for 300 ms in case other addresses follow, so the
    // first repeat waits until the packets of 2000 ms have left the budget.
    runUntil(3300);
    assertThat(timesOf(ArpPacket.gratuitousRequest(RecordingPort.MAC, V4)))
        .containsSequence(2000L, 3000L, 3100L, 3300L);
  }

  @Test
  void conflict_isDefendedOnce_andRefreshesAnnounceOnlyAfterItHasEnded() {
    WireEntry answer = announce(V4);
    runUntil(6000);
    EthernetFrame gratuitous = ArpPacket.gratuitousRequest(RecordingPort.MAC, V4);

    for (int second = 6; second < 600; second += 40) {
      announcements.defend(answer, port, now);
      runUntil((second + 40) * 1000L);
    }
    assertThat(timesOf(gratuitous).filter(at -> at >= 6000)).containsExactly(6000L);

    runUntil(606_000 + 3 * 75_000);
    assertThat(timesOf(gratuitous).filter(at -> at > 6000)).isNotEmpty();
  }

  @Test
  void thousands_firstFramesComeFirst_repeatsAreSmoothed_noneIsForgotten() {
    IpAddress first = IpAddress.parse("10.0.0.0");
    List<WireEntry> answers =
        Stream.iterate(first, IpAddress::next).limit(3000).map(this::announce).toList();
    runUntil(0);
    assertThat(port.sent.subList(0, 3000))
        .isEqualTo(
            answers.stream()
                .map(a -> ArpPacket.gratuitousRequest(RecordingPort.MAC, a.address))
                .toList());
    assertThat(port.sent.size()).describedAs("repeats wait").isLessThanOrEqualTo(3100);
    runUntil(10_000);
    for (int second = 0; second < 10; second++) {
      long at = second;
      long inSecond = sentAt.stream().skip(3000).filter(t -> t / 1000 == at).count();
      assertThat(inSecond).isLessThanOrEqualTo(10_200);
    }
    for (int i = 0; i < answers.size(); i += 500) {
      IpAddress address = answers.get(i).address;
      assertThat(timesOf(ArpPacket.gratuitousReply(RecordingPort.MAC, address)).count())
          .isEqualTo(3);
      assertThat(timesOf(ArpPacket.gratuitousRequest(RecordingPort.MAC, address)).count())
          .isBetween(6L, 9L);
    }
  }
}
