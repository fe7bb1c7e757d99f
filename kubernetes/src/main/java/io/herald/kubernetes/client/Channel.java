package io.herald.kubernetes.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import okhttp3.ConnectionPool;
import okhttp3.OkHttpClient;

/**
 * The HTTP/2 connection that some requests share, which is replaced when it may be dead.
 *
 * <p>A ping that is not answered when the next is due closes the connection. A short interval
 * leaves a dead server quickly, but would close every connection over a slow line. So the successor
 * of a broken connection gets a long interval, until the line proves to be fast. Thread-safe.
 */
final class Channel {

  /** Kubernetes' own clients wait this long for the response to a ping. */
  static final Duration SLOW_PING_INTERVAL = Duration.ofSeconds(15);

  /** Limits how often a line whose latency varies can break a connection. */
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
   * Switches to a new connection, unless {@code used} has already been replaced.
   *
   * @param missedPing whether a late ping response may have caused the failure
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

  /** Returns to the short interval if this response came well within it. */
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
