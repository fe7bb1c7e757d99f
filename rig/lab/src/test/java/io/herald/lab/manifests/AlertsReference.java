package io.herald.lab.manifests;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** The reference page of the alerts, generated from the Prometheus rules. */
final class AlertsReference {
  private static final String INTRODUCTION =
      """
      # Alerts

      <!-- Generated from manifests/monitoring/prometheus-rules.yaml by ReferencePagesTest. -->

      These alerts are defined in [prometheus-rules.yaml](../manifests/monitoring/prometheus-rules.yaml). Add that file to Prometheus's
      `rule_files`, or set the Helm value `prometheus.prometheusRule.enabled`. Prometheus must also [scrape the speakers](operating.md#scraping).

      **The [critical](#critical) alerts are the ones that should page you.** Herald does not configure Alertmanager, so route the alerts by
      their label `severity`. A single failed node or speaker is only a [warning](#warning), because other nodes answer for its addresses.
      `HeraldAddressWithoutNode` is also a warning. Let it page you too, unless you leave some addresses unannounced on purpose.

      The column *For* says how long the condition must hold before the alert fires. Prometheus fills in the names in angle brackets.
      Alerts that begin with `MetalLB` use the [metrics](metrics.md) that Herald shares with MetalLB.
      """;

  /** {@link MonitoringTest} checks that every alert has one of these severities. */
  private static final List<String> SEVERITIES = List.of("Critical", "Warning", "Info");

  private AlertsReference() {}

  /** The page, in Markdown, ending with a line break. */
  static String markdown() {
    StringBuilder page = new StringBuilder(INTRODUCTION);
    List<JsonNode> alerts = ManifestFiles.alerts();
    for (String severity : SEVERITIES) {
      page.append("\n## ").append(severity);
      page.append("\n\n| Alert | For | Meaning | Details and remedy |\n|---|---|---|---|\n");
      alerts.stream()
          .filter(alert -> alert.at("/labels/severity").asText().equalsIgnoreCase(severity))
          .forEach(alert -> page.append(row(alert)));
    }
    return page.toString();
  }

  private static String row(JsonNode alert) {
    String manual = alert.at("/annotations/manual").asText().replaceFirst("^docs/", "");
    return "| `%s` | %s | %s. | %s%s |\n"
        .formatted(
            alert.path("alert").asText(),
            alert.path("for").asText("0m").replaceFirst("^(\\d+)m$", "$1 min"),
            annotation(alert, "summary"),
            annotation(alert, "description"),
            manual.isEmpty() ? "" : " [Read more](" + manual + ").");
  }

  /** Returns an annotation with placeholders instead of Prometheus's templates. */
  private static String annotation(JsonNode alert, String name) {
    return alert
        .required("annotations")
        .required(name)
        .asText()
        .replaceAll("\\{\\{ *\\$(?:labels\\.)?(\\w+)[^}]*}}", "`<$1>`")
        .replace("|", "\\|");
  }
}
