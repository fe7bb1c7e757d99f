package io.herald.cluster;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.herald.lab.apiserver.faults.Gate;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.apiserver.net.Certificates;
import io.herald.lab.apiserver.net.Relay;
import io.herald.lab.network.Host;
import io.herald.lab.network.Sleep;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** An admission webhook that allows every request after a delay. Thread-safe. */
final class DelayingWebhook implements AutoCloseable {
  /** The response to a dry run has this warning, which shows that the webhook is active. */
  static final String DRY_RUN_WARNING = "the delaying webhook was asked";

  private static final int BACKLOG = 512;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Certificates certificates;
  private final HttpsServer server;
  private final Relay relay;
  private final String url;
  private volatile Duration delay = Duration.ZERO;

  private DelayingWebhook(String address) throws IOException {
    certificates = Certificates.create(List.of(address));
    // The JDK's server does a reverse lookup of each client, which works without DNS only for
    // loopback.
    var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    server = HttpsServer.create(loopback, BACKLOG);
    server.setHttpsConfigurator(new HttpsConfigurator(certificates.serverContext()));
    server.setExecutor(threads);
    server.createContext("/", this::review);
    server.start();
    relay = Relay.start(new InetSocketAddress(address, 0), server.getAddress(), new Gate());
    url = "https://" + address + ":" + relay.port() + "/";
  }

  /** Listens on a host's address in the cluster network, at first without a delay. */
  static DelayingWebhook start(Host host) {
    return host.namespace().call(() -> new DelayingWebhook(host.clusterAddresses().ipv4()));
  }

  String url() {
    return url;
  }

  /** The certificate that the API server must trust, as PEM. */
  String authorityPem() {
    return certificates.authorityPem();
  }

  void delay(Duration length) {
    delay = length;
  }

  private void review(HttpExchange exchange) throws IOException {
    try (exchange) {
      long due = System.nanoTime() + delay.toNanos();
      var review =
          Json.read(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
      var request = review.remove("request");
      var response =
          review.putObject("response").put("uid", Json.text(request, "uid")).put("allowed", true);
      if (request.path("dryRun").asBoolean()) {
        response.putArray("warnings").add(DRY_RUN_WARNING);
      }
      var body = Json.write(review).getBytes(StandardCharsets.UTF_8);
      Sleep.until(due);
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() throws IOException {
    try {
      relay.close();
    } finally {
      server.stop(0);
      threads.shutdownNow();
    }
  }
}
