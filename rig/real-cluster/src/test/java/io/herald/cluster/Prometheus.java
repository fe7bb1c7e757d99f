package io.herald.cluster;

import io.herald.lab.Checkout;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.Namespace;
import io.herald.lab.network.Pages;
import io.herald.model.testing.TestProcess;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** A Prometheus on the client's host, which scrapes the speakers and evaluates Herald's alerts. */
record Prometheus(Namespace host, Process process) implements AutoCloseable {
  private static final String ADDRESS = "127.0.0.1:9090";
  private static final String CONFIGURATION =
      """
      global: {scrape_interval: 2s, evaluation_interval: 2s}
      rule_files: ["%s"]
      scrape_configs:
        - job_name: herald
          static_configs: [{targets: [%s]}]
          %s
      """;

  static Prometheus start(RealCluster cluster, Path parent, Optional<String> token)
      throws IOException {
    Path folder = Files.createTempDirectory(parent, "prometheus");
    Path file =
        Files.writeString(
            folder.resolve("prometheus.yaml"),
            CONFIGURATION.formatted(
                Checkout.file("manifests/monitoring/prometheus-rules.yaml").toAbsolutePath(),
                cluster.nodes().stream()
                    .map(node -> "'" + node.host().addresses().ipv4() + ":8558'")
                    .collect(Collectors.joining(", ")),
                token.map(Prometheus::asTheMonitor).orElse("")));
    var host = cluster.clientHost().namespace();
    var command =
        List.of(
            "prometheus",
            "--config.file=" + file,
            "--storage.tsdb.path=" + folder.resolve("data"),
            "--web.listen-address=" + ADDRESS);
    return new Prometheus(host, TestProcess.of(host.inside(command)).start(folder.resolve("log")));
  }

  /** Returns the settings that the operator derives from the PodMonitor. */
  private static String asTheMonitor(String token) {
    return String.join(
        "\n    ",
        "authorization: {credentials: '" + token + "'}",
        "scheme: https",
        "tls_config: {insecure_skip_verify: true}");
  }

  /** Returns the values of a label in the result of a query, or none if there is no response. */
  List<String> values(String label, String query) {
    var url =
        "http://%s/api/v1/query?query=%s"
            .formatted(ADDRESS, URLEncoder.encode(query, StandardCharsets.UTF_8));
    var response = Pages.get(host, url, Duration.ofSeconds(5));
    return response.isBlank() ? List.of() : Json.read(response).findValuesAsText(label);
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
