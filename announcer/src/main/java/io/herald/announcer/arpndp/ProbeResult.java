package io.herald.announcer.arpndp;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;

/** The result of probing for an address. */
public sealed interface ProbeResult {

  IpAddress address();

  /** Nobody answered in time. */
  record Free(IpAddress address) implements ProbeResult {}

  /**
   * Another host has the address, or probes for it at the same time (RFC 5227, 2.1.1).
   *
   * @param link the name of the interface that received its frame
   * @param speaker whether the host is a speaker
   * @param evidence the strongest evidence seen; a mere reply may come from a switch's cache
   */
  record Held(
      IpAddress address, MacAddress mac, String link, boolean speaker, HolderEvidence evidence)
      implements ProbeResult {}

  /** No probe could be sent. */
  record NotProbed(IpAddress address, String reason) implements ProbeResult {}
}
