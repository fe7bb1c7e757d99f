package io.herald.health.heartbeat;

import static io.herald.health.heartbeat.Heartbeats.at;
import static io.herald.health.heartbeat.PeerEvent.HOST_ANSWERED;
import static io.herald.health.heartbeat.PeerEvent.PORT_UNREACHABLE;
import static io.herald.health.heartbeat.PeerEvent.TICK;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests each transition of the state machine: the event, its time, and what is reported. Times are
 * in ms.
 */
class PeerStateTest {
  private static final InetSocketAddress PEER = at("192.168.1.12");
  private static final ClusterIdentity OURS = new ClusterIdentity(1, 1);
  private static final ClusterIdentity THEIRS = new ClusterIdentity(2, 2);
  private static final long ME = 7;
  private static final long FIRST = 100;
  private static final long SECOND = 200;
  private static final Observation ALIVE = new Observation.Alive(PEER, FIRST);
  private static final Observation LEAVING = new Observation.Leaving(PEER, FIRST);
  private static final LocalProcess SELF =
      new LocalProcess(ME, OURS, 50_000_000, Heartbeats.SETTINGS);

  private PeerState state = PeerState.initial(PEER, true);
  private final List<Observation> told = new ArrayList<>();
  private boolean sent;
  private boolean probed;

  @Test
  void received_firstHeartbeatWithoutEcho_isAskedToProveItself() {
    watch(0);
    heartbeat(10, FIRST, 1).echo(0, 0).arrives();

    assertThat(told).isEmpty();
    assertThat(sent).isTrue();
    assertThat(state.needsReply()).isTrue();
    assertThat(state.echo()).isEqualTo(new PeerState.Echo(FIRST, 1));
  }

  @Test
  void received_echoOfOurRecentNumber_isAlive() {
    meet();

    assertThat(told).containsExactly(ALIVE);
    assertThat(sent).isFalse();
    assertThat(state.needsReply()).isFalse();
  }

  @Test
  void received_echoOlderThanASecond_provesNothing() {
    watch(0);
    heartbeat(5000, FIRST, 1).echo(ME, 3_900_000).arrives();

    assertThat(told).isEmpty();
    assertThat(sent).isTrue();
  }

  @Test
  void received_echoOfAFutureNumber_provesNothing() {
    watch(0);
    heartbeat(5000, FIRST, 1).echo(ME, 6_000_000).arrives();

    assertThat(told).isEmpty();
  }

  @Test
  void received_echoOfOurFormerProcess_provesNothing() {
    watch(0);
    heartbeat(10, FIRST, 1).echo(ME + 1, 9_000).arrives();

    assertThat(told).isEmpty();
  }

  @Test
  void received_ownIncarnation_isReflectedAndIgnored() {
    watch(0);
    heartbeat(10, ME, 1).arrives();

    assertThat(told).isEmpty();
    assertThat(sent).isFalse();
  }

  @Test
  void tick_withinDeadline_reportsNothing() {
    meet();
    step(TICK, 509);

    assertThat(told).containsExactly(ALIVE);
  }

  @Test
  void tick_afterDeadline_suspectsSilenceOnce() {
    meet();
    step(TICK, 400);
    step(TICK, 510);
    step(TICK, 561);

    assertThat(told).containsExactly(ALIVE, suspected(FIRST, Suspicion.SILENT));
  }

  @Test
  void tick_silentForAWhile_probesTheNodeOnceAnInterval() {
    List<Long> probes = new ArrayList<>();
    meet();
    for (long at = 10; at < 510; at += 10) {
      step(TICK, at);
      if (probed) {
        probes.add(at);
      }
    }

    // The node is probed in the last three intervals before the deadline, at up to twice the rate
    // of real ticks.
    assertThat(probes).startsWith(280L).hasSize(5);
  }

  @Test
  void tick_firstProbeSentLate_getsTwoIntervalsToBeAnswered() {
    meet();
    step(TICK, 510);
    assertThat(probed).isTrue();
    step(TICK, 609);
    assertThat(told).containsExactly(ALIVE);
    step(TICK, 610);

    assertThat(told).containsExactly(ALIVE, suspected(FIRST, Suspicion.SILENT));
  }

  @Test
  void hostAnswers_repeatedly_suspectsAStalledProcessAfterTheLongDeadline() {
    meet();
    for (long at = 360; at < 1510; at += 50) {
      step(TICK, at);
      step(HOST_ANSWERED, at + 1);
      assertThat(told).containsExactly(ALIVE);
    }
    step(TICK, 1510);

    assertThat(told).containsExactly(ALIVE, suspected(FIRST, Suspicion.STALLED));
  }

  @Test
  void hostAnswers_thenFallsSilentToo_isDeadOneDeadlineLater() {
    meet();
    step(TICK, 360);
    step(HOST_ANSWERED, 361);
    step(TICK, 660);
    step(HOST_ANSWERED, 661);
    step(TICK, 1077);
    assertThat(told).containsExactly(ALIVE);
    step(TICK, 1078);

    assertThat(told).containsExactly(ALIVE, suspected(FIRST, Suspicion.SILENT));
  }

  @Test
  void hostAnswers_isProbedTwicePerDeadline_becauseItsQueueIsNotDrained() {
    int probes = 0;
    meet();
    for (long at = 10; at < 1510; at += 50) {
      step(TICK, at);
      probes += probed ? 1 : 0;
      if (probed) {
        step(HOST_ANSWERED, at + 1);
      }
    }

    assertThat(told).containsExactly(ALIVE);
    assertThat(probes).isEqualTo(5);
  }

  @Test
  void hostAnswers_processSendsAHeartbeatAgain_restartsTheDeadline() {
    meet();
    step(TICK, 500);
    step(HOST_ANSWERED, 501);
    heartbeat(700, FIRST, 2).arrives();
    step(TICK, 1100);
    step(TICK, 1199);
    assertThat(told).containsExactly(ALIVE);
    step(TICK, 1200);

    assertThat(told).containsExactly(ALIVE, suspected(FIRST, Suspicion.SILENT));
  }

  @Test
  void hostAnswers_processIsGone_isStillDeadAtOnce() {
    meet();
    step(TICK, 400);
    step(HOST_ANSWERED, 401);
    step(PORT_UNREACHABLE, 410);
    step(PORT_UNREACHABLE, 411);

    assertThat(told).containsExactly(ALIVE, suspected(FIRST, Suspicion.PORT_UNREACHABLE));
  }

  @Test
  void hostAnswers_withoutAProbe_changesNothing() {
    meet();
    step(HOST_ANSWERED, 100);

    assertThat(state.silence().host()).isEqualTo(HostProbe.NONE);
  }

  @Test
  void ownStall_afterTheNodeAnswered_probesItAgain() {
    meet();
    step(TICK, 400);
    step(HOST_ANSWERED, 401);
    stall(2400, 3000);

    assertThat(state.silence().host()).isEqualTo(HostProbe.NONE);
  }

  @Test
  void tick_peerWithLongInterval_isSuspectedAfterFiveSixthsOfFiveIntervals() {
    watch(0);
    heartbeat(10, FIRST, 1).interval(200).arrives();
    step(TICK, 700);
    step(TICK, 843);
    assertThat(told).containsExactly(ALIVE);
    step(TICK, 844);

    assertThat(told).containsExactly(ALIVE, suspected(FIRST, Suspicion.SILENT));
  }

  @Test
  void tick_neverHeard_staysUnknown() {
    watch(0);
    step(TICK, 60_000);
    step(PORT_UNREACHABLE, 60_001);
    step(PORT_UNREACHABLE, 60_002);

    assertThat(told).isEmpty();
    assertThat(state.status()).isEqualTo(PeerStatus.UNKNOWN);
  }

  @Test
  void received_afterSuspicion_isAliveAgain() {
    meet();
    step(TICK, 400);
    step(TICK, 600);
    heartbeat(2000, FIRST, 2).arrives();

    assertThat(told).containsExactly(ALIVE, suspected(FIRST, Suspicion.SILENT), ALIVE);
  }

  @Test
  void received_replayAfterDeath_doesNotReviveThePeer() {
    meet();
    heartbeat(60, FIRST, 2).arrives();
    step(TICK, 500);
    step(TICK, 700);
    told.clear();
    heartbeat(800, FIRST, 2).arrives();
    heartbeat(810, FIRST, 1).arrives();

    assertThat(told).isEmpty();
    assertThat(state.status()).isEqualTo(PeerStatus.DEAD);
  }

  @Test
  void received_knownProcessThatEchoesAnother_isChallengedAndNotTrusted() {
    meet();
    heartbeat(400, FIRST, 2).echo(ME + 1, 399_000).arrives();
    assertThat(sent).isTrue();
    assertThat(state.needsReply()).isTrue();
    step(TICK, 400);
    step(TICK, 510);

    assertThat(told).containsExactly(ALIVE, suspected(FIRST, Suspicion.SILENT));
  }

  @Test
  void received_knownProcessThatForgotUs_isTrustedOnceItEchoesUsAgain() {
    meet();
    heartbeat(400, FIRST, 2).echo(0, 0).arrives();
    heartbeat(401, FIRST, 3).arrives();
    step(TICK, 900);

    assertThat(told).containsExactly(ALIVE);
    assertThat(state.needsReply()).isFalse();
  }

  @Test
  void unreachable_once_asksAndWaits() {
    meet();
    step(PORT_UNREACHABLE, 60);

    assertThat(sent).isTrue();
    assertThat(state.needsReply()).isTrue();
    assertThat(told).containsExactly(ALIVE);
  }

  @Test
  void unreachable_twice_isDead() {
    meet();
    step(PORT_UNREACHABLE, 60);
    step(PORT_UNREACHABLE, 61);

    assertThat(told).containsExactly(ALIVE, suspected(FIRST, Suspicion.PORT_UNREACHABLE));
  }

  @Test
  void unreachable_onceAndNoHeartbeatSince_isDead() {
    meet();
    step(PORT_UNREACHABLE, 60);
    step(TICK, 79);
    assertThat(told).containsExactly(ALIVE);
    step(TICK, 80);

    assertThat(told).containsExactly(ALIVE, suspected(FIRST, Suspicion.PORT_UNREACHABLE));
  }

  @Test
  void unreachable_followedByAHeartbeat_isForgotten() {
    meet();
    step(PORT_UNREACHABLE, 60);
    heartbeat(61, FIRST, 2).arrives();
    step(TICK, 100);
    step(PORT_UNREACHABLE, 110);

    assertThat(told).containsExactly(ALIVE);
  }

  @Test
  void ownStall_aliveAndRefused_getsANewGracePeriod() {
    meet();
    step(PORT_UNREACHABLE, 60);
    stall(2400, 3000);
    step(TICK, 3400);
    step(TICK, 3499);
    assertThat(told).containsExactly(ALIVE);
    step(TICK, 3500);

    assertThat(told).containsExactly(ALIVE, suspected(FIRST, Suspicion.SILENT));
  }

  @Test
  void ownStall_secondInOneSilence_postponesTheVerdictByItsLength() {
    meet();
    stall(2400, 3000);
    step(TICK, 3300);
    stall(1000, 4350);
    step(TICK, 4350);
    assertThat(probed).isTrue();
    step(TICK, 4416);
    assertThat(told).containsExactly(ALIVE);
    step(TICK, 4417);

    assertThat(told).containsExactly(ALIVE, suspected(FIRST, Suspicion.SILENT));
  }

  @Test
  void ownStall_secondInOneSilence_keepsTheAnswerOfTheNodeValid() {
    meet();
    stall(2400, 3000);
    step(TICK, 3300);
    step(HOST_ANSWERED, 3301);
    stall(1000, 4500);
    step(TICK, 4500);
    step(TICK, 4700);

    assertThat(told).containsExactly(ALIVE);
  }

  @Test
  void ownStall_firstSinceAHeartbeat_restartsTheDeadlineAgain() {
    meet();
    stall(2400, 3000);
    heartbeat(3010, FIRST, 50).arrives();
    stall(200, 3500);

    assertThat(state.silence().heardAt()).isEqualTo(3_500_000_000L);
  }

  private void stall(long millis, long until) {
    step(new PeerEvent.OwnStall(millis * 1_000_000), until);
  }

  @Test
  void ownStall_suspected_staysSuspected() {
    meet();
    step(TICK, 400);
    step(TICK, 600);
    stall(2400, 3000);

    assertThat(state.status()).isEqualTo(PeerStatus.DEAD);
  }

  @Test
  void received_newIncarnationUnverified_isOnlyChallenged() {
    meet();
    heartbeat(100, SECOND, 1).echo(0, 0).arrives();

    assertThat(told).containsExactly(ALIVE);
    assertThat(sent).isTrue();
    assertThat(state.needsReply()).isTrue();
  }

  @Test
  void received_newIncarnationVerified_meansTheOldProcessIsDead() {
    meet();
    heartbeat(100, SECOND, 1).arrives();

    assertThat(told)
        .containsExactly(
            ALIVE,
            suspected(FIRST, Suspicion.NEW_INCARNATION),
            new Observation.Alive(PEER, SECOND));
  }

  @Test
  void received_retiredIncarnation_isNeverTrustedAgain() {
    meet();
    heartbeat(100, SECOND, 1).arrives();
    told.clear();
    heartbeat(110, FIRST, 900_000).arrives();

    assertThat(told).isEmpty();
    assertThat(sent).isFalse();
    assertThat(state.incarnation()).isEqualTo(SECOND);
  }

  @Test
  void received_newIncarnationAfterSuspicion_isJustAlive() {
    meet();
    step(TICK, 400);
    step(TICK, 700);
    told.clear();
    heartbeat(800, SECOND, 1).arrives();

    assertThat(told).containsExactly(new Observation.Alive(PEER, SECOND));
  }

  @Test
  void received_leaving_isReportedOnceAndCanBeRevoked() {
    meet();
    heartbeat(60, FIRST, 2).leaving().arrives();
    heartbeat(110, FIRST, 3).leaving().arrives();
    heartbeat(160, FIRST, 4).arrives();

    assertThat(told).containsExactly(ALIVE, LEAVING, ALIVE);
  }

  @Test
  void unreachable_afterLeaving_isDead() {
    meet();
    heartbeat(60, FIRST, 2).leaving().arrives();
    step(PORT_UNREACHABLE, 160);
    step(PORT_UNREACHABLE, 161);

    assertThat(told).containsExactly(ALIVE, LEAVING, suspected(FIRST, Suspicion.PORT_UNREACHABLE));
  }

  @Test
  void received_foreignCluster_isReportedOncePerIdentity() {
    meet();
    heartbeat(60, FIRST, 2).cluster(THEIRS).arrives();
    heartbeat(110, FIRST, 3).cluster(THEIRS).arrives();
    heartbeat(160, FIRST, 4).cluster(OURS).arrives();
    heartbeat(210, FIRST, 5).cluster(ClusterIdentity.NONE).arrives();
    heartbeat(260, FIRST, 6).cluster(THEIRS).arrives();

    Observation foreign = new Observation.ForeignCluster(PEER, THEIRS);
    assertThat(told).containsExactly(ALIVE, foreign, foreign);
  }

  @Test
  void received_unlistedPeerWithTheKey_isUnknown() {
    state = PeerState.initial(PEER, false);
    heartbeat(10, FIRST, 1).cluster(THEIRS).arrives();

    assertThat(told)
        .containsExactly(
            new Observation.Unlisted(PEER, FIRST), new Observation.ForeignCluster(PEER, THEIRS));
  }

  @Test
  void received_subscription_linksUntilItEndsOrExpires() {
    step(new PeerEvent.Watch(false), 0);
    heartbeat(10, FIRST, 1).subscribe().arrives();
    assertThat(state.linked(ms(10_009))).isTrue();
    assertThat(state.linked(ms(10_010))).isFalse();
    heartbeat(60, FIRST, 2).arrives();

    assertThat(state.linked(ms(61))).isFalse();
  }

  @Test
  void tick_unwatched_isForgottenAndReported() {
    step(new PeerEvent.Watch(false), 0);
    heartbeat(10, FIRST, 1).arrives();
    step(TICK, 6_510);
    assertThat(state.status()).isEqualTo(PeerStatus.ALIVE);
    step(TICK, 6_511);

    assertThat(state.status()).isEqualTo(PeerStatus.UNKNOWN);
    assertThat(told).containsExactly(ALIVE, new Observation.Expired(PEER));
  }

  @Test
  void watch_peerHeardLongAgo_beginsWithANewGracePeriod() {
    step(new PeerEvent.Watch(false), 0);
    heartbeat(10, FIRST, 1).arrives();
    watch(2000);
    step(TICK, 2499);

    assertThat(told).containsExactly(ALIVE);
  }

  private void watch(long at) {
    step(new PeerEvent.Watch(true), at);
  }

  private void meet() {
    watch(0);
    heartbeat(10, FIRST, 1).arrives();
  }

  private void step(PeerEvent event, long atMillis) {
    PeerState.Step step = state.step(event, ms(atMillis), SELF);
    state = step.next();
    sent = step.send();
    probed = step.probe();
    told.addAll(step.observations());
  }

  private static long ms(long millis) {
    return millis * 1_000_000;
  }

  private static Observation suspected(long incarnation, Suspicion reason) {
    return new Observation.Suspected(PEER, incarnation, reason);
  }

  /** Returns a heartbeat with a valid, recent echo unless the test overrides it. */
  private Arriving heartbeat(long atMillis, long incarnation, long sequence) {
    return new Arriving(atMillis, incarnation, sequence);
  }

  private final class Arriving {
    private final long at;
    private final long incarnation;
    private final long sequence;
    private long echoIncarnation = ME;
    private long echoSequence;
    private ClusterIdentity cluster = OURS;
    private int interval = 50;
    private boolean leaving;
    private boolean subscribe;

    Arriving(long at, long incarnation, long sequence) {
      this.at = at;
      this.incarnation = incarnation;
      this.sequence = sequence;
      this.echoSequence = at * 1000 - 1;
    }

    Arriving echo(long echoedIncarnation, long echoedSequence) {
      echoIncarnation = echoedIncarnation;
      echoSequence = echoedSequence;
      return this;
    }

    Arriving cluster(ClusterIdentity identity) {
      cluster = identity;
      return this;
    }

    Arriving interval(int millis) {
      interval = millis;
      return this;
    }

    Arriving leaving() {
      leaving = true;
      return this;
    }

    Arriving subscribe() {
      subscribe = true;
      return this;
    }

    void arrives() {
      Heartbeat heartbeat =
          new Heartbeat(
              PEER,
              cluster,
              incarnation,
              sequence,
              echoIncarnation,
              echoSequence,
              interval,
              leaving,
              subscribe,
              false);
      step(new PeerEvent.Received(heartbeat), at);
    }
  }
}
