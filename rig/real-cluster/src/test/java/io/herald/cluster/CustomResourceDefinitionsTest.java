package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.herald.lab.Checkout;
import io.herald.lab.apiserver.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the CRD files. {@link ManifestsIT} tests how the API server handles them. */
final class CustomResourceDefinitionsTest {
  private static final String SPEC =
      "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/";

  static List<JsonNode> definitions() throws IOException {
    try (var files = Files.list(Checkout.file("manifests/base/crds"))) {
      return files.sorted().map(CustomResourceDefinitionsTest::read).toList();
    }
  }

  private static JsonNode read(Path file) {
    try {
      return Json.YAML.readTree(file.toFile());
    } catch (IOException e) {
      throw new AssertionError(file.toString(), e);
    }
  }

  @Test
  void definitions_coverTheNineKindsOfTheGroup() throws IOException {
    assertThat(definitions())
        .extracting(definition -> definition.at("/spec/names/kind").asText())
        .containsExactlyInAnyOrder(
            "IPAddressPool",
            "L2Advertisement",
            "BGPPeer",
            "BGPAdvertisement",
            "BFDProfile",
            "Community",
            "ServiceL2Status",
            "ServiceBGPStatus",
            "ConfigurationState");
  }

  @ParameterizedTest
  @MethodSource("definitions")
  void rules_withTheLibraryOfKubernetes125_compile(JsonNode definition) {
    for (JsonNode version : definition.at("/spec/versions")) {
      RulesOf125.compile(schema(version), Json.text(version, "name"));
    }
  }

  @Test
  void lists_haveTheLimitsThatTheContractStates() throws IOException {
    var limits =
        definitions().stream()
            .flatMap(definition -> definition.findValues("maxItems").stream())
            .map(JsonNode::asInt);
    // MetalLB also allows at most 63 communities.
    assertThat(limits.distinct()).containsExactlyInAnyOrder(32, 63, 512, 1024);
    assertThat(definition("IPAddressPool").at(SPEC + "addresses/maxItems").asInt()).isEqualTo(512);
    assertThat(definition("Community").at(SPEC + "communities/maxItems").asInt()).isEqualTo(512);
  }

  @Test
  void bgpPeer_everyVersion_hasTheSameSchema() throws IOException {
    var versions = definition("BGPPeer").at("/spec/versions");
    assertThat(versions).hasSize(2);
    assertThat(schema(versions.get(1))).isEqualTo(schema(versions.get(0)));
  }

  @Test
  void labelSelector_everyOccurrence_hasTheSameSchema() throws IOException {
    var selectors =
        definitions().stream()
            .flatMap(definition -> definition.findParents("matchLabels").stream())
            .distinct();
    assertThat(selectors).hasSize(1);
  }

  @ParameterizedTest
  @MethodSource("definitions")
  void everyRule_hasACaseThatItRejects(JsonNode definition) {
    assumeTrue(isWrittenByUsers(definition), "written by Herald");
    var refusing = new ArrayList<String>();
    CustomResourceCase.refused().stream()
        .filter(CustomResourceCase::byRule)
        .forEach(bad -> refusing.add(bad.message()));
    var messages = new ArrayList<String>();
    definition.findValues("x-kubernetes-validations").stream()
        .flatMap(rules -> StreamSupport.stream(rules.spliterator(), false))
        .forEach(rule -> messages.add(Json.text(rule, "message")));
    assertThat(messages).allSatisfy(message -> assertThat(refusing).anyMatch(message::contains));
  }

  /**
   * This ensures that a field that is removed from a CRD is rejected, which fails the test on the
   * real cluster.
   */
  @ParameterizedTest
  @MethodSource("definitions")
  void everyField_appearsInAnAcceptedCase(JsonNode definition) {
    assumeTrue(isWrittenByUsers(definition), "written by Herald");
    var kind = Json.text(definition, "spec", "names", "kind");
    var used = new TreeSet<String>();
    for (var good : CustomResourceCase.accepted()) {
      if (good.kind().equals(kind)) {
        good.object().path("spec").fieldNames().forEachRemaining(used::add);
      }
    }
    Set<String> defined = new TreeSet<>();
    definition
        .at("/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties")
        .fieldNames()
        .forEachRemaining(defined::add);
    assertThat(used).isEqualTo(defined);
  }

  private static boolean isWrittenByUsers(JsonNode definition) {
    return !Set.of("ServiceL2Status", "ServiceBGPStatus", "ConfigurationState")
        .contains(Json.text(definition, "spec", "names", "kind"));
  }

  private static JsonNode definition(String kind) throws IOException {
    return definitions().stream()
        .filter(definition -> Json.text(definition, "spec", "names", "kind").equals(kind))
        .findFirst()
        .orElseThrow();
  }

  private static JsonNode schema(JsonNode version) {
    return version.at("/schema/openAPIV3Schema");
  }
}
