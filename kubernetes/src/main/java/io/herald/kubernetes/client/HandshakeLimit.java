package io.herald.kubernetes.client;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;
import okhttp3.EventListener;
import okhttp3.Interceptor;
import okhttp3.Protocol;
import okio.AsyncTimeout;
import org.jspecify.annotations.Nullable;

/**
 * Cancels an HTTP call whose new connection is not ready in time. Neither the connect timeout nor
 * HTTP/2 pings cover this phase: the kernel of a hung server still accepts TCP connections, and
 * pings start only after the TLS handshake is complete.
 */
final class HandshakeLimit extends EventListener {

  private final AsyncTimeout timer;
  private volatile boolean expired;

  /**
   * Returns an interceptor that cancels a call if a new connection takes longer than {@code limit}
   * to become ready, and then throws an {@link InterruptedIOException}.
   */
  static Interceptor of(Duration limit) {
    return chain -> {
      var handshake = new HandshakeLimit(chain.call(), limit);
      chain.call().addEventListener(handshake);
      try {
        return chain.proceed(chain.request());
      } catch (IOException e) {
        if (!handshake.expired) {
          throw e;
        }
        // Report the expired limit as a timeout. The exception of the cancelled call is not useful,
        // because its type depends on how far the connection had got.
        var timeout = new InterruptedIOException("the connection was not ready in time");
        timeout.initCause(e);
        throw timeout;
      }
    };
  }

  private HandshakeLimit(Call call, Duration limit) {
    timer =
        new AsyncTimeout() {
          @Override
          protected void timedOut() {
            expired = true;
            call.cancel();
          }
        };
    timer.timeout(limit.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void connectStart(Call call, InetSocketAddress address, Proxy proxy) {
    timer.exit();
    timer.enter();
  }

  @Override
  public void connectEnd(
      Call call, InetSocketAddress address, Proxy proxy, @Nullable Protocol protocol) {
    timer.exit();
  }

  @Override
  public void connectFailed(
      Call call,
      InetSocketAddress address,
      Proxy proxy,
      @Nullable Protocol protocol,
      IOException failure) {
    timer.exit();
  }
}
