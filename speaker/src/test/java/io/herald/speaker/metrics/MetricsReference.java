package io.herald.speaker.metrics;

import java.util.List;
import java.util.stream.Collectors;

/** The reference page of the metrics, generated from the {@link Catalogue}. */
public final class MetricsReference {
  private static final String INTRODUCTION =
      """
      # Metrics

      <!-- Generated from speaker/src/main/java/io/herald/speaker/metrics/Catalogue.java by MetricsReferenceTest. -->

      Every speaker serves `/metrics` on port 8558; see [Scraping](operating.md#scraping). A series disappears with
      its Service, address, pool or interface.

      The public metrics need no [token](security.md#read-only-access). They are those that have none of these labels:
      %s.

      Metrics that start with `metallb_` have MetalLB's names and labels. Dashboards that use other MetalLB
      metrics, such as `metallb_bgp_updates_total` or `frrk8s_*`, need changes.
      """;

  private MetricsReference() {}

  /** The page, in Markdown, ending with a line break. */
  public static String markdown() {
    String withheld =
        Catalogue.metrics()
            .flatMap(metric -> metric.labels().stream())
            .filter(label -> !PublicMetrics.LABELS.contains(label))
            .distinct()
            .sorted()
            .collect(Collectors.joining("`, `", "`", "`"));
    StringBuilder page = new StringBuilder(INTRODUCTION.formatted(withheld));
    for (Catalogue.Group group : Catalogue.GROUPS) {
      page.append("\n## ").append(group.title()).append("\n\n").append(group.where());
      page.append("\n\n| Name | Type | Labels | Description |\n|---|---|---|---|\n");
      group.metrics().forEach(metric -> page.append(row(metric)));
    }
    return page.toString();
  }

  private static String row(Metric metric) {
    List<String> cells =
        List.of(
            "`" + metric.name() + "`",
            metric.type().toString(),
            metric.labels().stream()
                .map(label -> "`" + label + "`")
                .collect(Collectors.joining(", ")),
            metric.help() + ".");
    return "| " + String.join(" | ", cells) + " |\n";
  }
}
