package io.herald.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.herald.runtime.threads.Threads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;

/**
 * An OIDC issuer and an HTTPS proxy on the loopback interface. Like Dex, the issuer accepts each
 * refresh token only once. The first one is {@code refresh-0}.
 */
final class LoginServers implements AutoCloseable {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final HeldCertificate certificate =
      new HeldCertificate.Builder().addSubjectAlternativeName("127.0.0.1").build();
  private final AtomicInteger refreshes = new AtomicInteger();
  private final AtomicInteger refusals = new AtomicInteger();
  private final AtomicInteger tunnels = new AtomicInteger();
  private final String idToken;
  private final HttpsServer issuer;
  private final ServerSocket proxy;

  /**
   * @param idToken the token that the issuer hands out
   * @param apiPort the loopback port to which the proxy connects every tunnel
   */
  LoginServers(String idToken, int apiPort) throws IOException {
    this.idToken = idToken;
    var tls = new HandshakeCertificates.Builder().heldCertificate(certificate).build().sslContext();
    issuer = HttpsServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
    issuer.setHttpsConfigurator(new HttpsConfigurator(tls));
    issuer.createContext("/token", this::refresh);
    issuer.createContext(
        "/",
        exchange -> reply(exchange, 200, "{\"token_endpoint\": \"" + issuerUrl() + "/token\"}"));
    issuer.start();
    proxy = tls.getServerSocketFactory().createServerSocket(0, 50, LOOPBACK);
    inBackground(
        () -> {
          while (!proxy.isClosed()) {
            var client = proxy.accept();
            inBackground(() -> tunnel(client, apiPort));
          }
        });
  }

  String certificatePem() {
    return certificate.certificatePem();
  }

  String issuerUrl() {
    return "https://127.0.0.1:" + issuer.getAddress().getPort();
  }

  String proxyUrl() {
    return "https://127.0.0.1:" + proxy.getLocalPort();
  }

  int refreshes() {
    return refreshes.get();
  }

  /** Returns how often a client has presented a spent refresh token. */
  int refusals() {
    return refusals.get();
  }

  int tunnels() {
    return tunnels.get();
  }

  private void refresh(HttpExchange exchange) throws IOException {
    var form = List.of(new String(exchange.getRequestBody().readAllBytes(), UTF_8).split("&"));
    if (form.contains("refresh_token=refresh-" + refreshes.get())) {
      reply(
          exchange,
          200,
          "{\"access_token\": \"a\", \"id_token\": \"%s\", \"refresh_token\": \"refresh-%d\"}"
              .formatted(idToken, refreshes.incrementAndGet()));
    } else {
      refusals.incrementAndGet();
      reply(exchange, 400, "{\"error\": \"invalid_grant\"}");
    }
  }

  private static void reply(HttpExchange exchange, int status, String json) throws IOException {
    exchange.getResponseHeaders().set("Content-Type", "application/json");
    exchange.sendResponseHeaders(status, 0);
    exchange.getResponseBody().write(json.getBytes(UTF_8));
    exchange.close();
  }

  private void tunnel(Socket client, int apiPort) throws IOException {
    try (client;
        var server = new Socket(LOOPBACK, apiPort)) {
      // The reader cannot read ahead, because the client waits for the answer to its CONNECT.
      var request = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
      if (request.lines().anyMatch(String::isEmpty)) {
        tunnels.incrementAndGet();
        client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(UTF_8));
        inBackground(() -> server.getInputStream().transferTo(client.getOutputStream()));
        client.getInputStream().transferTo(server.getOutputStream());
      }
    }
  }

  private interface SocketTask {
    void run() throws IOException;
  }

  private static void inBackground(SocketTask task) {
    Threads.start(
        "https-proxy",
        () -> {
          try {
            task.run();
          } catch (IOException expected) {
            // One side has closed its socket.
          }
        });
  }

  @Override
  public void close() throws IOException {
    issuer.stop(0);
    proxy.close();
  }
}
