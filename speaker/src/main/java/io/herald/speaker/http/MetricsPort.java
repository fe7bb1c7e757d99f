package io.herald.speaker.http;

import akka.actor.typed.ActorSystem;
import io.herald.bootstrap.keys.ServerCertificate;
import io.herald.bootstrap.keys.ServerEngines;
import io.herald.speaker.settings.Settings;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/**
 * The optional port that serves only {@code /metrics}, to anyone and in full. It is for scrapers
 * that cannot send the token, such as those that were set up for MetalLB.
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
    Optional<Supplier<SSLEngine>> tls =
        Optional.of(settings.metrics().tlsFolder())
            .filter(folder -> !folder.isEmpty())
            .map(
                folder ->
                    new ServerEngines(new ServerCertificate(Path.of(folder))::current)::create);
    new HttpPort(system, new MetricsRoute(metrics, request -> true).route(), tls, false)
        .listen(settings.network().bindHost(), port)
        .toCompletableFuture()
        .join();
  }
}
