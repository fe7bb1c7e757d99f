package io.herald.health.probe;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.health.probe.TcpProbe.Result;
import io.herald.model.testing.TestProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("io")
class TcpProbeTest {

  private static final Duration SHORT = Duration.ofMillis(300);
  private static final InetAddress LOCAL = InetAddress.getLoopbackAddress();

  private interface Handler {
    void handle(Socket connection) throws Exception;
  }

  @Test
  void openPortOfAHungProcess_isOnlyAccepted() throws IOException {
    try (ServerSocket server = listen()) {
      assertThat(TcpProbe.connect(LOCAL, List.of(port(server)), TIMEOUT))
          .isEqualTo(Result.ACCEPTED);
      assertThat(TcpProbe.tls(LOCAL, port(server), SHORT)).isEqualTo(Result.ACCEPTED);
    }
  }

  @Test
  void probes_doNotFillTheQueueOfAHungProcess() throws IOException {
    try (ServerSocket hung = new ServerSocket(0, 3, LOCAL)) {
      for (int i = 0; i < 20; i++) {
        assertThat(TcpProbe.connect(LOCAL, List.of(port(hung)), TIMEOUT))
            .as("probe %d", i)
            .isEqualTo(Result.ACCEPTED);
      }
    }
  }

  @Test
  void closedPort_isRefused() throws IOException {
    InetSocketAddress port;
    try (ServerSocket server = listen()) {
      port = port(server);
    }
    assertThat(TcpProbe.connect(LOCAL, List.of(port), TIMEOUT)).isEqualTo(Result.REFUSED);
    assertThat(TcpProbe.tls(LOCAL, port, TIMEOUT)).isEqualTo(Result.REFUSED);
  }

  @Test
  void portThatDropsSyns_givesNone_unlessAnotherPortReplies() throws IOException {
    try (ServerSocket full = new ServerSocket(0, 1, LOCAL);
        ServerSocket open = listen()) {
      // Linux queues one connection more than the backlog and then drops SYNs.
      new Socket(LOCAL, full.getLocalPort()).close();
      new Socket(LOCAL, full.getLocalPort()).close();

      assertThat(TcpProbe.connect(LOCAL, List.of(port(full)), SHORT)).isEqualTo(Result.NONE);
      assertThat(TcpProbe.tls(LOCAL, port(full), SHORT)).isEqualTo(Result.NONE);
      assertThat(TcpProbe.connect(LOCAL, List.of(port(full), port(open)), TIMEOUT))
          .isEqualTo(Result.ACCEPTED);
    }
  }

  @Test
  void tls_peerClosesWithoutAByte_isOnlyAccepted() throws Exception {
    assertThat(tls(connection -> {}, TIMEOUT)).isEqualTo(Result.ACCEPTED);
  }

  @Test
  void tls_peerSendsAnAlert_isAnswered() throws Exception {
    Handler alert =
        connection -> {
          connection.getOutputStream().write(new byte[] {21, 3, 3, 0, 2, 2, 40});
          connection.getInputStream().readAllBytes();
        };
    assertThat(tls(alert, TIMEOUT)).isEqualTo(Result.ANSWERED);
  }

  @Test
  @Tag("slow")
  void tls_peerTricklesBytes_endsAtTheTimeout() throws Exception {
    Handler trickle =
        connection -> {
          connection.getOutputStream().write(new byte[] {22, 3, 3, 0x20, 0});
          for (int i = 0; i < 8192; i++) {
            connection.getOutputStream().write(0);
            Thread.sleep(20);
          }
        };
    assertThat(tls(trickle, Duration.ofSeconds(1))).isEqualTo(Result.ANSWERED);
  }

  @Test
  void tls_serverWithAnUnknownCertificate_seesAHandshakeAndACleanClose(@TempDir Path directory)
      throws Exception {
    try (SSLServerSocket server =
        (SSLServerSocket)
            selfSigned(directory).getServerSocketFactory().createServerSocket(0, 5, LOCAL)) {
      // The kubelet also requests a client certificate.
      server.setWantClientAuth(true);
      Future<?> served =
          serve(
              server,
              connection -> {
                ((SSLSocket) connection).startHandshake();
                assertThat(connection.getInputStream().read()).isEqualTo(-1);
              });

      assertThat(TcpProbe.tls(LOCAL, port(server), TIMEOUT)).isEqualTo(Result.ANSWERED);
      served.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
  }

  private static Result tls(Handler handler, Duration timeout) throws IOException {
    try (ServerSocket server = listen()) {
      Future<?> served = serve(server, handler);
      Result result = TcpProbe.tls(LOCAL, port(server), timeout);
      served.cancel(true);
      return result;
    }
  }

  private static Future<?> serve(ServerSocket server, Handler handler) {
    FutureTask<Boolean> task =
        new FutureTask<>(
            () -> {
              try (Socket connection = server.accept()) {
                handler.handle(connection);
                return true;
              }
            });
    new Thread(task).start();
    return task;
  }

  private static SSLContext selfSigned(Path directory) throws Exception {
    Path store = directory.resolve("server.p12");
    String password = "test-only";
    TestProcess.of(
            Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
            "-genkeypair",
            "-keyalg",
            "EC",
            "-dname",
            "CN=node",
            "-keystore",
            store.toString(),
            "-storepass",
            password)
        .run()
        .orThrow();
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(KeyStore.getInstance(store.toFile(), password.toCharArray()), password.toCharArray());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    return context;
  }

  private static ServerSocket listen() throws IOException {
    return new ServerSocket(0, 5, LOCAL);
  }

  private static InetSocketAddress port(ServerSocket server) {
    return new InetSocketAddress(LOCAL, server.getLocalPort());
  }
}
