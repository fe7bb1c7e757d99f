package io.herald.kubernetes.pods;

import io.herald.kubernetes.pods.PodList.Pod;
import java.util.List;

/**
 * A speaker's own pod and those of the other speakers during a rolling update of the DaemonSet,
 * that is, while some of them run from a different pod template.
 */
public record PodUpdate(Pod own, List<Pod> others) {

  public PodUpdate {
    others = List.copyOf(others);
  }

  public boolean hasOwnRevision(Pod other) {
    return other.revision().equals(own.revision());
  }

  /**
   * Returns whether this pod's revision has proved itself: other pods have it, all of them are
   * ready, and none of its pods has restarted.
   */
  public boolean isProven() {
    List<Pod> same = others.stream().filter(this::hasOwnRevision).toList();
    return own.restarts() == 0
        && !same.isEmpty()
        && same.stream().allMatch(pod -> pod.ready() && pod.restarts() == 0);
  }
}
