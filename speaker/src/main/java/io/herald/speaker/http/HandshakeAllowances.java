package io.herald.speaker.http;

import io.herald.runtime.threads.TokenBucket;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Limits the rate of TLS handshakes on an HTTP port, because each one costs milliseconds of CPU
 * time. Each client address may use only a fifth of the total rate, so that one client cannot lock
 * out Prometheus. Thread-safe; times are those of {@link System#nanoTime}.
 */
final class HandshakeAllowances {
  private static final int TOTAL_PER_SECOND = 10;
  private static final int TOTAL_BURST = 100;
  private static final int CLIENT_PER_SECOND = 2;
  private static final int CLIENT_BURST = 20;

  /**
   * The number of clients that are remembered. The one that connected least recently is forgotten
   * first.
   */
  private static final int MAX_CLIENTS = 1024;

  private final TokenBucket total;
  private final Map<InetAddress, TokenBucket> clients =
      new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);

  HandshakeAllowances(long now) {
    total = new TokenBucket(TOTAL_PER_SECOND, TOTAL_BURST, now);
  }

  /** Returns whether the client may begin a handshake, and counts the attempt. */
  synchronized boolean tryTake(InetAddress client, long now) {
    TokenBucket own =
        clients.computeIfAbsent(
            client, unused -> new TokenBucket(CLIENT_PER_SECOND, CLIENT_BURST, now));
    if (clients.size() > MAX_CLIENTS) {
      clients.remove(clients.keySet().iterator().next());
    }
    return own.tryTake(now) && total.tryTake(now);
  }
}
