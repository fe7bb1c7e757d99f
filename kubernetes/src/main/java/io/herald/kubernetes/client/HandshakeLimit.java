package io.herald.kubernetes.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;
import okhttp3.EventListener;
import okhttp3.Protocol;
import okio.AsyncTimeout;
import org.jspecify.annotations.Nullable;

/**
 * Cancels a call whose new connection is not ready in time. The kernel of a hung server accepts
 * connections, and pings start only after the proxy's tunnel and the TLS handshake.
 */
final class HandshakeLimit extends EventListener {

  private final AsyncTimeout timer;

  HandshakeLimit(Call call, Duration limit) {
    timer =
        new AsyncTimeout() {
          @Override
          protected void timedOut() {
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
