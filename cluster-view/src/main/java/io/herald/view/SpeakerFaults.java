package io.herald.view;

import io.herald.model.problem.Fix;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Derives from a speaker's pod why the speaker fails, and what the operator should do about it. */
final class SpeakerFaults {

  private static final long NEEDED_BYTES = 200L << 20;

  /** Matches the ways to write a memory limit that can be below {@link #NEEDED_BYTES}. */
  private static final Pattern QUANTITY = Pattern.compile("(\\d{1,12})(m||k|Ki|M|Mi)");

  private static final Map<String, Double> UNITS =
      Map.of("m", 1e-3, "k", 1e3, "Ki", 1024.0, "M", 1e6, "Mi", 1024.0 * 1024);

  /** The states of a container that can start, but does not keep running. */
  private static final Set<String> RESTARTING = Set.of("", "CrashLoopBackOff", "Error");

  private SpeakerFaults() {}

  /**
   * Returns the evidence that a speaker lacks memory. Restarts with a low limit count too, because
   * a speaker that is short of memory can exit or fail its liveness probe before it is killed.
   */
  static Optional<String> lackOfMemory(SpeakerPod pod) {
    SpeakerPod.History history = pod.history();
    String limit = history.memoryLimit();
    if (history.outOfMemory()) {
      return Optional.of(
          "its speaker ran out of memory (OOMKilled) in the last 10 minutes, with "
              + (limit.isEmpty() ? "no memory limit" : "a memory limit of " + limit));
    }
    boolean crashes =
        !pod.ready() && history.restarts() > 0 && RESTARTING.contains(pod.notRunningReason());
    return crashes && isLow(limit)
        ? Optional.of(
            "its speaker has restarted %s and is not ready, with a memory limit of only %s"
                .formatted(history.restarts() == 1 ? "once" : history.restarts() + " times", limit))
        : Optional.empty();
  }

  private static boolean isLow(String limit) {
    Matcher quantity = QUANTITY.matcher(limit);
    return quantity.matches()
        && Long.parseLong(quantity.group(1)) * UNITS.getOrDefault(quantity.group(2), 1.0)
            < NEEDED_BYTES;
  }

  /** Returns the advice for a speaker that has failed. */
  static Fix ofFailed(SpeakerPod pod) {
    if (lackOfMemory(pod).isEmpty()) {
      return Fix.text(
          "run kubectl -n %s describe pod %s, and read that pod's logs"
              .formatted(pod.namespace(), pod.name()));
    }
    return pod.history().memoryLimit().isEmpty()
        ? Fix.edit(
            "free memory on that node, and raise resources.requests.memory in the DaemonSet %s/speaker"
                .formatted(pod.namespace()))
        : Fix.RAISE_MEMORY_LIMIT;
  }

  /**
   * Returns the advice for a speaker that does not respond. It names a firewall only if the pod is
   * ready, because the kubelet probes it from the same node.
   */
  static Fix ofSilent(SpeakerPod pod) {
    if (pod.isKnown() && (!pod.ready() || pod.history().outOfMemory())) {
      return ofFailed(pod);
    }
    return Fix.text(
        "let the API server and the other speakers reach TCP %d on the nodes; if that port is open, check whether the speaker is short of CPU time"
            .formatted(pod.port()));
  }
}
