package io.herald.health.heartbeat;

import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;

/**
 * The peers of a node.
 *
 * @param listed all other known speakers, whether cluster members or only discovered; each gets at
 *     least an occasional hello
 * @param watched the peers whose deadlines this node checks; they are also listed
 */
public record PeerSet(Set<InetSocketAddress> listed, Set<InetSocketAddress> watched) {
  /** Orders by address and then by port, so that every process iterates in the same order. */
  static final Comparator<InetSocketAddress> ORDER =
      Comparator.comparing(
              (InetSocketAddress peer) -> peer.getAddress().getAddress(), Arrays::compareUnsigned)
          .thenComparing(InetSocketAddress::getPort);

  public static final PeerSet EMPTY = new PeerSet(Set.of(), Set.of());

  /** Adds the watched peers to the listed ones. */
  public PeerSet {
    Set<InetSocketAddress> all = sorted(listed);
    Set<InetSocketAddress> some = sorted(watched);
    all.addAll(some);
    listed = Collections.unmodifiableSet(all);
    watched = Collections.unmodifiableSet(some);
  }

  /** Watches every peer. */
  public static PeerSet watchAll(Set<InetSocketAddress> peers) {
    return new PeerSet(peers, peers);
  }

  private static Set<InetSocketAddress> sorted(Set<InetSocketAddress> peers) {
    for (InetSocketAddress peer : peers) {
      if (peer.isUnresolved() || peer.getPort() == 0) {
        throw new IllegalArgumentException(
            "hello peer %s needs an IP address and a port".formatted(peer));
      }
    }
    Set<InetSocketAddress> sorted = new TreeSet<>(ORDER);
    sorted.addAll(peers);
    return sorted;
  }
}
