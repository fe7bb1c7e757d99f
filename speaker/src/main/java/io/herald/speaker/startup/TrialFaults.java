package io.herald.speaker.startup;

import io.herald.kubernetes.pods.PodList.Pod;
import io.herald.kubernetes.pods.PodUpdate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The faults that a speaker has after a rolling update, and that the update may have caused. A
 * fault counts if its part works on at least half of the other speakers that are known to use it.
 * An update is therefore not held up by a fault that most speakers had before, nor by speakers that
 * cannot be reached. A missing permission always counts, because all revisions share one role.
 *
 * @param ofRevision the faults of parts that work on no ready speaker with this revision of the
 *     DaemonSet. These faults stop the update.
 * @param ofNode the faults of parts that work on another node with this revision. They do not stop
 *     the update, because the node's previous speaker probably had them too.
 */
record TrialFaults(List<Fault> ofRevision, List<Fault> ofNode) {
  static final TrialFaults NONE = new TrialFaults(List.of(), List.of());

  record Fault(SpeakerPart part, String reason) {
    @Override
    public String toString() {
      return part + " (" + reason + ")";
    }
  }

  /**
   * Compares this speaker's parts with those of the others. A map lacks the parts whose state is
   * unknown.
   */
  static TrialFaults of(
      PodUpdate update,
      Map<SpeakerPart, PartState> own,
      Map<Pod, Map<SpeakerPart, PartState>> others) {
    List<Fault> ofRevision = new ArrayList<>();
    List<Fault> ofNode = new ArrayList<>();
    for (SpeakerPart part : own.keySet().stream().sorted(SpeakerPart.ORDER).toList()) {
      if (own.get(part) instanceof PartState.Fails fails) {
        // Do not compare with updated speakers that are not ready yet. If the update broke a part
        // on two of them, each would otherwise conclude that the update is not the cause.
        List<Pod> users =
            others.keySet().stream()
                .filter(pod -> pod.ready() || !update.hasOwnRevision(pod))
                .filter(pod -> others.get(pod).containsKey(part))
                .toList();
        List<Pod> working =
            users.stream()
                .filter(pod -> others.get(pod).get(part).equals(PartState.WORKS))
                .toList();
        if (part.isShared() || (!working.isEmpty() && 2 * working.size() >= users.size())) {
          (working.stream().anyMatch(update::hasOwnRevision) ? ofNode : ofRevision)
              .add(new Fault(part, fails.reason()));
        }
      }
    }
    return new TrialFaults(ofRevision, ofNode);
  }
}
