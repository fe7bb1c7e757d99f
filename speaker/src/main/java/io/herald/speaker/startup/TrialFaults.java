package io.herald.speaker.startup;

import io.herald.kubernetes.pods.PodList.Pod;
import io.herald.kubernetes.pods.PodUpdate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The faults that a speaker has after a rolling update and the other speakers do not have. A fault
 * belongs to a part of the speaker, such as FRR or a BGP session. It counts only if another speaker
 * is known to use the same part, and none reports a fault of it. An update is therefore not held up
 * by a fault that it has not caused, nor by speakers that cannot be reached.
 *
 * @param ofRevision the faults of parts that work only on speakers with another revision of the
 *     DaemonSet. These faults stop the update.
 * @param ofNode the faults of parts that work on another node with this revision. They do not stop
 *     the update, because the node's previous speaker probably had them too.
 */
record TrialFaults(List<String> ofRevision, List<String> ofNode) {
  static final TrialFaults NONE = new TrialFaults(List.of(), List.of());

  /**
   * Returns the faults that this speaker has and the others do not. The maps have the fault of each
   * part of a speaker, such as FRR, or an empty string if the part works.
   */
  static TrialFaults of(
      PodUpdate update, Map<String, String> own, Map<Pod, Map<String, String>> others) {
    List<String> ofRevision = new ArrayList<>();
    List<String> ofNode = new ArrayList<>();
    new TreeMap<>(own)
        .forEach(
            (part, fault) -> {
              // Do not compare with updated speakers that are not ready yet. If the update broke a
              // part on two of them, each would otherwise conclude that the update is not the
              // cause.
              List<Pod> users =
                  others.keySet().stream()
                      .filter(pod -> pod.ready() || !update.hasOwnRevision(pod))
                      .filter(pod -> others.getOrDefault(pod, Map.of()).containsKey(part))
                      .toList();
              boolean worksElsewhere =
                  !users.isEmpty()
                      && users.stream()
                          .allMatch(pod -> "".equals(others.getOrDefault(pod, Map.of()).get(part)));
              if (!fault.isEmpty() && worksElsewhere) {
                (users.stream().anyMatch(update::hasOwnRevision) ? ofNode : ofRevision)
                    .add(part + " (" + fault + ")");
              }
            });
    return new TrialFaults(ofRevision, ofNode);
  }
}
