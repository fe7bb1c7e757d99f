package io.herald.announcer.arpndp;

/**
 * The kinds of frames that show that a host has or wants an address.
 *
 * <p>Switches and access points may reply from a cache, even for hosts that are gone (RFC 9161),
 * but they never send requests. With kube-proxy in IPVS mode, a dead speaker's kernel may send
 * requests from the address, but not for it. An unsolicited advertisement proves nothing either,
 * since duplicate address detection is answered in the same form (RFC 4861, 7.2.4).
 */
public enum HolderEvidence {
  /** The host probes for the address because it is about to take it (RFC 5227, 2.1.1). */
  PROBE,
  /** A reply names the host, or the host uses the address as its sender address. */
  ANSWER,
  /** The host sends a request from the address for the address, which proves that it is alive. */
  QUESTION
}
