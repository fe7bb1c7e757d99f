package io.herald.model.spread;

import io.herald.model.net.IpAddress;

/**
 * A node that is on the network segment of a spread address, and so could handle some of its
 * connections.
 *
 * @param link the node's interface on that segment
 * @param nextHop the node's own IP address on that segment, to which other nodes pass packets
 * @param verification whether it has been verified that the node can handle packets that are passed
 *     to it
 * @param share whether the node gets new connections, only keeps its existing ones, or has none
 */
public record Backend(
    String node, String link, IpAddress nextHop, Verification verification, Share share) {
  /**
   * Says whether it has been verified that a node can handle the packets of a spread address. The
   * node verifies this with path probes, which imitate a client's packets.
   */
  public enum Verification {
    /**
     * The node is not verified yet for the spread address: it is down, has not loaded the address's
     * nftables rules, or has no result of its path probes.
     */
    PENDING,
    /**
     * The node's path probes, which imitate a client's packets, are lost or blocked. No packets are
     * passed to the node.
     */
    FAILED,
    /**
     * Packets that are passed to the node reach it, but its routing is worse than the owner's, so
     * its replies may not reach all clients.
     */
    ONE_WAY,
    /**
     * The node has loaded the spread address's nftables rules, and its path probes, which imitate a
     * client's packets, succeed.
     */
    VERIFIED
  }

  /** Says whether a node gets connections of a spread address. */
  public enum Share {
    /**
     * The node gets no connections of the spread address, and has no pod that could still hold one.
     */
    NONE,
    /** The node keeps its existing connections of the spread address, but gets no new ones. */
    DRAINING,
    /** The node gets new connections of the spread address. */
    ACTIVE
  }

  public boolean pathVerified() {
    return verification == Verification.VERIFIED || verification == Verification.ONE_WAY;
  }

  public boolean mayHaveConnections() {
    return share != Share.NONE;
  }

  public boolean isActive() {
    return share == Share.ACTIVE;
  }

  public Backend with(Verification next) {
    return new Backend(node, link, nextHop, next, share);
  }

  public Backend with(Share next) {
    return new Backend(node, link, nextHop, verification, next);
  }
}
