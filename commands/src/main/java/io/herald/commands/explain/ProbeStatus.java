package io.herald.commands.explain;

import io.herald.model.snapshot.Service;

/**
 * Whether Herald's probes can reach the pods of a Service. Herald probes only a few Services at a
 * time, but it may choose any that has the status {@link #PROBED}.
 */
enum ProbeStatus {
  PROBED(
      "Herald may probe its pods with TCP SYNs. To prevent that, set the annotation herald.io/probe: \"false\"."),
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
    return service.probePort() != 0
            || service.exposure().ports().values().stream()
                .anyMatch(port -> port.protocol().equals("TCP"))
        ? PROBED
        : NO_TCP_PORT;
  }

  String sentence() {
    return sentence;
  }
}
