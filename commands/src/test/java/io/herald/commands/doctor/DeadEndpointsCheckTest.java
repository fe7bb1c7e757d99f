package io.herald.commands.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.herald.commands.Scene;
import io.herald.model.json.Json;
import io.herald.model.problem.Problem;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeadEndpointsCheckTest {
  private static final JsonObject POLICY =
      Json.parse("{\"spec\": {\"policyName\": \"herald-dead-endpoints\"}}");
  private static final JsonObject ROLE =
      Json.parse(
          """
          {"metadata": {"name": "herald-dead-endpoints"},
           "rules": [{"resources": ["pods/status"], "verbs": ["patch"]}]}
          """);

  private static Optional<Problem> finding(
      String namespace, boolean policy, String boundTo, String role) {
    return DeadEndpointsCheck.findingWhenEnabled(permissions(namespace, policy, boundTo, role));
  }

  private static DeadEndpointsCheck.Permissions permissions(
      String namespace, boolean policy, String boundTo, String role) {
    JsonObject binding =
        Json.parse(
            """
            {"metadata": {"name": "my-binding"}, "roleRef": {"name": "%s"},
             "subjects": [{"kind": "ServiceAccount", "name": "speaker", "namespace": "%s"}]}
            """
                .formatted(role, boundTo));
    return new DeadEndpointsCheck.Permissions(
        namespace,
        "speaker",
        policy ? List.of(POLICY) : List.of(),
        List.of(ROLE),
        List.of(binding));
  }

  @ParameterizedTest
  @CsvSource({"false, herald-system, true", "true, herald-system, false", "false, other, false"})
  void featureOff_onlyAnUnrestrictedPermissionIsReported(
      boolean policy, String boundTo, boolean reported) {
    var permissions = permissions("herald-system", policy, boundTo, "herald-dead-endpoints");
    assertThat(DeadEndpointsCheck.findingWhenDisabled(permissions).isPresent()).isEqualTo(reported);
  }

  @Test
  void featureOff_theFixNamesTheBindingThatExists() {
    var permissions = permissions("herald-system", false, "herald-system", "herald-dead-endpoints");
    assertThat(DeadEndpointsCheck.findingWhenDisabled(permissions).orElseThrow().fix())
        .startsWith("kubectl delete clusterrolebinding my-binding,");
  }

  @Test
  void policyAndPermissionPresent_nothingIsReported() {
    assertThat(finding("herald-system", true, "herald-system", "herald-dead-endpoints")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "herald-system, true, other, herald-dead-endpoints, have no permission, right",
    "herald-system, true, herald-system, view, have no permission, right",
    "herald-system, false, other, view, have no permission, right",
    "herald-system, false, herald-system, herald-dead-endpoints, policy herald-dead-endpoints is missing, right",
    "metallb-system, true, herald-system, herald-dead-endpoints, have no permission, right-in-metallb-system",
  })
  void anyOfThemMissing_isReportedWithTheCommandsThatFixIt(
      String namespace, boolean policy, String boundTo, String role, String reason, String folder) {
    assertThat(finding(namespace, policy, boundTo, role))
        .hasValueSatisfying(
            finding -> {
              assertThat(finding.message()).contains(reason);
              assertThat(finding.fix())
                  .isEqualTo(
                      "kubectl apply -k manifests/dead-endpoints/policy"
                          + " && kubectl apply -k manifests/dead-endpoints/"
                          + folder);
            });
  }

  @Test
  void wanted_followsWhatASpeakerReports() {
    assertThat(DeadEndpointsCheck.isEnabled(new Scene().speaker("n1", "").asked())).isFalse();
    assertThat(
            DeadEndpointsCheck.isEnabled(
                new Scene()
                    .speaker("n1", "")
                    .speaker("n2", "\"speaker\": {\"withdrawDeadEndpoints\": true}")
                    .asked()))
        .isTrue();
  }
}
