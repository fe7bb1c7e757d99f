package io.herald.health.heartbeat;

import java.net.InetSocketAddress;

/** A change in a peer's state. Each change is reported once, in order. */
public sealed interface Observation {
  /** Address and port of the peer's hello. */
  InetSocketAddress peer();

  /**
   * The peer is alive: it is new, no longer suspected, no longer leaving, or restarted. A restart
   * is preceded by {@link Suspected} with {@link Suspicion#NEW_INCARNATION}.
   */
  record Alive(InetSocketAddress peer, long incarnation) implements Observation {}

  /** The peer's process with this incarnation is considered dead. */
  record Suspected(InetSocketAddress peer, long incarnation, Suspicion reason)
      implements Observation {}

  /** The peer says that it is about to stop. */
  record Leaving(InetSocketAddress peer, long incarnation) implements Observation {}

  /** A peer that is not watched was not heard for a while, and may be dead. */
  record Forgotten(InetSocketAddress peer) implements Observation {}

  /** A speaker that has the mesh key but is not a listed peer sends hellos. */
  record Unknown(InetSocketAddress peer, long incarnation) implements Observation {}

  /** A speaker that has the mesh key belongs to another cluster. */
  record ForeignCluster(InetSocketAddress peer, ClusterIdentity identity) implements Observation {}

  /** A verified peer has sent a note. The content is not copied. */
  record Noted(InetSocketAddress peer, byte[] content) implements Observation {}
}
