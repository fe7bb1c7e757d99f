package io.herald.announcer.takeover;

/** The state of the ARP or NDP probe that asks the LAN whether any host has an address. */
public enum LanProbeState {
  /** The address has not been probed, or the result has expired. */
  NOT_PROBED,
  PENDING,
  /** No host answered the probe in time. */
  NOBODY,
  /** Another speaker is alive and answers for the address. */
  SPEAKER,
  /**
   * The replies have a speaker's MAC address, but that speaker shows no other sign of life. A
   * switch or an access point is probably answering from its cache (RFC 9161).
   */
  PROXY,
  /** A host that is not a speaker has the address. */
  OTHER_HOST
}
