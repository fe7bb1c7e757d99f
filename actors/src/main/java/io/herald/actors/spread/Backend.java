package io.herald.actors.spread;

import io.herald.actors.net.IpAddress;

/**
 * A node on the segment of a spread address.
 *
 * @param link its interface on that segment
 * @param nextHop its own address there, to which other nodes pass packets
 * @param pathVerified whether it has the rules for the address, and the path to it has been probed
 * @param share what part of the traffic it is meant to have
 */
public record Backend(
    String node, String link, IpAddress nextHop, boolean pathVerified, Share share) {
  /** Whether a node gets connections. */
  public enum Share {
    /** It has no pod that could hold a connection. */
    NONE,
    /** It keeps the connections that it has, and gets no new ones. */
    DRAINING,
    /** It gets new connections. */
    ACTIVE
  }

  public boolean mayHaveConnections() {
    return share != Share.NONE;
  }
}
