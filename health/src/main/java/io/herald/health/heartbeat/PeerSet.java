package io.herald.health.heartbeat;

import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;

/**
 * The other speakers with which one speaker exchanges heartbeats.
 *
 * @param listed all other known speakers, whether they are cluster members or only discovered. Each
 *     gets a heartbeat at least once per {@code HeartbeatSettings.IDLE_INTERVAL}
 * @param watched the peers that this speaker suspects when their heartbeats miss the deadline. They
 *     are also listed
 */
public record PeerSet(Set<InetSocketAddress> listed, Set<InetSocketAddress> watched) {
  /**
   * Orders peers by IP address and then by port, so that every speaker iterates over them in the
   * same order.
   */
  static final Comparator<InetSocketAddress> ORDER =
      Comparator.comparing(
              (InetSocketAddress peer) -> peer.getAddress().getAddress(), Arrays::compareUnsigned)
          .thenComparing(InetSocketAddress::getPort);

  public static final PeerSet EMPTY = new PeerSet(Set.of(), Set.of());

  /** Sorts both sets, and adds the watched peers to the listed ones. */
  public PeerSet {
    Set<InetSocketAddress> all = sorted(listed);
    Set<InetSocketAddress> some = sorted(watched);
    all.addAll(some);
    listed = Collections.unmodifiableSet(all);
    watched = Collections.unmodifiableSet(some);
  }

  public static PeerSet watchAll(Set<InetSocketAddress> peers) {
    return new PeerSet(peers, peers);
  }

  private static Set<InetSocketAddress> sorted(Set<InetSocketAddress> peers) {
    for (InetSocketAddress peer : peers) {
      if (peer.isUnresolved() || peer.getPort() == 0) {
        throw new IllegalArgumentException(
            "heartbeat peer %s needs an IP address and a port".formatted(peer));
      }
    }
    Set<InetSocketAddress> sorted = new TreeSet<>(ORDER);
    sorted.addAll(peers);
    return sorted;
  }
}
