package io.herald.health.forwarding;

/** The result of one health check of this node's kube-proxy. */
public enum ProxyAnswer {
  HEALTHY,

  /** It does not report that it is healthy, but it runs beside Cilium. */
  RUNS,

  /** It does not report that it is healthy, and nothing on the node could replace it. */
  NONE,

  /** Its ports are closed, and the node has Cilium's eBPF data plane. */
  ONLY_EBPF,

  /** The node has Calico's eBPF data plane, whose agent reports on kube-proxy's health port. */
  CALICO_HEALTHY,

  /** The node has Calico's eBPF data plane, and the health port is closed or reports a failure. */
  CALICO_NOT_HEALTHY
}
