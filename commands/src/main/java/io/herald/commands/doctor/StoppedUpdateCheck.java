package io.herald.commands.doctor;

import io.herald.kubernetes.pods.PodList;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.view.SharedProblems;
import io.herald.view.SpeakerPod;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Finds a rolling update that waits for a pod that does not become ready. It does no I/O. */
public final class StoppedUpdateCheck {
  /**
   * The age by which a new speaker pod should be ready, even after the longest trial period for
   * which it keeps itself unready.
   */
  private static final Duration MAX_START = Duration.ofMinutes(5);

  private StoppedUpdateCheck() {}

  /**
   * Returns a problem for each new speaker pod that blocks a rolling update by not becoming ready,
   * unless its speaker reports that itself. The problem is only a warning while the pod has just
   * begun to start, because it may still recover.
   */
  public static List<Problem> findings(PodList pods, Speakers speakers) {
    return pods.awaited().stream()
        .flatMap(pod -> speakers.all().stream().filter(v -> v.pod().name().equals(pod.name())))
        .flatMap(view -> finding(view).stream())
        .toList();
  }

  private static Optional<Problem> finding(SpeakerView view) {
    SpeakerPod pod = view.pod();
    List<String> codes = view.problems().stream().map(Problem::code).toList();
    boolean stopped =
        pod.isStuck() || codes.contains("InvalidSetting") || !pod.isYoungerThan(MAX_START);
    if (!stopped || codes.contains(ProblemCode.UPDATE_STOPPED.label())) {
      return Optional.empty();
    }
    String reason = pod.notRunningReason().isEmpty() ? "" : " (" + pod.notRunningReason() + ")";
    return Optional.of(
        SharedProblems.updateStopped(
                pod.node(), "its new pod " + pod.name() + " is not ready" + reason)
            .warningIf(pod.beingReplaced()));
  }
}
