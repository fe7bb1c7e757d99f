package io.herald.kubernetes.client;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Proxy;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import okhttp3.Call;
import okhttp3.Connection;
import okhttp3.EventListener;
import okhttp3.Interceptor;
import okhttp3.Response;

/**
 * Opens a new TCP connection at once when the API server does not accept one quickly.
 *
 * <p>The Service {@code default/kubernetes} keeps a dead API server among its endpoints for up to
 * 25 s, and kube-proxy picks a server at random for each connection. A retransmitted SYN goes to
 * the same server, so only a new connection can reach another one. No part of the request has been
 * sent at that point, so retrying is safe for every request.
 */
final class ConnectRetries implements Interceptor {
  /**
   * The connect timeouts of the successive quick attempts. If one of three API servers is dead, all
   * five attempts of 100 ms go to that server in 1 of 243 cases. The two attempts of 1 s then
   * usually avoid waiting for the full {@link Timeouts#CONNECT}.
   */
  private static final List<Integer> TIMEOUTS_MILLIS = List.of(100, 100, 100, 100, 100, 1000, 1000);

  @Override
  public Response intercept(Chain chain) throws IOException {
    var phase = new Phase();
    chain.call().addEventListener(phase);
    for (int timeout : TIMEOUTS_MILLIS) {
      try {
        return chain.withConnectTimeout(timeout, TimeUnit.MILLISECONDS).proceed(chain.request());
      } catch (IOException e) {
        if (!isConnectFailure(e, phase)) {
          throw e;
        }
      }
    }
    // Make a last attempt with the full connect timeout, which a distant or overloaded server may
    // need.
    return chain.proceed(chain.request());
  }

  /**
   * Returns whether the exception means that no TCP connection was established. A plain {@link
   * SocketException} while connecting counts too, because that is how the JDK reports a timeout
   * behind a SOCKS proxy.
   */
  private static boolean isConnectFailure(IOException e, Phase phase) {
    return e instanceof ConnectException
        || e instanceof NoRouteToHostException
        || (phase.connecting
            && (e instanceof SocketTimeoutException || e instanceof SocketException));
  }

  /**
   * Tracks whether a call is still establishing its TCP connection. The exception alone does not
   * show that, because a later failure can have the same type.
   */
  private static final class Phase extends EventListener {
    private volatile boolean connecting;

    @Override
    public void connectStart(Call call, InetSocketAddress address, Proxy proxy) {
      connecting = true;
    }

    @Override
    public void secureConnectStart(Call call) {
      connecting = false;
    }

    @Override
    public void connectionAcquired(Call call, Connection connection) {
      connecting = false;
    }
  }
}
