package io.herald.health.forwarding;

import io.herald.model.report.DataPlane;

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
  CALICO_NOT_HEALTHY,

  /** The node has Cilium, and its kube-proxy reports that it is healthy. */
  CILIUM_HEALTHY,

  /**
   * Cilium itself serves kube-proxy's health port, which it does only if it replaces kube-proxy on
   * this node.
   */
  CILIUM_ALONE;

  boolean isHealthy() {
    return this == HEALTHY || this == CALICO_HEALTHY || this == CILIUM_HEALTHY;
  }

  /** Returns whether the node has Cilium, which may or may not replace kube-proxy. */
  boolean leavesCiliumOpen() {
    return dataPlane() == DataPlane.CILIUM_AND_KUBE_PROXY;
  }

  DataPlane dataPlane() {
    return switch (this) {
      case HEALTHY, NONE -> DataPlane.KUBE_PROXY;
      case CALICO_HEALTHY, CALICO_NOT_HEALTHY -> DataPlane.CALICO_EBPF;
      case CILIUM_HEALTHY, RUNS, ONLY_EBPF -> DataPlane.CILIUM_AND_KUBE_PROXY;
      case CILIUM_ALONE -> DataPlane.CILIUM;
    };
  }
}
