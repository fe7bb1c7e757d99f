package io.herald.health.liveness;

import static io.herald.model.testing.Takeovers.address;
import static io.herald.model.testing.Takeovers.passing;
import static io.herald.model.testing.Takeovers.plan;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how long the standby "b" needs until the failure of the owner "a" may move an address. */
class ProofTest {
  private static final long TICK_MILLIS = 100;
  private static final long LIMIT_MILLIS = 20_000;

  private long now;
  private final NodeStates nodes =
      new NodeStates("b", true, TakeoverTiming.waitingFor(Duration.ZERO), () -> now);

  private void start(boolean connectionsSurvive) {
    nodes.reports(Map.of("a", passing("a"), "b", passing("b", connectionsSurvive ? "a" : "c")));
    nodes.planned(plan(address("a", "b")));
    nodes.watch(Set.of("a"));
    nodes.heartbeat("a", HeartbeatStatus.HEARD, 1);
    probeKubelets(KubeletResult.ANSWERS);
  }

  private void testKubeletPorts(boolean open) {
    for (int tick = 0; tick < 2; tick++) {
      nodes.awaitingConfirmation().forEach(report -> nodes.kubeletPort(report.node(), open));
    }
  }

  private void probeKubelets(KubeletResult result) {
    nodes.kubeletsToProbe().forEach(node -> nodes.kubelet(node.node(), result));
  }

  private long millisUntil(Predicate<NodeView> condition, KubeletResult kubelet) {
    long millis = 0;
    for (; millis < LIMIT_MILLIS; millis += TICK_MILLIS) {
      probeKubelets(kubelet);
      if (condition.test(nodes.view())) {
        break;
      }
      now += Duration.ofMillis(TICK_MILLIS).toNanos();
    }
    return millis;
  }

  @Test
  void silence_isProvenAfterFiveSeconds_whichBeginAgainWhenTheNodeReturns() {
    start(false);
    nodes.heartbeat("a", HeartbeatStatus.SILENT, 0);
    nodes.view();
    now += Duration.ofSeconds(4).toNanos();
    nodes.heartbeat("a", HeartbeatStatus.HEARD, 1);
    assertThat(nodes.view().outages()).isEmpty();

    nodes.heartbeat("a", HeartbeatStatus.SILENT, 0);
    assertThat(millisUntil(view -> view.hasFailed("a"), KubeletResult.UNREACHABLE)).isEqualTo(5000);
  }

  @Test
  void standInRepliesAreDropped_missingSpeakerIsReplacedAtOnce_untilItIsBack() {
    start(false);
    nodes.heartbeat("a", HeartbeatStatus.LEAVING, 1);
    nodes.standInRepliesDropped("a");
    assertThat(nodes.view().status("a")).isEqualTo(NodeStatus.LEAVING);

    nodes.heartbeat("a", HeartbeatStatus.NO_PROCESS, 0);
    assertThat(nodes.view().status("a")).isEqualTo(NodeStatus.NODE_DOWN);
    assertThat(nodes.view().isUnproven("a")).isFalse();
    assertThat(nodes.states().get("a").standsIn(now)).as("its own replies may arrive").isTrue();

    nodes.heartbeat("a", HeartbeatStatus.HEARD, 1);
    nodes.standInRepliesDropped("a");
    nodes.heartbeat("a", HeartbeatStatus.NO_PROCESS, 0);
    assertThat(nodes.view().status("a")).isEqualTo(NodeStatus.SPEAKER_DOWN);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # case                        | harmless | stalled | kubelet | forwarding | ms
          stopped                       | true     | false   | STOPPED | DEGRADED   | 500
          stopped, without rules        | false    | false   | STOPPED | DEGRADED   | 5000
          hung                          | true     | true    | HANGS   | PASSING    | 900
          hung, without rules           | false    | true    | HANGS   | PASSING    | 7000
          busy with a new speaker       | true     | false   | HANGS   | PASSING    | 7000
          only the speaker hangs        | true     | true    | ANSWERS | PASSING    | 20000
          probes lost                   | true     | false   | ANSWERS | FAILING    | 0
          probes lost, without rules    | false    | false   | ANSWERS | FAILING    | 5000
          """)
  void nodeWithoutASpeaker_failsSooner_ifTheMoveIsHarmless(
      String name,
      boolean harmless,
      boolean stalled,
      KubeletResult kubelet,
      ForwardingResult forwarding,
      long millis) {
    start(harmless);
    nodes.heartbeat("a", HeartbeatStatus.NO_PROCESS, 0);
    if (stalled) {
      nodes.stalled("a");
    }
    nodes.forwarding(Map.of("a", forwarding));

    assertThat(millisUntil(view -> !view.failures().isEmpty(), kubelet)).isEqualTo(millis);
    assertThat(nodes.view().hasFailed("a"))
        .as("the failure is proven, so that pods may be marked")
        .isEqualTo(millis >= 5000 && millis < LIMIT_MILLIS);
  }

  /** The standby stops reporting that it reaches the owner, because that fails the check. */
  @Test
  void hungNode_staysFailed_whenTheReportsNoLongerShowThatTheMoveIsHarmless() {
    start(true);
    nodes.heartbeat("a", HeartbeatStatus.NO_PROCESS, 0);
    nodes.stalled("a");
    millisUntil(view -> !view.failures().isEmpty(), KubeletResult.HANGS);

    nodes.reports(Map.of("a", passing("a"), "b", passing("b")));

    assertThat(millisUntil(view -> view.failures().isEmpty(), KubeletResult.HANGS))
        .isEqualTo(LIMIT_MILLIS);
  }

  /** Each silence of the node lasts 4 s. The result is the first one that proves a failure. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the node is mostly silent,       500,  false, 8",
    "it is silent for half the time,  4000, false, 8",
    "it is mostly up,                 5000, false, 0",
    "this node's own link flaps,      500,  true,  0"
  })
  void briefSilences_addUpToProof(String name, long upMillis, boolean cutOff, int proving) {
    start(false);
    int first = 0;
    for (int silence = 1; silence <= 30 && first == 0; silence++) {
      if (cutOff) {
        nodes.lostContact();
        nodes.lanChecked(OwnConnectivity.Lan.SILENT);
      }
      nodes.heartbeat("a", HeartbeatStatus.SILENT, 0);
      nodes.view();
      now += Duration.ofSeconds(4).toNanos();
      first = nodes.view().hasFailed("a") ? silence : 0;
      nodes.heartbeat("a", HeartbeatStatus.HEARD, 1);
      nodes.view();
      now += Duration.ofMillis(upMillis).toNanos();
    }

    assertThat(first).isEqualTo(proving);
  }

  @Test
  void briefSilenceOfANodeWithoutASpeaker_endsWhenItsKubeletAnswers() {
    start(false);
    nodes.heartbeat("a", HeartbeatStatus.NO_PROCESS, 0);
    for (int silence = 0; silence < 2; silence++) {
      nodes.neighborProbe("a", false);
      assertThat(nodes.view().status("a")).isEqualTo(NodeStatus.NODE_DOWN);
      now += Duration.ofSeconds(2).toNanos();
      testKubeletPorts(false);
      nodes.declaredDead(Set.of("a"));
      now += Duration.ofSeconds(2).toNanos();

      testKubeletPorts(true);

      assertThat(nodes.view().outages().get("a").speakerOnly()).isTrue();
      assertThat(nodes.view().status("a")).isEqualTo(NodeStatus.SPEAKER_DOWN);
    }
  }

  @Test
  void nodeWithoutASpeaker_whoseKubeletAnswersButNotItsLanPort_recoversOnlyOnce() {
    start(false);
    nodes.heartbeat("a", HeartbeatStatus.NO_PROCESS, 0);
    for (int round = 0; round < 2; round++) {
      nodes.neighborProbe("a", false);
      nodes.view();
      testKubeletPorts(true);
      nodes.view();
    }

    assertThat(millisUntil(view -> !view.isUnproven("a"), KubeletResult.ANSWERS)).isEqualTo(5000);
    assertThat(nodes.view().status("a")).isEqualTo(NodeStatus.NODE_DOWN);
  }

  @Test
  void restartedSpeaker_endsTheProofThatItsNodeHasFailed() {
    start(false);
    nodes.heartbeat("a", HeartbeatStatus.SILENT, 0);
    nodes.neighborProbe("a", false);
    millisUntil(view -> view.hasFailed("a"), KubeletResult.UNREACHABLE);
    nodes.heartbeat("a", HeartbeatStatus.HEARD, 2);
    assertThat(nodes.view().isUnproven("a")).as("a takeover does not wait again").isFalse();

    nodes.heartbeat("a", HeartbeatStatus.SILENT, 0);
    nodes.declaredDead(Set.of("a"));

    assertThat(nodes.view().hasFailed("a")).isFalse();
  }

  @Test
  void nodeThatDiesWhileItsSpeakerIsDown_needsItsOwnProof() {
    start(false);
    nodes.heartbeat("a", HeartbeatStatus.NO_PROCESS, 0);
    assertThat(millisUntil(view -> view.hasFailed("a"), KubeletResult.ANSWERS))
        .isEqualTo(LIMIT_MILLIS);

    nodes.declaredDead(Set.of("a"));

    assertThat(millisUntil(view -> view.hasFailed("a"), KubeletResult.UNREACHABLE)).isEqualTo(5000);
  }
}
