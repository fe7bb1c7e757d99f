package io.herald.announcer.arpndp;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.packets.frame.ArpPacket;
import io.herald.packets.frame.EthernetFrame;
import io.herald.packets.frame.NeighborSolicitation;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** These tests use virtual time. */
class AddressProbesTest {

  private static final long MILLI = 1_000_000;
  private static final IpAddress V4 = IpAddress.parse("192.168.1.210");
  private static final IpAddress V6 = IpAddress.parse("2001:db8::210");
  private static final MacAddress OTHER_HOST = MacAddress.parse("02:00:00:00:00:0d");
  private static final MacAddress SPEAKER = MacAddress.parse("02:00:00:00:00:0b");

  private static final long WAIT = ProbePlan.TAKEOVER.lastWait().toNanos();

  private final AddressProbes probes = new AddressProbes(new PacketCeiling(0, 0));
  private final RecordingPort port = new RecordingPort("eth0");

  private CompletableFuture<ProbeResult> start(IpAddress address, ProbePlan plan) {
    CompletableFuture<ProbeResult> result = new CompletableFuture<>();
    probes.start(address, List.of(port), plan, result, 0);
    return result;
  }

  @Test
  void noAnswer_isFreeAfterTheProbePlansTimeout() {
    CompletableFuture<ProbeResult> result = start(V4, ProbePlan.FIRST_CLAIM);
    assertThat(probes.pump(0)).isEqualTo(100 * MILLI);
    assertThat(probes.pump(100 * MILLI)).isEqualTo(150 * MILLI);
    assertThat(port.sent)
        .containsExactly(
            ArpPacket.probe(RecordingPort.MAC, V4), ArpPacket.probe(RecordingPort.MAC, V4));
    assertThat(result).isNotDone();
    assertThat(probes.pump(150 * MILLI)).isEqualTo(Long.MAX_VALUE);
    assertThat(result).isCompletedWithValue(new ProbeResult.Free(V4));
    assertThat(probes.isProbing(V4)).isFalse();
  }

  @Test
  void ipv6_isProbedByDuplicateAddressDetection() {
    start(V6, ProbePlan.TAKEOVER);
    assertThat(probes.pump(0)).isEqualTo(WAIT);
    assertThat(port.sent).containsExactly(NeighborSolicitation.probe(RecordingPort.MAC, V6));
  }

  @Test
  void hostAnswers_isHeldImmediately() {
    CompletableFuture<ProbeResult> result = start(V4, ProbePlan.FIRST_CLAIM);
    CompletableFuture<ProbeResult> other = start(V6, ProbePlan.FIRST_CLAIM);
    probes.pump(0);
    ProbeResult.Held otherHost =
        new ProbeResult.Held(V4, OTHER_HOST, "eth0", false, HolderEvidence.ANSWER);
    probes.claimed(new RecordingPort("eth1"), otherHost, 0);
    assertThat(result).describedAs("heard where nobody probes").isNotDone();
    probes.claimed(port, otherHost, 0);
    assertThat(result).isCompletedWithValue(otherHost);
    assertThat(other).isNotDone();
    assertThat(probes.isProbing(V4)).isFalse();
    assertThat(probes.isProbing(V6)).isTrue();
  }

  private static ProbeResult.Held speaker(IpAddress address, HolderEvidence evidence) {
    return new ProbeResult.Held(address, SPEAKER, "eth0", true, evidence);
  }

  @Test
  void speakerAsksFromTheAddress_isHeldImmediately() {
    CompletableFuture<ProbeResult> result = start(V4, ProbePlan.TAKEOVER);
    probes.pump(0);
    probes.claimed(port, speaker(V4, HolderEvidence.QUESTION), MILLI);
    assertThat(result).isCompletedWithValue(speaker(V4, HolderEvidence.QUESTION));
  }

  @Test
  void onlyAnswersOnASpeakersBehalf_speakerIsProbedOnceByUnicast_andWaitedFor() {
    CompletableFuture<ProbeResult> result = start(V4, ProbePlan.TAKEOVER);
    probes.pump(0);
    probes.claimed(port, speaker(V4, HolderEvidence.ANSWER), MILLI);
    probes.claimed(port, speaker(V4, HolderEvidence.ANSWER), 2 * MILLI);
    assertThat(port.sent)
        .containsExactly(
            ArpPacket.probe(RecordingPort.MAC, V4),
            ArpPacket.probe(RecordingPort.MAC, V4).to(SPEAKER));

    assertThat(probes.pump(MILLI + WAIT)).isEqualTo(2 * MILLI + WAIT);
    assertThat(result).isNotDone();
    probes.pump(2 * MILLI + WAIT);
    assertThat(result).isCompletedWithValue(speaker(V4, HolderEvidence.ANSWER));
  }

  /** After a pause, the timer can fire before the capture thread has read a timely reply. */
  @Test
  void waitEndsLate_isRepeatedOnce_soThatABufferedReplyCounts() {
    CompletableFuture<ProbeResult> answered = start(V4, ProbePlan.TAKEOVER);
    CompletableFuture<ProbeResult> unanswered = start(V6, ProbePlan.TAKEOVER);
    probes.pump(0);

    assertThat(probes.pump(60 * MILLI)).isEqualTo(60 * MILLI + WAIT);
    probes.claimed(port, speaker(V4, HolderEvidence.QUESTION), 61 * MILLI);
    probes.pump(120 * MILLI);

    assertThat(answered).isCompletedWithValue(speaker(V4, HolderEvidence.QUESTION));
    assertThat(unanswered).isCompletedWithValue(new ProbeResult.Free(V6));
  }

  @Test
  void knownOwner_isAlsoProbedByUnicastImmediately() {
    start(V4, ProbePlan.TAKEOVER.withUnicastTo(Set.of(SPEAKER)));
    probes.pump(0);
    EthernetFrame probe = ArpPacket.probe(RecordingPort.MAC, V4);
    assertThat(port.sent).containsExactly(probe, probe.to(SPEAKER));
  }

  @Test
  void speakerFoundRecently_isProbedByUnicastFirst_thenByBroadcast() {
    start(V6, ProbePlan.TAKEOVER);
    probes.pump(0);
    probes.claimed(port, speaker(V6, HolderEvidence.QUESTION), 0);
    port.sent.clear();

    CompletableFuture<ProbeResult> again = new CompletableFuture<>();
    probes.start(V6, List.of(port), ProbePlan.TAKEOVER, again, 500 * MILLI);
    assertThat(probes.pump(500 * MILLI)).isEqualTo(500 * MILLI + WAIT);
    EthernetFrame probe = NeighborSolicitation.probe(RecordingPort.MAC, V6);
    assertThat(port.sent).containsExactly(probe.to(SPEAKER));

    assertThat(probes.pump(500 * MILLI + WAIT)).isEqualTo(500 * MILLI + 2 * WAIT);
    assertThat(port.sent).containsExactly(probe.to(SPEAKER), probe);
    probes.pump(500 * MILLI + 2 * WAIT);
    assertThat(again).isCompletedWithValue(new ProbeResult.Free(V6));
  }

  @Test
  void speakerFoundLongAgo_isNotWaitedFor() {
    start(V4, ProbePlan.TAKEOVER);
    probes.pump(0);
    probes.claimed(port, speaker(V4, HolderEvidence.QUESTION), 0);
    port.sent.clear();

    probes.start(V4, List.of(port), ProbePlan.TAKEOVER, new CompletableFuture<>(), 60_000 * MILLI);
    probes.pump(60_000 * MILLI);
    assertThat(port.sent).containsExactly(ArpPacket.probe(RecordingPort.MAC, V4));
  }

  @Test
  void speakerStillAnswersForOtherAddresses_isWaitedFor() {
    start(V6, ProbePlan.TAKEOVER);
    CompletableFuture<ProbeResult> result = start(V4, ProbePlan.TAKEOVER);
    probes.pump(0);
    probes.claimed(port, speaker(V6, HolderEvidence.QUESTION), 10 * MILLI);

    assertThat(probes.pump(WAIT)).isEqualTo(10 * MILLI + WAIT);
    assertThat(result).isNotDone();
    probes.pump(10 * MILLI + WAIT);
    assertThat(result).isCompletedWithValue(new ProbeResult.Free(V4));
  }

  private static final IpAddress SECOND = V4.next();
  private static final ProbePlan SHARED =
      ProbePlan.TAKEOVER.with(ProbePlan.Economy.SHARED).withUnicastTo(Set.of(SPEAKER));

  @Test
  void ownerIsGone_probesForOneAddressServeForTheOther() {
    CompletableFuture<ProbeResult> first = start(V4, SHARED);
    probes.pump(0);
    CompletableFuture<ProbeResult> second = start(SECOND, SHARED);
    probes.pump(5 * MILLI);

    probes.pump(WAIT);
    assertThat(first).isCompletedWithValue(new ProbeResult.Free(V4));
    assertThat(second).isNotDone();
    probes.pump(5 * MILLI + WAIT);
    assertThat(second).isCompletedWithValue(new ProbeResult.Free(SECOND));
    assertThat(port.sent).hasSize(2);
  }

  @ParameterizedTest
  @EnumSource(names = {"QUESTION", "ANSWER"})
  void ownerRepliesForOneAddress_theOtherIsProbedByItself(HolderEvidence evidence) {
    start(V4, SHARED);
    probes.pump(0);
    CompletableFuture<ProbeResult> second = start(SECOND, SHARED);
    probes.pump(0);
    probes.claimed(port, speaker(V4, evidence), 10 * MILLI);
    probes.pump(10 * MILLI);

    assertThat(port.sent).contains(ArpPacket.probe(RecordingPort.MAC, SECOND));
    probes.pump(WAIT);
    assertThat(second).isNotDone();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "another owner,     02:00:00:00:00:0d, SHARED, 0",
    "an outdated plan,  02:00:00:00:00:0b, NONE,   0",
    "a later takeover,  02:00:00:00:00:0b, SHARED, 101"
  })
  void probesAreNotShared(String with, String owner, ProbePlan.Economy economy, long millis) {
    start(V4, SHARED);
    probes.pump(0);
    start(SECOND, SHARED.with(economy).withUnicastTo(Set.of(MacAddress.parse(owner))));
    probes.pump(millis * MILLI);
    assertThat(port.sent).contains(ArpPacket.probe(RecordingPort.MAC, SECOND));
  }

  @Test
  void noInterface_notProbed() {
    CompletableFuture<ProbeResult> result = new CompletableFuture<>();
    probes.start(V4, List.of(), ProbePlan.TAKEOVER, result, 0);
    assertThat(result.join()).isInstanceOf(ProbeResult.NotProbed.class);
  }

  @Test
  void closed_notProbed() {
    CompletableFuture<ProbeResult> result =
        start(V4, new ProbePlan(1, Duration.ZERO, Duration.ofHours(1)));
    probes.pump(0);
    probes.close();
    assertThat(result.join()).isInstanceOf(ProbeResult.NotProbed.class);
  }
}
