package io.herald.speaker.metrics;

import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Set;

/**
 * Selects the metrics that a client may read without the token. A metric is public only if all its
 * labels are known to name no Service, namespace, address, pool or BGP peer, so a metric with a new
 * label needs the token.
 */
public final class PublicMetrics {
  /** The labels whose values are fixed words, versions, or the names of nodes and interfaces. */
  static final Set<String> LABELS =
      Set.of(
          "cause",
          "check",
          "code",
          "failed_node",
          "interface",
          "java",
          "logger",
          "reason",
          "result",
          "runtime",
          "severity",
          "status",
          "type",
          "updated_node",
          "version");

  private PublicMetrics() {}

  public static MetricSnapshots among(MetricSnapshots all) {
    return new MetricSnapshots(all.stream().filter(PublicMetrics::isPublic).toList());
  }

  private static boolean isPublic(MetricSnapshot metric) {
    return metric.getDataPoints().stream()
        .flatMap(series -> series.getLabels().stream())
        .allMatch(label -> LABELS.contains(label.getName()));
  }
}
