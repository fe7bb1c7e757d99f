package io.herald.model.report;

import java.util.Locale;

/**
 * Which pods of a Service have answered the recent TCP probes that were sent through one node. The
 * constants are ordered from the worst result to the best.
 */
public enum PodReach {
  /** No pod of the Service answers the probes through the node. */
  SILENT,

  /**
   * Only the probed node's own pods answer, and some probes are lost. This suggests that the node
   * cannot reach the pods on other nodes.
   */
  LOCAL_ONLY,

  /**
   * Only the probed node's own pods answer, but hardly any probes are lost. Nothing suggests that
   * the node sends connections to other nodes' pods at all.
   */
  LOCAL,

  /**
   * A pod on another node answers a probe through the probed node, so the pod network works there.
   */
  REMOTE;

  /**
   * The highest TTL with which a reply from a pod on another node arrives, which tells it from a
   * local pod's reply. A pod sends with a TTL of 64, and its own node and the probed node each
   * subtract 1.
   */
  public static final int MAX_REMOTE_TTL = 62;

  /**
   * Returns whether a node with this result loses probes that a node with the other result would
   * not lose. {@link #SILENT} is worse than every other result. {@link #LOCAL_ONLY} is worse only
   * than {@link #REMOTE}, because pods in the host network always look local, wherever they run.
   */
  public boolean isWorseThan(PodReach other) {
    return this == SILENT ? other != SILENT : this == LOCAL_ONLY && other == REMOTE;
  }

  /** Returns the name of this result in JSON, such as {@code local-only}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
