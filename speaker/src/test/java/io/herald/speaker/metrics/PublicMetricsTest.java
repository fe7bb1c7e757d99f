package io.herald.speaker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PublicMetricsTest {
  private final PrometheusRegistry registry = new PrometheusRegistry();

  private String publicText() {
    return new String(
        Exposition.text(PublicMetrics.among(registry.scrape())), StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @CsvSource({
    "'', true",
    "code severity, true",
    "failed_node, true",
    "service, false",
    "namespace, false",
    "pool, false",
    "peer, false",
    "ip, false",
    "reason pool, false",
    "invented_tomorrow, false"
  })
  void metric_isPublicOnlyIfAllItsLabelsAre(String labels, boolean isPublic) {
    String[] names = labels.isEmpty() ? new String[0] : labels.split(" ");
    new Registrar(registry)
        .series(
            new Metric("herald_example", Metric.Type.GAUGE, List.of(names), "An example"),
            series -> series.add(1, names));

    assertThat(publicText().contains("herald_example")).isEqualTo(isPublic);
  }

  @Test
  void histogram_isPublic() {
    new Registrar(registry).histogram(Catalogue.TAKEOVER_SECONDS, 1).accept(0.5);

    assertThat(publicText()).contains("herald_takeover_seconds_bucket{le=");
  }

  /** A label that no metric has any longer could return with another meaning. */
  @Test
  void publicLabels_areAllInUse() {
    assertThat(Catalogue.metrics().flatMap(metric -> metric.labels().stream()))
        .containsAll(PublicMetrics.LABELS);
  }
}
