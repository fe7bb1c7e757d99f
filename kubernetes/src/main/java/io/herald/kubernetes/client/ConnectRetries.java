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
 * Connects again at once when a connection is not accepted quickly.
 *
 * <p>The Service {@code kubernetes} keeps a dead API server for up to 25 s, and kube-proxy picks a
 * server at random for each connection. A SYN that is sent again goes to the same server, so only a
 * new connection can reach another. Nothing has been sent at that point, so this is safe for every
 * request.
 */
final class ConnectRetries implements Interceptor {
  /**
   * If one of three servers is dead, the five shortest attempts all fail for one connection in 243.
   * The others keep that connection from waiting for the whole timeout.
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
    // A distant or overloaded server needs the client's whole timeout.
    return chain.proceed(chain.request());
  }

  /** Behind a SOCKS proxy, the JDK reports a timeout as a plain {@link SocketException}. */
  private static boolean isConnectFailure(IOException e, Phase phase) {
    return e instanceof ConnectException
        || e instanceof NoRouteToHostException
        || (phase.connecting
            && (e instanceof SocketTimeoutException || e instanceof SocketException));
  }

  /** Tells a failure to connect from a later failure, which can have the same type. */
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
