package io.herald.speaker.http;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.ServerBuilder;
import io.herald.bootstrap.keys.ServerCertificate;
import io.herald.bootstrap.settings.Settings;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.UnaryOperator;

/**
 * The port that serves only {@code /metrics}, so that scrapers that were set up for MetalLB keep
 * working.
 */
public final class MetricsPort {
  private MetricsPort() {}

  /**
   * Opens the metrics port until {@code system} terminates, with HTTPS if a certificate folder is
   * set. Does nothing if {@code herald.metrics.port} is 0.
   */
  public static void open(ActorSystem<?> system, Settings settings, PrometheusRegistry metrics) {
    int port = settings.metrics().port();
    if (port == 0) {
      return;
    }
    String tls = settings.metrics().tlsFolder();
    UnaryOperator<ServerBuilder> https =
        tls.isEmpty()
            ? server -> server
            : server ->
                server.enableHttps(
                    new ServerCertificate(system.classicSystem(), Path.of(tls)).context());
    HttpPort.open(system, settings.network().bindHost(), port, https, HeraldRoutes.metrics(metrics))
        .toCompletableFuture()
        .join()
        .addToCoordinatedShutdown(Duration.ofSeconds(1), system);
  }
}
