package io.herald.model.plan;

import io.herald.model.snapshot.ServicePort;
import java.util.Optional;
import java.util.Set;

/** A kind of session, which is anything that ties a client to a node or to a pod. */
public enum SessionKind {
  TCP,
  UDP,
  SCTP,
  AFFINITY,
  /** Whatever uses the ports of a Service whose ports Herald does not all know. */
  UNKNOWN;

  /** The UDP ports of DNS and NTP, whose clients send one request and wait for one answer. */
  private static final Set<Integer> REQUEST_PORTS = Set.of(53, 123);

  /**
   * Returns the kind of a port's sessions, or empty if its clients have none.
   *
   * @param udpSessions false if the Service says that its UDP flows are no sessions
   */
  public static Optional<SessionKind> of(ServicePort port, boolean udpSessions) {
    return switch (port.protocol()) {
      case "TCP" -> Optional.of(TCP);
      case "SCTP" -> Optional.of(SCTP);
      case "UDP" ->
          udpSessions && !REQUEST_PORTS.contains(port.port()) ? Optional.of(UDP) : Optional.empty();
      default -> Optional.of(UNKNOWN);
    };
  }
}
