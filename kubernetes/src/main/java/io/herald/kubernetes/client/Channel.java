package io.herald.kubernetes.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import okhttp3.ConnectionPool;
import okhttp3.OkHttpClient;

/**
 * Holds the HTTP/2 connection that a group of requests shares, and replaces that connection when it
 * may be dead. An idle connection is closed after one minute. Thread-safe.
 *
 * <p>OkHttp closes a connection if a ping is still unanswered when the next one is due. A short
 * ping interval detects a dead server quickly, but would close every connection over a slow
 * network. So after a missed ping, the next connection uses {@link #SLOW_PING_INTERVAL}. The short
 * interval applies again when a response arrives quickly, at least {@link #MIN_SLOW_TIME} later.
 */
final class Channel {

  /**
   * The interval between HTTP/2 pings after a ping was missed. Kubernetes' own clients wait this
   * long for the response to a ping.
   */
  static final Duration SLOW_PING_INTERVAL = Duration.ofSeconds(15);

  /**
   * The minimum time for which {@link #SLOW_PING_INTERVAL} stays in use after a missed ping. It
   * limits how often a network with varying latency can break the connection.
   */
  static final Duration MIN_SLOW_TIME = Duration.ofSeconds(30);

  private final Duration pingInterval;
  private volatile OkHttpClient client;
  private boolean slow;
  private long slowSince;

  Channel(OkHttpClient template, Duration pingInterval) {
    this.pingInterval = pingInterval;
    this.client = withNewPool(template, pingInterval);
  }

  private static OkHttpClient withNewPool(OkHttpClient template, Duration pingInterval) {
    return template
        .newBuilder()
        .pingInterval(pingInterval)
        .connectionPool(new ConnectionPool(2, 1, TimeUnit.MINUTES))
        .build();
  }

  OkHttpClient client() {
    return client;
  }

  /**
   * Switches to a new connection after a request has failed. Returns false and does nothing if the
   * request's connection has already been replaced.
   *
   * @param used the HTTP client that sent the failed request
   * @param missedPing whether a late ping response may have caused the failure, in which case the
   *     new connection uses the long ping interval
   */
  boolean abandon(OkHttpClient used, boolean missedPing, long now) {
    synchronized (this) {
      if (used != client) {
        return false;
      }
      if (missedPing) {
        slow = true;
        slowSince = now;
      }
      client = withNewPool(used, slow ? SLOW_PING_INTERVAL : pingInterval);
    }
    used.connectionPool().evictAll();
    return true;
  }

  /**
   * Records that a request sent at time {@code sent} was answered. A quick response shows that the
   * network is fast again, so this switches to a new connection with the short HTTP/2 ping
   * interval. For that, the response must take at most half of that interval, and the long interval
   * must have been in use for {@link #MIN_SLOW_TIME}.
   */
  void answered(long sent, long now) {
    OkHttpClient used;
    synchronized (this) {
      if (!slow
          || now - slowSince < MIN_SLOW_TIME.toNanos()
          || now - sent > pingInterval.toNanos() / 2) {
        return;
      }
      slow = false;
      used = client;
      client = withNewPool(used, pingInterval);
    }
    used.connectionPool().evictAll();
  }
}
