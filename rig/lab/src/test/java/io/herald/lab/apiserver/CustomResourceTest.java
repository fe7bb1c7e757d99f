package io.herald.lab.apiserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.json.Json;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("actors")
class CustomResourceTest {
  @TempDir static Path folder;
  private static ApiServer server;

  @BeforeAll
  static void start() throws Exception {
    server = ApiServer.start(ApiServerOptions.local(folder));
  }

  @AfterAll
  static void stop() throws Exception {
    server.close();
  }

  @BeforeEach
  void define() {
    server.applyYaml(Manifests.DEFINITION);
  }

  @AfterEach
  void clear() {
    server.delete("apiextensions.k8s.io/v1", "CustomResourceDefinition", "", "pools.example.io");
  }

  private ObjectNode pool(String spec) {
    return server.apply(
        Json.read(
            "{apiVersion: example.io/v1, kind: Pool, metadata: {name: p}, spec: " + spec + "}"));
  }

  @Test
  void definition_applied_isEstablished() {
    ObjectNode definition =
        server
            .get("apiextensions.k8s.io/v1", "CustomResourceDefinition", "", "pools.example.io")
            .orElseThrow();
    assertThat(Json.texts(definition.at("/status/storedVersions"))).containsExactly("v1");
    assertThat(definition.at("/status/conditions/0/type").asText()).isEqualTo("Established");
  }

  @Test
  void resource_created_isDefaulted() {
    ObjectNode pool = pool("{addresses: [10.0.0.0/24], nested: {}}");
    assertThat(pool.at("/spec/autoAssign").asBoolean()).isTrue();
    assertThat(pool.at("/spec/nested/mode").asText()).isEqualTo("fast");
    assertThat(pool.at("/metadata/generation").asInt()).isEqualTo(1);
  }

  @Test
  void spec_changed_incrementsGeneration() {
    pool("{addresses: [10.0.0.0/24]}");
    assertThat(pool("{addresses: [10.0.0.0/24]}").at("/metadata/generation").asInt()).isEqualTo(1);
    assertThat(pool("{addresses: [10.0.1.0/24]}").at("/metadata/generation").asInt()).isEqualTo(2);
  }

  /** As in a cluster whose webhook is unavailable, only the stored version can be read. */
  @Test
  void conversionWebhook_unavailable_onlyTheStoredVersionIsReadable() {
    String hook =
        "{strategy: Webhook, webhook: {clientConfig: {url: 'https://hook.example'},"
            + " conversionReviewVersions: [v1]}}";
    server.applyYaml(twoVersions(hook));
    pool("{addresses: ['1']}");

    assertThat(server.list("example.io/v1", "Pool", "")).hasSize(1);
    assertThatThrownBy(() -> server.list("example.io/v0", "Pool", ""))
        .hasMessageContaining("conversion webhook for example.io/v1, Kind=Pool failed");
    server.applyYaml(twoVersions("{strategy: None}"));
    assertThat(server.list("example.io/v0", "Pool", "")).hasSize(1);
  }

  private static String twoVersions(String conversion) {
    return Manifests.DEFINITION.replace(
        "  versions:\n",
        """
          conversion: %s
          versions:
          - name: v0
            served: true
            storage: false
            schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
        """
            .formatted(conversion));
  }

  @Test
  void definition_deleted_deletesItsObjects() {
    pool("{addresses: ['1']}");
    server.delete("apiextensions.k8s.io/v1", "CustomResourceDefinition", "", "pools.example.io");
    assertThatThrownBy(() -> pool("{addresses: ['1']}"))
        .hasMessageContaining("no matches for example.io/v1 Pool");
    server.applyYaml(Manifests.DEFINITION);
    assertThat(server.list("example.io/v1", "Pool", "")).isEmpty();
  }
}
