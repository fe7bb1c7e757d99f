package io.herald.cluster.week;

import java.time.Instant;
import java.util.Optional;

/**
 * What one client saw, from its arrival until it left or was disturbed.
 *
 * @param pod the pod that answered first, or an empty string if none did
 * @param entry the node that forwarded the client to that pod
 * @param asked when the client sent its last request
 * @param twin how the visit of the client's twin ended, if a twin reached the same pod
 */
public record Visit(
    ServicePort port,
    Kind kind,
    String pod,
    String entry,
    Instant begun,
    Instant asked,
    Instant ended,
    Ending ending,
    Optional<Ending> twin) {

  /** What ties a client to its pod. */
  public enum Kind {
    /** One TCP connection. */
    CONNECTION,
    /** UDP queries from one port. */
    FLOW,
    /** Short TCP connections to a Service with session affinity. */
    SESSION
  }

  /** How a visit ended. */
  public enum Ending {
    /** The client left of its own accord. */
    FINISHED,
    /** The pod closed the connection. */
    CLOSED,
    /** The client got a TCP reset. */
    RESET,
    /** The answers stopped. */
    HUNG,
    /** Another pod answered, or the pod of a UDP flow saw another source address. */
    REROUTED,
    /** No pod answered the first request. */
    NOT_CONNECTED
  }
}
