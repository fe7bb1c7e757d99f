package io.herald.kubernetes.pods;

import io.herald.kubernetes.pods.PodList.Pod;
import java.util.List;

/** A speaker's own pod and those of the other speakers, from which it judges a rolling update. */
public record PodUpdate(Pod own, List<Pod> others) {

  public PodUpdate {
    others = List.copyOf(others);
  }

  public boolean hasOwnRevision(Pod other) {
    return other.revision().equals(own.revision());
  }

  /** Returns whether no other speaker runs from a different pod template. */
  public boolean isLast() {
    return others.stream().allMatch(this::hasOwnRevision);
  }

  /**
   * Returns whether the DaemonSet revision of this speaker's pod is known to work. That is the case
   * if other pods run it, all of those are ready, and neither they nor this pod have restarted.
   */
  public boolean isProven() {
    List<Pod> same = others.stream().filter(this::hasOwnRevision).toList();
    return own.restarts() == 0
        && !same.isEmpty()
        && same.stream().allMatch(pod -> pod.ready() && pod.restarts() == 0);
  }
}
