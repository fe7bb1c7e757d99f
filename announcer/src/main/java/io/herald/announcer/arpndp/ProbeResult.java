package io.herald.announcer.arpndp;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;

/** The result of testing with ARP or NDP probes whether another host uses an address. */
public sealed interface ProbeResult {

  IpAddress address();

  /** No host answered the probes in time, so the address appears to be unused. */
  record Free(IpAddress address) implements ProbeResult {}

  /**
   * Another host uses the address, or is probing for it at the same time (RFC 5227, 2.1.1).
   *
   * @param mac the other host's MAC address
   * @param link the name of the interface that received the host's frame
   * @param speaker whether the host is a speaker's node
   * @param evidence the most conclusive kind of frame that was received; a mere reply may come from
   *     a switch's cache
   */
  record Held(
      IpAddress address, MacAddress mac, String link, boolean speaker, HolderEvidence evidence)
      implements ProbeResult {}

  /**
   * No probe could be sent, or probing was aborted, so it is unknown whether another host uses the
   * address.
   */
  record NotProbed(IpAddress address, String reason) implements ProbeResult {}
}
