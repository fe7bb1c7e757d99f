package io.herald.announcer.wire;

import io.herald.model.problem.Fix;

/**
 * A problem that interferes with announcing, and its fix.
 *
 * @param subject the affected interface, capability or library
 */
public record WireProblem(Kind kind, String subject, String message, Fix fix) {

  /** Creates a problem whose fix is the same for every installation. */
  public WireProblem(Kind kind, String subject, String message, String fix) {
    this(kind, subject, message, Fix.text(fix));
  }

  public enum Kind {
    /** The process lacks CAP_NET_RAW, so it cannot open packet sockets or announce any address. */
    MISSING_CAPABILITY,
    /** The library libpcap is missing or broken, so no address can be announced. */
    MISSING_LIBRARY,
    NO_USABLE_INTERFACE,
    /**
     * The state of one interface, or of all, cannot be read from {@code /sys/class/net}. Reading is
     * retried every second.
     */
    STATE_UNREADABLE,
    /** The capture on an interface cannot be opened. Opening is retried every second. */
    INTERFACE_FAILED,
    /**
     * The rtnetlink socket cannot be opened, so interface changes are detected by polling every
     * second instead of at once.
     */
    NO_LINK_EVENTS,
    /** A solicited-node group cannot be joined, so IPv6 solicitations may not arrive. */
    GROUP_NOT_JOINED,
    /**
     * The node's own kernel answers ARP for every Service address, because kube-proxy runs in IPVS
     * mode without {@code strictARP}.
     */
    KERNEL_ANSWERS,
    /**
     * The kernel's reverse path filter ({@code rp_filter}) drops packets that clients send to an
     * announced address.
     */
    PACKETS_DROPPED,
    /** The network drops the ARP replies that stand-ins send on behalf of another node. */
    STAND_IN_DROPPED,
    /** Another host uses the node's own IP address. */
    NODE_ADDRESS_IN_USE
  }

  @Override
  public String toString() {
    return message + "; " + fix;
  }
}
