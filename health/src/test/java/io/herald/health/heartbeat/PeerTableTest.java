package io.herald.health.heartbeat;

import static io.herald.health.heartbeat.Heartbeats.at;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Several tables that talk to each other over a simulated network in virtual time. */
class PeerTableTest {
  private static final InetSocketAddress A = at("192.168.1.1");
  private static final InetSocketAddress B = at("192.168.1.2");
  private static final InetSocketAddress C = at("192.168.1.3");

  private final VirtualNetwork network = new VirtualNetwork(1);

  @BeforeEach
  void threeNodesMeet() {
    for (InetSocketAddress node : List.of(A, B, C)) {
      network.start(node, Heartbeats.SETTINGS);
    }
    watchEachOther(A, B, C);
    network.run(200);
    assertThat(network.told(A)).containsExactlyInAnyOrder(alive(B), alive(C));
    network.forgetTold();
  }

  @Test
  void steadyState_threeNodes_reportsNothingAndSendsOneHeartbeatPerLinkAndInterval() {
    long before = network.sent(A);
    network.run(10_000);

    assertThat(network.told(A)).isEmpty();
    assertThat(network.sent(A) - before).isBetween(398L, 402L);
  }

  /** Each node then wakes once per interval, not once per peer. */
  @Test
  void steadyState_startedAtAnyMoment_allSendAtTheSameTime() {
    for (int phase = 1; phase < 50; phase += 6) {
      VirtualNetwork lan = new VirtualNetwork(phase);
      lan.start(A, HeartbeatSettings.DEFAULTS);
      lan.run(phase);
      lan.start(B, HeartbeatSettings.DEFAULTS);
      lan.run(31);
      lan.start(C, HeartbeatSettings.DEFAULTS);
      for (InetSocketAddress node : List.of(A, B, C)) {
        Set<InetSocketAddress> others = new HashSet<>(List.of(A, B, C));
        others.remove(node);
        lan.table(node).peersChanged(PeerSet.watchAll(others), lan.now(node));
      }
      lan.run(1000);
      for (long before = lan.sent(A); lan.sent(A) == before; ) {
        lan.run(1);
      }
      lan.run(10);

      List<Long> spoke =
          Stream.of(A, B, C).map(node -> spokeAt(lan, node, node.equals(A) ? B : A)).toList();
      assertThat(Collections.max(spoke) - Collections.min(spoke))
          .as("microseconds between them, started %d ms apart", phase)
          .isLessThan(2000);
    }
  }

  /**
   * Returns when a node sent its last heartbeat, in microseconds. The node numbers its heartbeats
   * by its clock.
   */
  private static long spokeAt(VirtualNetwork lan, InetSocketAddress node, InetSocketAddress peer) {
    return lan.lastHeartbeat(node, peer).sequence() + (lan.now(A) - lan.now(node)) / 1000;
  }

  @Test
  void killed_processGoneNodeAlive_isReportedWithinAnInterval() {
    network.kill(B);
    network.run(55);

    assertThat(network.told(A))
        .containsExactly(new Observation.Suspected(B, 2, Suspicion.PORT_UNREACHABLE));
  }

  @Test
  void powerOff_nothingAnswers_isReportedWithinDeadlineAndInterval() {
    network.powerOff(B);
    network.run(365);
    assertThat(network.told(A)).isEmpty();
    network.run(57);

    assertThat(network.told(A)).containsExactly(new Observation.Suspected(B, 2, Suspicion.SILENT));
  }

  @Test
  void powerOff_atAnyMomentBetweenTwoTicks_isReportedByTheDeadline() {
    for (int phase = 0; phase < 50; phase += 5) {
      VirtualNetwork lan = new VirtualNetwork(phase);
      lan.start(A, HeartbeatSettings.DEFAULTS);
      lan.run(phase);
      lan.start(B, HeartbeatSettings.DEFAULTS);
      lan.table(A).peersChanged(PeerSet.watchAll(Set.of(B)), lan.now(A));
      lan.table(B).peersChanged(PeerSet.watchAll(Set.of(A)), lan.now(B));
      lan.run(1000);
      lan.powerOff(B);
      lan.run(212);

      assertThat(lan.told(A))
          .as("ticks %d ms apart", phase)
          .endsWith(new Observation.Suspected(B, 2, Suspicion.SILENT));
    }
  }

  @Test
  void restarted_atOnce_isReportedWithinMilliseconds() {
    network.powerOff(B);
    network.start(B, Heartbeats.SETTINGS);
    network.table(B).peersChanged(PeerSet.watchAll(Set.of(A, C)), network.now(B));
    network.run(5);

    assertThat(network.told(A))
        .containsExactly(
            new Observation.Suspected(B, 2, Suspicion.NEW_INCARNATION),
            new Observation.Alive(B, 4));
  }

  @Test
  void paused_oneSecond_nodeAnswersMeanwhile_isNotSuspected() {
    network.pause(B, 1400);
    network.run(4000);

    assertThat(network.told(A)).isEmpty();
    assertThat(network.told(B)).isEmpty();
  }

  @Test
  void paused_twoSeconds_isSuspectedOnceAndSuspectsNoPeerWhenItResumes() {
    network.pause(B, 2000);
    network.run(1560);
    assertThat(network.told(A)).containsExactly(new Observation.Suspected(B, 2, Suspicion.STALLED));
    network.run(2500);

    assertThat(network.told(A))
        .containsExactly(new Observation.Suspected(B, 2, Suspicion.STALLED), alive(B));
    assertThat(network.told(B)).isEmpty();
    assertThat(network.table(B).stalls()).isEqualTo(1);
  }

  @Test
  void powerOff_whilePaused_isReportedWithinADeadline() {
    network.pause(B, 2000);
    network.run(800);
    network.powerOff(B);
    network.run(505);

    assertThat(network.told(A)).containsExactly(new Observation.Suspected(B, 2, Suspicion.SILENT));
  }

  @ParameterizedTest(name = "paused for {0} ms in every {1}")
  @CsvSource({"130, 250, 3", "200, 350, 3", "300, 350, 6", "340, 350, 9", "1000, 1100, 4"})
  void powerOff_survivorsAreStarved_isReportedLater(int pause, int period, int periods) {
    for (int phase = 0; phase < 50; phase += 7) {
      VirtualNetwork lan = new VirtualNetwork(phase);
      List<InetSocketAddress> all = List.of(A, B, C);
      all.forEach(node -> lan.start(node, HeartbeatSettings.DEFAULTS));
      all.forEach(
          node -> lan.table(node).peersChanged(PeerSet.watchAll(Set.copyOf(all)), lan.now(node)));
      lan.run(1000 + phase);
      lan.forgetTold();
      lan.powerOff(B);
      for (int i = 0; i < periods; i++) {
        lan.pause(A, pause);
        lan.pause(C, pause);
        lan.run(period);
      }

      assertThat(List.of(lan.told(A), lan.told(C)))
          .containsOnly(List.of(new Observation.Suspected(B, 2, Suspicion.SILENT)));
    }
  }

  @Test
  void paused_watcherIsStarved_isSuspectedOnlyAfterTheLongerDeadline() {
    network.pause(B, 10_000);
    for (int period = 0; period < 20; period++) {
      assertThat(period > 5 || network.told(A).isEmpty()).isTrue();
      network.pause(A, 200);
      network.run(350);
    }

    assertThat(network.told(A)).containsExactly(new Observation.Suspected(B, 2, Suspicion.STALLED));
  }

  @Test
  void leaving_isReportedAtOnce() {
    network.table(B).setLeaving(true, network.now(B));
    network.run(2);

    assertThat(network.told(A)).containsExactly(new Observation.Leaving(B, 2));
  }

  @Test
  void watchedByOneSide_bothDirectionsFlowAndOnlyTheWatcherJudges() {
    network.table(A).peersChanged(new PeerSet(Set.of(B), Set.of()), network.now(A));
    network.table(C).peersChanged(PeerSet.EMPTY, network.now(C));
    network.run(500);
    long before = network.sent(A);
    network.run(1000);
    assertThat(network.sent(A) - before).isBetween(19L, 21L);
    network.powerOff(A);
    network.run(1000);

    assertThat(network.told(B)).contains(new Observation.Suspected(A, 1, Suspicion.SILENT));
  }

  @Test
  void unlinked_listedPeers_getHeartbeatsAndTwoClustersFindEachOther() {
    network.powerOff(C);
    network.table(A).peersChanged(new PeerSet(Set.of(B), Set.of()), network.now(A));
    network.table(B).peersChanged(new PeerSet(Set.of(A), Set.of()), network.now(B));
    network.table(A).cluster(new ClusterIdentity(1, 1), network.now(A));
    network.table(B).cluster(new ClusterIdentity(2, 2), network.now(B));
    network.run(2100);

    assertThat(network.told(A))
        .contains(new Observation.ForeignCluster(B, new ClusterIdentity(2, 2)));
    assertThat(network.told(B))
        .contains(new Observation.ForeignCluster(A, new ClusterIdentity(1, 1)));
    network.run(10_000); // until C's subscription expired
    long before = network.sent(A);
    network.run(20_000);

    assertThat(network.sent(A) - before).as("a greeting every 2 s, and answers").isBetween(8L, 32L);
  }

  @Test
  @Tag("scale")
  void manyLinks_intervalGrowsWithinThePacketBudget() {
    VirtualNetwork large = new VirtualNetwork(2);
    HeartbeatSettings settings = Heartbeats.SETTINGS;
    Set<InetSocketAddress> all = new HashSet<>();
    for (int i = 1; i <= 100; i++) {
      all.add(at("10.0.0." + i));
      large.start(at("10.0.0." + i), settings);
    }
    all.forEach(
        node -> {
          Set<InetSocketAddress> others = new HashSet<>(all);
          others.remove(node);
          large.table(node).peersChanged(PeerSet.watchAll(others), large.now(node));
        });
    large.run(500);
    InetSocketAddress first = at("10.0.0.1");
    large.forgetTold();
    long before = large.sent(first);
    large.run(1000);

    assertThat(large.sent(first) - before).isBetween(900L, 1100L);
    assertThat(large.told(first)).isEmpty();
  }

  @Test
  void received_fromAnAddressItDoesNotName_isRejected() {
    Heartbeat heartbeat =
        new Heartbeat(B, ClusterIdentity.NONE, 99, 1, 1, 1, 50, false, false, false);

    assertThat(network.table(A).received(C, heartbeat, network.now(A)))
        .isEqualTo(Rejection.WRONG_ADDRESS);
  }

  @Test
  void received_replayOfARecordedHeartbeat_changesNothing() {
    Heartbeat recorded = network.lastHeartbeat(B, A);
    network.run(200);
    assertThat(network.table(A).received(B, recorded, network.now(A)))
        .isEqualTo(Rejection.REPLAYED);
    network.powerOff(B);
    network.run(1000);
    network.forgetTold();
    network.table(A).received(B, recorded, network.now(A));
    network.run(100);

    assertThat(network.told(A)).isEmpty();
  }

  @Test
  void received_replayOfAHeartbeatForAnotherNode_doesNotKeepADeadPeerAlive() {
    Heartbeat recorded = network.lastHeartbeat(B, C);
    assertThat(recorded.sequence()).isGreaterThan(network.lastHeartbeat(B, A).sequence());
    network.powerOff(B);
    network.run(400);
    network.table(A).received(B, recorded, network.now(A));
    network.run(105);

    assertThat(network.told(A)).containsExactly(new Observation.Suspected(B, 2, Suspicion.SILENT));
  }

  @Test
  void peersChanged_listedAgain_reconnectWithinMillisecondsAndThePeerNoticesNothing() {
    network.table(B).peersChanged(PeerSet.EMPTY, network.now(B));
    network.table(B).peersChanged(PeerSet.watchAll(Set.of(A, C)), network.now(B));
    network.run(10);
    assertThat(network.told(B)).containsExactlyInAnyOrder(alive(A), alive(C));
    network.run(1000);

    assertThat(network.told(A)).isEmpty();
  }

  @Test
  void received_recordedBeforeOurRestart_provesNothing() {
    Heartbeat recorded = network.lastHeartbeat(B, A);
    network.powerOff(A);
    network.powerOff(B);
    network.powerOff(C);
    network.start(A, Heartbeats.SETTINGS);
    network.table(A).peersChanged(PeerSet.watchAll(Set.of(B)), network.now(A));
    network.table(A).received(B, recorded, network.now(A));
    network.run(500);

    assertThat(network.told(A)).isEmpty();
  }

  @Test
  void unlisted_moreThanAreRemembered_areStillAnswered() {
    for (int i = 0; i < 2 * PeerTable.MAX_UNLISTED; i++) {
      InetSocketAddress other = at("10.1." + i / 256 + "." + i % 256);
      Heartbeat heartbeat =
          new Heartbeat(other, ClusterIdentity.NONE, 99 + i, 1, 0, 0, 50, false, false, true);
      network.table(A).received(other, heartbeat, network.now(A));
    }

    assertThat(network.table(A).peers(network.now(A))).hasSize(2);
  }

  private void watchEachOther(InetSocketAddress... nodes) {
    for (InetSocketAddress node : nodes) {
      Set<InetSocketAddress> others = new HashSet<>(List.of(nodes));
      others.remove(node);
      network.table(node).peersChanged(PeerSet.watchAll(others), network.now(node));
    }
  }

  private Observation alive(InetSocketAddress peer) {
    return new Observation.Alive(peer, network.incarnation(peer));
  }
}
