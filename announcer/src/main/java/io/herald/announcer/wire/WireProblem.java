package io.herald.announcer.wire;

/**
 * A problem that interferes with announcing, and its fix.
 *
 * @param subject the affected interface, capability or library
 * @param message what is wrong
 * @param fix what the operator can do
 */
public record WireProblem(Kind kind, String subject, String message, String fix) {

  public enum Kind {
    /** The process may not open packet sockets: nothing can be announced. */
    MISSING_CAPABILITY,
    /** The packet capture library is missing or broken: nothing can be announced. */
    MISSING_LIBRARY,
    /** The node has no usable interface. */
    NO_USABLE_INTERFACE,
    /** The state of an interface, or of all, cannot be read. This is retried every second. */
    STATE_UNREADABLE,
    /** An interface cannot be opened. This is retried every second. */
    INTERFACE_FAILED,
    /** Interface changes are noticed by a poll every second instead of at once. */
    NO_LINK_EVENTS,
    /** A solicited-node group cannot be joined, so IPv6 solicitations may not arrive. */
    GROUP_NOT_JOINED,
    /** The node's own kernel answers for every Service address. */
    KERNEL_ANSWERS,
    /** The kernel drops what clients behind a router send to an announced address. */
    PACKETS_DROPPED,
    /** The network drops the replies that stand-ins send in another node's name. */
    STAND_IN_DROPPED
  }

  @Override
  public String toString() {
    return message + "; " + fix;
  }
}
