package io.herald.health.forwarding;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.plan.ProbeTarget.Role;

/**
 * One Service address and port, probed through one interface of another node. This is the key of a
 * probe history. It omits the nodes that run the Service's pods, so the history survives when the
 * pods move.
 */
record ProbeRoute(ProbePath path, IpAddress address, int port, Role role) {

  static ProbeRoute of(ProbePath path, ProbeTarget target) {
    return new ProbeRoute(path, target.address(), target.port(), target.role());
  }

  boolean apiServer() {
    return role == Role.API_SERVER;
  }

  boolean isExamined() {
    return role == Role.EXAMINED;
  }

  String node() {
    return path.node();
  }

  boolean hasSameLink(ProbeRoute other) {
    return node().equals(other.node()) && path.link().equals(other.path.link());
  }
}
