package io.herald.announcer.arpndp;

/**
 * The kind of ARP or NDP frame that shows that another host uses an address or is about to take it.
 * The kind tells a standby whether the address's owner is really alive.
 *
 * <p>Switches and access points may send replies from a cache, even for hosts that are gone (RFC
 * 9161), but they never send requests. With kube-proxy in IPVS mode, the kernel of a node whose
 * speaker is dead may send requests from the address, but not for the address. Only a request both
 * from and for the address therefore shows a running speaker. An unsolicited neighbor advertisement
 * does not, because a cached reply to duplicate address detection has the same form (RFC 4861,
 * 7.2.4).
 */
public enum HolderEvidence {
  /** The host probes for the address because it is about to take it (RFC 5227, 2.1.1). */
  PROBE,
  /**
   * A reply maps the address to the host's MAC address, or the host sends a request for some other
   * address from it. Neither shows that a speaker is running there, because the frame may come from
   * a switch's cache or from the host's kernel.
   */
  ANSWER,
  /**
   * The host sends a gratuitous request, from the address for the same address. A switch never
   * sends one on a host's behalf, so the host is alive.
   */
  QUESTION
}
