package io.herald.health.forwarding;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.ProbeTarget;

/**
 * One Service address and port, probed through one interface of another node. This is the key of a
 * probe history. It omits the nodes that run the Service's pods, so the history survives when the
 * pods move.
 *
 * @param apiServer whether the Service is {@code default/kubernetes}
 */
record ProbeRoute(ProbePath path, IpAddress address, int port, boolean apiServer) {

  static ProbeRoute of(ProbePath path, ProbeTarget target) {
    return new ProbeRoute(path, target.address(), target.port(), target.apiServer());
  }

  String node() {
    return path.node();
  }

  boolean hasSameLink(ProbeRoute other) {
    return node().equals(other.node()) && path.link().equals(other.path.link());
  }
}
