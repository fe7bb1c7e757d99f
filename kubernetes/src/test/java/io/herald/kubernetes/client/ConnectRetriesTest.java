package io.herald.kubernetes.client;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import javax.net.SocketFactory;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each new connection goes to the next of several servers, as it does behind a Service. */
@Tag("io")
class ConnectRetriesTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final MockWebServer live = new MockWebServer();
  private final List<AutoCloseable> opened = new ArrayList<>();
  private final Queue<SocketAddress> firstTargets = new ArrayDeque<>();
  private final List<Integer> timeouts = new ArrayList<>();
  private int proxyDelayMillis;

  @BeforeEach
  void start() throws IOException {
    live.start(LOOPBACK, 0);
    opened.add(live);
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable resource : opened) {
      resource.close();
    }
  }

  @Test
  void deadAndStoppedServers_areSkippedAtOnce() throws IOException {
    firstTargets.addAll(List.of(silentServer(), stoppedServer()));
    live.enqueue(new MockResponse.Builder().build());

    assertThat(post(TIMEOUT)).isEqualTo(200);
    assertThat(timeouts).containsExactly(100, 100, 100);
  }

  @Test
  void serverThatIsSlowToAccept_getsTheWholeTimeoutInTheEnd() throws IOException {
    firstTargets.addAll(Collections.nCopies(7, stoppedServer()));
    live.enqueue(new MockResponse.Builder().build());

    assertThat(post(TIMEOUT)).isEqualTo(200);
    assertThat(timeouts).containsExactly(100, 100, 100, 100, 100, 1000, 1000, 10_000);
  }

  @Test
  void distantSocksProxy_isReachedWithALongerTimeout() throws IOException {
    proxyDelayMillis = 150;
    live.enqueue(new MockResponse.Builder().build());

    assertThat(post(TIMEOUT)).isEqualTo(200);
    assertThat(timeouts).containsExactly(100, 100, 100, 100, 100, 1000);
  }

  @Test
  void requestWithoutAResponse_isNotSentAgain() {
    assertThatThrownBy(() -> post(Duration.ofMillis(200)))
        .isInstanceOf(SocketTimeoutException.class);
    assertThat(timeouts).hasSize(1);
  }

  private int post(Duration readTimeout) throws IOException {
    OkHttpClient client =
        new OkHttpClient.Builder()
            .socketFactory(new Balancer())
            .fastFallback(false)
            .connectTimeout(Timeouts.CONNECT)
            .readTimeout(readTimeout)
            .addInterceptor(new ConnectRetries())
            .build();
    var request =
        new Request.Builder().url("http://127.0.0.1:" + live.getPort()).post(RequestBody.EMPTY);
    try (var response = client.newCall(request.build()).execute()) {
      return response.code();
    }
  }

  /** A listener with a full backlog, for which the kernel drops every SYN. */
  private SocketAddress silentServer() throws IOException {
    var listener = new ServerSocket(0, 1, LOOPBACK);
    opened.add(listener);
    for (int i = 0; i < 10; i++) {
      var filler = new Socket();
      opened.add(filler);
      try {
        filler.connect(listener.getLocalSocketAddress(), 200);
      } catch (SocketTimeoutException e) {
        return listener.getLocalSocketAddress();
      }
    }
    throw new AssertionError("the backlog does not fill up");
  }

  /** Returns a port that is bound, but on which nothing listens. */
  private SocketAddress stoppedServer() throws IOException {
    var socket = new Socket();
    opened.add(socket);
    socket.bind(new InetSocketAddress(LOOPBACK, 0));
    return socket.getLocalSocketAddress();
  }

  private final class Balancer extends SocketFactory {
    @Override
    public Socket createSocket() {
      return new Socket() {
        @Override
        public void connect(SocketAddress address, int timeout) throws IOException {
          timeouts.add(timeout);
          if (timeout < proxyDelayMillis) {
            // The JDK's SOCKS client turns a timeout into this exception.
            throw new SocketException("Connect timed out");
          }
          if (firstTargets.isEmpty()) {
            // A pause of this machine must not make the live server look dead.
            super.connect(address, (int) TIMEOUT.toMillis());
          } else {
            super.connect(firstTargets.remove(), timeout);
          }
        }
      };
    }

    @Override
    public Socket createSocket(String host, int port) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
      throw new UnsupportedOperationException();
    }
  }
}
