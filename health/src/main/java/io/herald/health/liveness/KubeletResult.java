package io.herald.health.liveness;

/** The result of a TLS handshake with another node's kubelet. */
public enum KubeletResult {
  ANSWERS,
  /**
   * The node's kernel accepts the connection, but the kubelet does not answer the TLS handshake.
   */
  HANGS,
  /** The node refuses the connection, because no process listens on the kubelet's port. */
  STOPPED,
  UNREACHABLE
}
