package io.herald.speaker.simulation.kubernetes;

import io.herald.model.net.IpAddress;

/**
 * An entry of an EndpointSlice.
 *
 * @param address the pod's address as the API knows it, which is outdated after a reboot
 */
public record Endpoint(Pod pod, IpAddress address, boolean serving, boolean terminating) {
  public boolean ready() {
    return serving && !terminating;
  }
}
