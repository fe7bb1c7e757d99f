package io.herald.health.deadnodes.verdict;

/**
 * Says whether a node that has returned may have rebooted while it was silent. After a reboot only
 * its kubelet knows which pods work, so Herald must not mark them ready again.
 */
public enum Reboot {
  /**
   * The node has not rebooted, because heartbeats arrive from the same speaker process as before.
   */
  RULED_OUT,
  /**
   * The node runs no speaker and was silent for less than {@code SpeakerlessNodes.BRIEF_SILENCE}.
   * It has not rebooted if its kubelet answers, because a kubelet starts long after the kernel.
   */
  RULED_OUT_IF_KUBELET_ANSWERS,
  POSSIBLE
}
