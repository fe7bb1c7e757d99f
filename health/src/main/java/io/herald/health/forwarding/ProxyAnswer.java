package io.herald.health.forwarding;

/** The result of one health check of this node's kube-proxy. */
public enum ProxyAnswer {
  HEALTHY,

  /**
   * The node has Cilium, and kube-proxy runs beside it: one of its ports is open, but it does not
   * report that it is healthy.
   */
  RUNS,

  /**
   * The health port of kube-proxy is closed or reports a failure, and the node has no eBPF data
   * plane that could replace it.
   */
  NONE,

  /**
   * The health and metrics ports of kube-proxy are closed, and the node has Cilium, which may have
   * replaced it.
   */
  ONLY_EBPF,

  /**
   * The node has Calico's eBPF data plane, whose agent reports on kube-proxy's health port that it
   * is healthy.
   */
  CALICO_HEALTHY,

  /**
   * The node has Calico's eBPF data plane, and kube-proxy's health port is closed or reports a
   * failure.
   */
  CALICO_NOT_HEALTHY
}
