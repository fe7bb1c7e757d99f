package io.herald.bootstrap.keys;

import akka.actor.AbstractExtensionId;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Records which speakers have been unreachable for {@link #LONG_OUTAGE} or more, so that the TLS
 * connections that were opened to them before then are replaced. Thread-safe.
 *
 * <p>Keepalive does not end a connection that has unacknowledged data. TCP retransmits that data
 * instead, by default for 15 minutes, and doubles the interval up to two minutes. Such a connection
 * would stay idle long after a partition has ended, and then deliver outdated messages.
 */
public final class PeerOutages implements Extension {

  /**
   * How long a host must be unreachable before the connections to it are replaced. After a shorter
   * outage, waiting for TCP to retransmit costs less than new TLS handshakes. The value is below 25
   * s because TCP retransmits about 25 s and 51 s into an outage, so an old connection could
   * otherwise stay silent for another 26 s.
   */
  private static final Duration LONG_OUTAGE = Duration.ofSeconds(15);

  private static final AbstractExtensionId<PeerOutages> ID =
      new AbstractExtensionId<>() {
        @Override
        public PeerOutages createExtension(ExtendedActorSystem system) {
          return new PeerOutages();
        }
      };

  private final Map<String, Long> unreachableSince = new HashMap<>();

  /**
   * For each host, the {@link System#nanoTime} at which its last long outage began. Connections
   * that were opened before then are stale.
   */
  private final Map<String, Long> staleBefore = new HashMap<>();

  PeerOutages() {}

  public static PeerOutages of(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  /**
   * Records which hosts Akka marks as unreachable at {@code now}, which is a {@link
   * System#nanoTime}.
   */
  public synchronized void update(Set<String> unreachable, long now) {
    unreachableSince.keySet().retainAll(unreachable);
    for (String host : unreachable) {
      long since = unreachableSince.computeIfAbsent(host, first -> now);
      if (now - since >= LONG_OUTAGE.toNanos()) {
        staleBefore.put(host, since);
      }
    }
  }

  /**
   * Returns whether a connection to {@code host} must be replaced, because the host has had a long
   * outage since {@code openedAt}, which is a {@link System#nanoTime}.
   */
  synchronized boolean isConnectionStale(String host, long openedAt) {
    return openedAt - staleBefore.getOrDefault(host, openedAt) < 0;
  }
}
