package io.herald.model.report;

import java.util.Locale;

/**
 * The state of a node's Cilium agent, according to its health endpoint. The agent programs the
 * Services if Cilium replaces kube-proxy.
 */
public enum CiliumAgent {
  /** The node has no Cilium, or its agent has not been checked yet. */
  UNKNOWN,
  HEALTHY,
  DOWN,
  /**
   * The agent is healthy, but its node has just booted. It may not have attached its eBPF programs
   * yet, which its health endpoint does not wait for.
   */
  STARTING;

  /** Returns the name of this state in JSON, such as {@code healthy}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
