package io.herald.speaker.http;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.HttpCharsets;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.MediaTypes;
import akka.http.javadsl.server.AllDirectives;
import akka.http.javadsl.server.Route;
import io.herald.runtime.threads.Threads;
import io.herald.speaker.metrics.Exposition;
import io.herald.speaker.metrics.PublicMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.function.Predicate;

/**
 * Serves {@code /metrics} on one port, with all metrics or only the {@link PublicMetrics}. Any host
 * can request the page. To limit the CPU cost, one thread renders both of its versions, and waiting
 * requests share the result.
 */
final class MetricsRoute extends AllDirectives {
  private static final ContentType TEXT = MediaTypes.TEXT_PLAIN.toContentType(HttpCharsets.UTF_8);

  private record Versions(HttpEntity.Strict all, HttpEntity.Strict onlyPublic) {}

  private final SharedRendering<Versions> page;
  private final Predicate<HttpRequest> getsAll;

  MetricsRoute(PrometheusRegistry registry, Predicate<HttpRequest> getsAll) {
    this.getsAll = getsAll;
    page =
        new SharedRendering<>(
            () -> render(registry.scrape()), Threads.pool("herald-metrics", 1, 1));
  }

  private static Versions render(MetricSnapshots metrics) {
    return new Versions(
        HttpEntities.create(TEXT, Exposition.text(metrics)),
        HttpEntities.create(TEXT, Exposition.text(PublicMetrics.among(metrics))));
  }

  Route route() {
    return path("metrics", () -> get(() -> extractRequest(this::respond)));
  }

  private Route respond(HttpRequest request) {
    boolean all = getsAll.test(request);
    return onSuccess(
        page.get(), versions -> complete(all ? versions.all() : versions.onlyPublic()));
  }
}
