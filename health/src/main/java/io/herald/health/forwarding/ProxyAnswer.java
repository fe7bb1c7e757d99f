package io.herald.health.forwarding;

/** The result of one health check of this node's kube-proxy. */
public enum ProxyAnswer {
  HEALTHY,

  /** It does not report that it is healthy, but it runs beside an eBPF data plane. */
  RUNS,

  /** It does not report that it is healthy, and nothing on the node could replace it. */
  NONE,

  /** Its ports are closed, and the node has an eBPF data plane. */
  ONLY_EBPF
}
