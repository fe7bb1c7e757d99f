package io.herald.health.deadnodes.verdict;

/** Whether a node rebooted while it was silent. If so, only its kubelet knows which pods work. */
public enum Reboot {
  /** The same speaker process is heard again. */
  RULED_OUT,
  /** The silence was brief, and a kubelet starts long after its kernel. */
  RULED_OUT_IF_KUBELET_ANSWERS,
  POSSIBLE
}
