package io.herald.model.spread;

import io.herald.model.net.IpAddress;

/**
 * A node on the segment of a spread address.
 *
 * @param link its interface on that segment
 * @param nextHop its own address there, to which other nodes pass packets
 * @param proof what is known about the path to it
 * @param share what part of the traffic it is meant to have
 */
public record Backend(String node, String link, IpAddress nextHop, Proof proof, Share share) {
  /** Whether packets may be passed to a node. */
  public enum Proof {
    /** It is down, lacks the address's rules, or has no result of its path probes yet. */
    PENDING,
    /** Its path probes fail. */
    FAILED,
    /** Packets reach it, but it may not be able to answer all clients. */
    ONE_WAY,
    /** It has the address's rules, and its path probes work. */
    VERIFIED
  }

  /** Whether a node gets connections. */
  public enum Share {
    /** It has no pod that could hold a connection. */
    NONE,
    /** It keeps the connections that it has, and gets no new ones. */
    DRAINING,
    /** It gets new connections. */
    ACTIVE
  }

  public boolean pathVerified() {
    return proof == Proof.VERIFIED || proof == Proof.ONE_WAY;
  }

  public boolean mayHaveConnections() {
    return share != Share.NONE;
  }

  public boolean isActive() {
    return share == Share.ACTIVE;
  }

  public Backend with(Proof next) {
    return new Backend(node, link, nextHop, next, share);
  }

  public Backend with(Share next) {
    return new Backend(node, link, nextHop, proof, next);
  }
}
