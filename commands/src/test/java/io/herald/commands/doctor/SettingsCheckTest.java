package io.herald.commands.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import io.herald.model.problem.Problem;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code doctor} finds in the speakers' settings. */
class SettingsCheckTest {
  private static final JsonObject DAEMON_SET =
      Json.parse(
          """
          {"spec": {"template": {"spec": {"containers": [{
            "name": "speaker",
            "env": [{"name": "HERALD_NODE_NAMESPACE"}],
            "envFrom": [{"configMapRef": {"name": "herald-settings"}}],
            "ports": [{"name": "management", "containerPort": 8558}]}]}}}}
          """);
  private static final JsonObject ROLE =
      Json.parse(
          """
          {"rules": [
            {"resources": ["configmaps"], "resourceNames": ["config"], "verbs": ["list"]},
            {"resources": ["leases"], "verbs": ["create"]},
            {"resources": ["leases"], "resourceNames": ["herald-allocator"], "verbs": ["get"]}]}
          """);

  private static List<Problem> findings(String variable, String value) {
    return SettingsCheck.findings(
        DAEMON_SET,
        Json.parse(
            "{\"metadata\": {\"name\": \"herald-settings\"}, \"data\": {\"%s\": \"%s\"}}"
                .formatted(variable, value)),
        List.of(ROLE));
  }

  @Test
  void source_isTheConfigMapOfTheVariables() {
    assertThat(SettingsCheck.source(DAEMON_SET)).contains("herald-settings");
    assertThat(SettingsCheck.source(new JsonObject())).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "HERALD_LOG_LEVL, debug, HERALD_LOG_LEVL is not a setting, mean HERALD_LOG_LEVEL",
    "log-level, debug, log-level is not a Herald variable, docs/settings.md",
    "METALLB_BGP_TYPE, frr, has no effect in Herald, remove it",
    "HERALD_LOG_LEVEL, loud, \"loud\", no speaker starts",
    "HERALD_NODE_NAMESPACE, other, has no effect, change it in the DaemonSet",
    "HERALD_NETWORK_MANAGEMENT_PORT, 9000, liveness probe uses port 8558, containerPort",
    "HERALD_ALLOCATOR_LEASE_NAME, mine, no permission to read, resourceNames of leases",
    "HERALD_SERVICES_CONFIG_MAP, pools, no permission to read, resourceNames of configmaps"
  })
  void setting_misleading_isReportedWithItsFix(
      String variable, String value, String reason, String fix) {
    assertThat(findings(variable, value))
        .singleElement()
        .satisfies(
            finding -> {
              assertThat(finding.subject()).isEqualTo("ConfigMap herald-settings");
              assertThat(finding.message()).contains(reason);
              assertThat(finding.fix()).contains(fix);
            });
  }

  @ParameterizedTest
  @CsvSource({
    "HERALD_LOG_LEVEL, debug",
    "HERALD_NETWORK_MANAGEMENT_PORT, 8558",
    "HERALD_ALLOCATOR_LEASE_NAME, herald-allocator"
  })
  void setting_correct_isNotReported(String variable, String value) {
    assertThat(findings(variable, value)).isEmpty();
  }
}
