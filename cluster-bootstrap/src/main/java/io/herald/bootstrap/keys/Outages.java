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
 * Records which hosts have been unreachable for long, so that older connections to them are
 * replaced. TCP doubles its retransmission timeout up to two minutes, so such a connection would
 * stay idle long after a partition has ended, and then deliver outdated messages. Thread-safe.
 */
public final class Outages implements Extension {

  /** After a shorter outage, waiting for TCP costs less than new TLS handshakes. */
  private static final Duration LONG_OUTAGE = Duration.ofSeconds(30);

  private static final AbstractExtensionId<Outages> ID =
      new AbstractExtensionId<>() {
        @Override
        public Outages createExtension(ExtendedActorSystem system) {
          return new Outages();
        }
      };

  private final Map<String, Long> unreachableSince = new HashMap<>();

  /** The start of the last long outage of each host. */
  private final Map<String, Long> staleBefore = new HashMap<>();

  Outages() {}

  public static Outages of(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  /** Sets the hosts that are unreachable at {@code now}, a {@link System#nanoTime}. */
  public synchronized void update(Set<String> unreachable, long now) {
    unreachableSince.keySet().retainAll(unreachable);
    for (String host : unreachable) {
      long since = unreachableSince.computeIfAbsent(host, first -> now);
      if (now - since >= LONG_OUTAGE.toNanos()) {
        staleBefore.put(host, since);
      }
    }
  }

  /** Whether a connection was opened before a long outage of its host. */
  synchronized boolean isStale(String host, long openedAt) {
    return openedAt - staleBefore.getOrDefault(host, openedAt) < 0;
  }
}
