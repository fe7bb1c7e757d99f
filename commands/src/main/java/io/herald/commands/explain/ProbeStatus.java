package io.herald.commands.explain;

import io.herald.model.snapshot.Service;

/**
 * Whether Herald's probes can reach the pods of a Service. Herald probes only a few Services at a
 * time.
 */
enum ProbeStatus {
  ON_SUSPICION(
      "Herald probes its pods with TCP SYNs only for this command, and while its clients get no answer or a node seems broken. To prevent that, set the annotation herald.io/probe: \"false\"."),
  REQUESTED(
      "Herald may probe its pods with TCP SYNs at any time, because it has the annotation herald.io/probe: \"true\"."),
  SPREAD(
      "Herald may probe its pods with TCP SYNs at any time, because it is spread. To prevent that, set the annotation herald.io/probe: \"false\"."),
  EXEMPT(
      "Herald does not probe its pods, because it has the annotation herald.io/probe: \"false\"."),
  NO_TCP_PORT("Herald does not probe its pods, because it has no TCP port that can be probed.");

  private final String sentence;

  ProbeStatus(String sentence) {
    this.sentence = sentence;
  }

  static ProbeStatus of(Service service) {
    if (!service.exposure().probed()) {
      return EXEMPT;
    }
    // The node rules probe pods directly, so they need only a TCP port, and no probe port.
    if (service.probePort() == 0) {
      return service.exposure().ports().values().stream()
              .anyMatch(port -> port.protocol().equals("TCP"))
          ? ON_SUSPICION
          : NO_TCP_PORT;
    }
    if (service.requestsProbes()) {
      return REQUESTED;
    }
    return service.isSpread() ? SPREAD : ON_SUSPICION;
  }

  boolean allowsProbes() {
    return this != EXEMPT && this != NO_TCP_PORT;
  }

  String sentence() {
    return sentence;
  }
}
