package io.herald.health.heartbeat;

import java.net.InetSocketAddress;

/**
 * An event that the heartbeat service reports to its listener: a change in a peer's status, or a
 * message from a peer. Each one is reported once, in order.
 */
public sealed interface Observation {
  /** Returns the address and port from which the peer sends its heartbeats. */
  InetSocketAddress peer();

  /**
   * Reports that a peer is alive: its first heartbeat has arrived, it is no longer suspected or
   * leaving, or it has restarted. For a restart, {@link Suspected} with {@link
   * Suspicion#NEW_INCARNATION} is reported first.
   */
  record Alive(InetSocketAddress peer, long incarnation) implements Observation {}

  /**
   * Reports that the peer's process is considered dead. The {@code incarnation} is that process's
   * random ID.
   */
  record Suspected(InetSocketAddress peer, long incarnation, Suspicion reason)
      implements Observation {}

  /** Reports that the peer's heartbeats say that it is about to stop. */
  record Leaving(InetSocketAddress peer, long incarnation) implements Observation {}

  /**
   * Reports that no heartbeat has arrived for three times {@code HeartbeatSettings.IDLE_INTERVAL}
   * from a peer that this speaker does not watch. The peer may be dead, but its node has not been
   * probed, so its status is unknown again.
   */
  record Expired(InetSocketAddress peer) implements Observation {}

  /** Reports valid heartbeats from a speaker that is not in this speaker's {@link PeerSet}. */
  record Unlisted(InetSocketAddress peer, long incarnation) implements Observation {}

  /** Reports valid heartbeats from a speaker that belongs to another Akka cluster. */
  record ForeignCluster(InetSocketAddress peer, ClusterIdentity identity) implements Observation {}

  /**
   * Delivers a message that a peer has sent with {@link HeartbeatService#sendMessage}. The content
   * is not copied.
   */
  record MessageReceived(InetSocketAddress peer, byte[] content) implements Observation {}
}
