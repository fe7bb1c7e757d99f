package io.herald.health.forwarding;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.ProbeTarget;

/** One target, probed on one path. It has no list of nodes, so it outlasts changes of the pods. */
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
