package io.herald.health.liveness;

/** The result of a TLS handshake with another node's kubelet. */
public enum Kubelet {
  ANSWERS,
  /** The kernel accepts the connection, but the kubelet does not answer. */
  HANGS,
  /** Nothing listens on its port. */
  STOPPED,
  UNREACHABLE
}
