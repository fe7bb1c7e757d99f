package io.herald.commands.install;

import static io.herald.commands.install.InstallFixtures.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the second generation of a DaemonSet with three pods. */
class RolloutStateTest {
  private static final String DAEMON_SET =
      """
      metadata: {generation: 2, annotations: {deprecated.daemonset.template.generation: '2'}}
      status: {desiredNumberScheduled: 3, observedGeneration: %d, currentNumberScheduled: %d,
        updatedNumberScheduled: %d, numberAvailable: %d}
      """;
  private static final String POD =
      """
      metadata: {name: p, labels: {pod-template-generation: '%d'}, %s}
      spec: {nodeName: a}
      status:
        containerStatuses: [{name: speaker, state: {waiting: {reason: %s}}}]
      """;

  @ParameterizedTest
  @CsvSource({
    "2, 3, 3, 3, true, false",
    "1, 3, 3, 3, false, true",
    "2, 2, 2, 2, false, true",
    "2, 3, 2, 3, false, false",
    "2, 3, 3, 2, false, false"
  })
  void rollout_isCompleteOnceEveryPodIsUpdatedAndAvailable(
      int observed,
      int scheduled,
      int updated,
      int available,
      boolean complete,
      boolean lacksPods) {
    var state =
        new RolloutState(
            yaml(DAEMON_SET.formatted(observed, scheduled, updated, available)), List.of());

    assertThat(state.isComplete()).isEqualTo(complete);
    assertThat(state.lacksPods()).isEqualTo(lacksPods);
  }

  @ParameterizedTest
  @CsvSource({
    "2, false, CrashLoopBackOff, true, false",
    "2, false, ErrImagePull, false, true",
    "2, false, ContainerCreating, false, false",
    "1, false, CrashLoopBackOff, false, false",
    "2, true, CrashLoopBackOff, false, false"
  })
  void onlyCurrentPods_failTheRollout(
      int generation, boolean deleted, String reason, boolean crashed, boolean lacksImage) {
    var pod =
        yaml(
            POD.formatted(
                generation, deleted ? "deletionTimestamp: '2020-01-01T00:00:00Z'" : "", reason));
    var state = new RolloutState(yaml(DAEMON_SET.formatted(2, 3, 1, 2)), List.of(pod));

    assertThat(state.crash().isPresent()).isEqualTo(crashed);
    assertThat(state.lacksImage()).isEqualTo(lacksImage);
    assertThat(state.startingNodes().contains("a")).isEqualTo(generation == 2 && !deleted);
  }
}
