package io.herald.model.snapshot;

/**
 * The state of a Service's pod, as its EndpointSlices show it. A pod is identified by its IP
 * address, so a pod that has a new address after a reboot counts as another pod.
 */
public enum PodState {
  /** The pod gets new connections. */
  READY,
  /**
   * The pod is listed but not ready, because it is starting, failing its readiness probe,
   * terminating, or on a silent node. It keeps the connections that it has.
   */
  PRESENT
}
