package io.herald.announcer.arpndp;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;

/**
 * Another host claims an address that this node announces or stands in for.
 *
 * @param mac the other host's MAC address
 * @param link the name of the interface that received the claim
 * @param speaker whether the other host is a speaker
 * @param lasting whether it is more than the overlap of two speakers while the address moves
 */
public record Conflict(
    IpAddress address, MacAddress mac, String link, boolean speaker, boolean lasting) {

  /** Creates a first conflict. One with a foreign host does not end by itself. */
  public Conflict(IpAddress address, MacAddress mac, String link, boolean speaker) {
    this(address, mac, link, speaker, !speaker);
  }
}
