package io.herald.kubernetes.writers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.herald.kubernetes.FakeApiServer;
import io.herald.kubernetes.FakeApiServer.Answer;
import io.herald.kubernetes.Logs;
import io.herald.kubernetes.Objects;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.Fence;
import io.herald.kubernetes.client.Kubeconfig;
import io.herald.model.api.ConfigurationReport;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.json.Json;
import io.herald.model.meta.ObjectRef;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the status condition of invalid objects. */
@Tag("io")
class ObjectConditionsTest {

  private static final Instant NOW = Instant.parse("2026-11-23T10:00:00Z");
  private static final String STATES =
      "/apis/metallb.io/v1beta1/namespaces/herald-system/configurationstates/";

  private static final ConfigurationProblem OLD =
      new ConfigurationProblem(overlap("b").object(), "f", "old", "x");

  private FakeApiServer server;
  private ApiConnection connection;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    server = new FakeApiServer();
    connection = ApiConnection.open(Kubeconfig.at(server.kubeconfig(directory)));
    server.put(Objects.POOLS + "a", Objects.pool("a", "10.0.0.0/24"));
    server.put(Objects.POOLS + "b", Objects.pool("b", "10.0.0.128/25"));
  }

  @AfterEach
  void stop() {
    connection.close();
    server.close();
  }

  private static ConfigurationProblem overlap(String in) {
    return new ConfigurationProblem(
        new ObjectRef("metallb.io/v1beta1", "IPAddressPool", Objects.NAMESPACE, in, ""),
        "spec.addresses[0]",
        "overlaps spec.addresses[0] of IPAddressPool herald-system/a",
        "leave the shared addresses in one of them");
  }

  private static ConfigurationReport report(ConfigurationProblem... problems) {
    return new ConfigurationReport(Set.of(), Set.of(), List.of(problems));
  }

  private ConfigurationStateWriter writer() {
    return new ConfigurationStateWriter(connection, Objects.NAMESPACE, "n1", () -> Fence.UNLIMITED);
  }

  private String conditions(String pool) {
    return conditionsAt(Objects.POOLS + pool);
  }

  private String conditionsAt(String path) {
    JsonObject status = server.get(path).getAsJsonObject("status");
    return status != null && status.has("conditions") ? status.get("conditions").toString() : "";
  }

  private String column(String pool) {
    return Json.text(server.get(Objects.POOLS + pool).getAsJsonObject("status"), "valid");
  }

  private long writesTo(String plural) {
    return server.count("PATCH", plural);
  }

  private String result() {
    JsonObject state = server.get(STATES + "controller");
    return state == null || !state.has("status")
        ? ""
        : Json.text(state.getAsJsonObject("status"), "result");
  }

  /**
   * The server can reject an object when a validation rule was added to the CRD after the object
   * was created.
   */
  @Test
  void objectRejectedByServer_isLoggedOnceAndOthersGetTheirConditions() throws Exception {
    server.interceptor =
        request ->
            request.method().equals("PATCH") && request.path().endsWith("/ipaddresspools/a/status")
                ? Answer.status(422, "peerPort must not be 0")
                : null;
    try (Logs logs = new Logs();
        ConfigurationStateWriter writer = writer()) {
      ConfigurationReport report = report(overlap("a"), overlap("b"), OLD);
      writer.report(report);
      await().until(() -> !conditions("b").isEmpty());
      await().until(() -> server.count("GET", "/communities") == 1);
      long requests = server.requests.size();
      for (int pass = 0; pass < 5; pass++) {
        writer.report(report);
      }
      writer.report(report());
      await().until(() -> conditions("b").isEmpty());
      assertThat(conditions("a")).isEmpty();
      assertThat(server.requests.size() - requests)
          .as("nothing is read again for an unchanged report")
          .isLessThan(8);
      assertThat(logs.complaints())
          .singleElement()
          .extracting(Logs::text)
          .asString()
          .contains(
              "rejected the condition",
              "IPAddressPool herald-system/a",
              "422 peerPort must not be 0");
    }
  }

  @Test
  void errorAboutTwoPools_isInStatusOfInvalidPool_untilFixed() {
    try (ConfigurationStateWriter writer = writer()) {
      writer.report(report(overlap("b")));
      await().until(() -> !conditions("b").isEmpty());
      assertThat(conditions("b"))
          .contains("\"type\":\"Valid\"", "\"status\":\"False\"")
          .contains("spec.addresses[0]: overlaps", "IPAddressPool herald-system/a; leave");
      assertThat(conditions("a")).isEmpty();
      assertThat(column("b")).isEqualTo("False");

      writer.report(report());
      await().until(() -> conditions("b").isEmpty());
      assertThat(column("b")).isEqualTo("True");
    }
    assertThat(writesTo("ipaddresspools")).isEqualTo(2);
    assertThat(server.get(Objects.POOLS + "b").getAsJsonObject("status").get("future"))
        .as("the rest of the status stays")
        .isNotNull();
  }

  @Test
  void referenceToMissingObject_isInStatusOfReferrer_untilObjectExists() {
    server.put(Objects.ADVERTISEMENTS + "ad", Objects.advertisement("ad"));
    ConfigurationProblem missing =
        ConfigurationProblem.warning(
            new ObjectRef("metallb.io/v1beta1", "L2Advertisement", Objects.NAMESPACE, "ad", ""),
            "spec.ipAddressPools",
            "there is no IPAddressPool \"late\"",
            "create it, or remove the name");
    try (ConfigurationStateWriter writer = writer()) {
      writer.report(report(missing));
      await().until(() -> !conditionsAt(Objects.ADVERTISEMENTS + "ad").isEmpty());
      assertThat(conditionsAt(Objects.ADVERTISEMENTS + "ad"))
          .contains("\"type\":\"WarningsAbsent\"", "\"status\":\"False\"", "late")
          .doesNotContain("\"Valid\"");

      writer.report(report());
      await().until(() -> conditionsAt(Objects.ADVERTISEMENTS + "ad").isEmpty());
    }
    assertThat(writesTo("l2advertisements")).isEqualTo(2);
  }

  @Test
  void validConfiguration_writesToNoObject() {
    try (ConfigurationStateWriter writer = writer()) {
      writer.report(report());
      await().until(() -> server.count("GET", "communities") == 1);
    }
    assertThat(writesTo("ipaddresspools")).isZero();
    assertThat(result()).isEqualTo("Valid");
  }

  @Test
  void previousAllocatorsCondition_isRemovedIfObjectIsValid_andKeptOtherwise() {
    try (ConfigurationStateWriter earlier = writer()) {
      earlier.report(report(overlap("a"), overlap("b")));
      await().until(() -> !conditions("a").isEmpty() && !conditions("b").isEmpty());
    }
    long before = writesTo("ipaddresspools");
    try (ConfigurationStateWriter later = writer()) {
      later.report(report(overlap("b")));
      await().until(() -> conditions("a").isEmpty());
    }
    assertThat(conditions("b")).isNotEmpty();
    assertThat(writesTo("ipaddresspools")).isEqualTo(before + 1);
  }

  @Test
  void missingPatchPermission_isNotRetried_andResultIsStillWritten() {
    server.interceptor =
        request ->
            request.method().equals("PATCH") && request.path().contains("ipaddresspools")
                ? Answer.status(403, "forbidden")
                : null;
    try (ConfigurationStateWriter writer = writer()) {
      writer.report(report(overlap("b")));
      await().until(() -> writesTo("ipaddresspools") == 1);
      int before = server.requests.size();
      await("not tried for ever")
          .pollInterval(Duration.ofMillis(5))
          .during(Duration.ofMillis(300))
          .until(
              () -> {
                writer.report(report(overlap("b")));
                return server.requests.size() == before;
              });
    }
    assertThat(result()).isEqualTo("Invalid");
  }

  @Test
  void patches_preserveOtherConditionsAndLastTransitionTime() {
    JsonObject pool =
        JsonParser.parseString(
                """
                {"metadata":{"name":"b"},"status":{"conditions":[
                  {"type":"Other","status":"True","reason":"R","message":"m",
                   "lastTransitionTime":"2026-11-20T00:00:00Z"},
                  {"type":"Valid","status":"False","reason":"ConfigurationError","message":"%s",
                   "lastTransitionTime":"2026-11-21T00:00:00Z"}]}}
                """
                    .formatted(OLD))
            .getAsJsonObject();

    assertThat(ObjectConditions.patches(Map.of("b", List.of(OLD)), List.of(pool), NOW)).isEmpty();
    assertThat(
            conditions(
                    ObjectConditions.patches(
                        Map.of("b", List.of(overlap("b"))), List.of(pool), NOW))
                .toString())
        .contains("in one of them\",\"lastTransitionTime\":\"2026-11-21T00:00:00Z\"")
        .contains("\"type\":\"Other\"");
    assertThat(conditions(ObjectConditions.patches(Map.of(), List.of(pool), NOW)).toString())
        .contains("\"type\":\"Other\"", "2026-11-20T00:00:00Z")
        .doesNotContain("Valid");
  }

  private static JsonArray conditions(List<ObjectConditions.Patch> patches) {
    assertThat(patches).hasSize(1);
    return patches.get(0).patch().getAsJsonObject("status").getAsJsonArray("conditions");
  }

  @Test
  void byObject_otherNamespacesAndOtherKinds_areLeftOut() {
    ObjectRef elsewhere = new ObjectRef("metallb.io/v1beta1", "IPAddressPool", "x", "b", "");
    ObjectRef configMap = new ObjectRef("v1", "ConfigMap", Objects.NAMESPACE, "config", "");
    assertThat(
            ObjectConditions.byObject(
                List.of(
                    new ConfigurationProblem(elsewhere, "f", "m", "x"),
                    new ConfigurationProblem(configMap, "f", "m", "x")),
                Objects.NAMESPACE))
        .isEmpty();
  }
}
