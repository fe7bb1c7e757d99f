package io.herald.model.report;

import java.util.Locale;

/** Which pods of a Service answer the recent probes through one node. The best result is last. */
public enum PodReach {
  /** No pod answers. */
  SILENT,

  /** Only the node's own pods answer, and other probes are lost. */
  LOCAL_ONLY,

  /** The node's own pods answer, and there is no sign that it uses others. */
  LOCAL,

  /** A pod on another node answers. */
  REMOTE;

  /** A pod sends with a TTL of 64, and its own node and the probed one each subtract 1. */
  public static final int MAX_REMOTE_TTL = 62;

  /**
   * Whether probes are lost here that a node with the other result would not lose. Pods in the host
   * network always look local, so partial loss counts only against an answer of a remote pod.
   */
  public boolean isWorseThan(PodReach other) {
    return this == SILENT ? other != SILENT : this == LOCAL_ONLY && other == REMOTE;
  }

  /** The name in JSON. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
