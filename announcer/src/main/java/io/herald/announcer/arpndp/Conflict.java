package io.herald.announcer.arpndp;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;

/**
 * An address conflict: an ARP or NDP frame shows that another host uses an address that this node
 * announces or stands in for.
 *
 * @param mac the other host's MAC address
 * @param link the name of the interface that received the frame
 * @param speaker whether the other host is a speaker's node
 * @param lasting false if the conflict may be only the few seconds in which two speakers both
 *     answer while the address moves, and true otherwise
 */
public record Conflict(
    IpAddress address, MacAddress mac, String link, boolean speaker, boolean lasting) {

  /**
   * Creates a conflict that has been seen for the first time. It counts as lasting only if the
   * other host is not a speaker, because a conflict between speakers normally ends by itself.
   */
  public Conflict(IpAddress address, MacAddress mac, String link, boolean speaker) {
    this(address, mac, link, speaker, !speaker);
  }
}
