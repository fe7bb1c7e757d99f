package io.herald.speaker.startup;

import io.herald.kubernetes.pods.PodList.Pod;
import io.herald.kubernetes.pods.PodUpdate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The faults of an updated speaker that the other speakers do not have. A fault counts only if
 * another speaker is known to use the same part, and none reports a fault of it. An update is
 * therefore not held up by a fault that it has not caused, nor by speakers that cannot be reached.
 *
 * @param ofRevision the faults of parts that work only with other revisions, which stop the update
 * @param ofNode the faults of parts that work on another node with this revision. They do not stop
 *     the update, because the node's previous speaker probably had them too.
 */
record TrialFaults(List<String> ofRevision, List<String> ofNode) {
  static final TrialFaults NONE = new TrialFaults(List.of(), List.of());

  /** Compares the results of {@link TrialChecks} for this speaker with those of the others. */
  static TrialFaults of(
      PodUpdate update, Map<String, String> own, Map<Pod, Map<String, String>> others) {
    List<String> ofRevision = new ArrayList<>();
    List<String> ofNode = new ArrayList<>();
    new TreeMap<>(own)
        .forEach(
            (part, fault) -> {
              // Leave out the speakers that are still in their own trial, so that two of them do
              // not excuse each other.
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
