package io.herald.speaker.metrics;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Renders {@code /metrics}. The Prometheus client library requires that counters, and only
 * counters, end in {@code _total}. Some of MetalLB's names break that rule, so Herald registers
 * those metrics with the type that their name implies, and corrects their {@code TYPE} lines here.
 */
public final class Exposition {
  private static final String TYPE = "# TYPE ";

  /**
   * Maps each wrong {@code # TYPE} line that the Prometheus client library writes to the line with
   * the metric's real type.
   */
  private static final Map<String, String> CORRECTIONS =
      Catalogue.metrics()
          .filter(metric -> metric.type() != metric.typeByName())
          .collect(
              Collectors.toUnmodifiableMap(
                  metric -> TYPE + metric.name() + " " + metric.typeByName(),
                  metric -> TYPE + metric.name() + " " + metric.type()));

  private Exposition() {}

  /** Returns the metrics in Prometheus text format 0.0.4, encoded as UTF-8. */
  public static byte[] text(MetricSnapshots metrics) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(16384);
    try {
      PrometheusTextFormatWriter.create().write(out, metrics);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    String text = out.toString(StandardCharsets.UTF_8);
    StringBuilder corrected = new StringBuilder(text.length());
    text.lines()
        .map(line -> CORRECTIONS.getOrDefault(line, line))
        .forEach(line -> corrected.append(line).append('\n'));
    return corrected.toString().getBytes(StandardCharsets.UTF_8);
  }
}
