package io.herald.speaker.simulation.traffic;

import io.herald.speaker.simulation.Machine;
import org.jspecify.annotations.Nullable;

/**
 * What a client gets for a packet.
 *
 * @param node the machine that has sent the packet on to the pod
 * @param socket the socket that has answered
 */
record Reply(Kind kind, @Nullable Machine node, @Nullable PodSocket socket) {
  static final Reply NONE = new Reply(Kind.NONE, null, null);
  static final Reply RESET = new Reply(Kind.RESET, null, null);

  enum Kind {
    NONE,
    /** A TCP reset, an SCTP abort or an ICMP error. */
    RESET,
    /** The pod's kernel has acknowledged the packet, but its process hangs. */
    ACKNOWLEDGMENT,
    ANSWER
  }

  boolean isAnswer() {
    return kind == Kind.ANSWER;
  }

  boolean isAccepted() {
    return kind == Kind.ANSWER || kind == Kind.ACKNOWLEDGMENT;
  }
}
