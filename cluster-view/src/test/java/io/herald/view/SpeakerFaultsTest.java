package io.herald.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpeakerFaultsTest {

  @ParameterizedTest
  @CsvSource({
    // Ready, why it does not run, restarts, OOMKilled, the limit, and a part of the advice.
    "true,  '',               0, false, 100Mi,     TCP 8558",
    "true,  '',               3, false, 100Mi,     TCP 8558",
    "true,  '',               1, true,  320Mi,     limits.memory",
    "false, '',               2, false, 100Mi,     limits.memory",
    "false, CrashLoopBackOff, 2, false, 134217728, limits.memory",
    "false, CrashLoopBackOff, 2, true,  '',        requests.memory",
    "false, CrashLoopBackOff, 2, false, 320Mi,     describe pod",
    "false, CrashLoopBackOff, 2, false, 1Gi,       describe pod",
    "false, ImagePullBackOff, 2, false, 100Mi,     describe pod",
    "false, '',               0, false, 100Mi,     describe pod",
  })
  void advice_namesOnlyACauseThatThePodPointsTo(
      boolean ready, String reason, long restarts, boolean killed, String limit, String advice) {
    var history = new SpeakerPod.History(Instant.EPOCH, killed, limit, false, restarts);
    var pod = new SpeakerPod("ns", "p", "n1", 8558, ready, reason, "", false, history);

    assertThat(SpeakerFaults.ofSilent(pod).toString()).contains(advice);
    assertThat(SpeakerFaults.lackOfMemory(pod).isPresent()).isEqualTo(advice.endsWith("memory"));
  }
}
