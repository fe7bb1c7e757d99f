package io.herald.commands.documents;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.herald.configuration.ResourceKind;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A file that exceeds a limit of a CRD gets an error for that field. */
class ResourceLimitsTest {

  private static final String NAMESPACE = "herald-system";

  private ResourceKind kind = ResourceKind.POOLS;
  private int limits;

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "BFD_PROFILES")
  void everyLimitOfTheCrd_isChecked(ResourceKind tested) throws Exception {
    kind = tested;
    Path file = Path.of("../manifests/base/crds", kind.plural() + ".yaml");
    JsonObject crd = DocumentReader.read("crd", Files.readString(file)).get(0).content();
    JsonObject version = Json.objects(crd, "spec", "versions").get(0);
    JsonObject root = Json.child(version, "schema", "openAPIV3Schema");

    walk(Json.child(root, "properties", "spec"), "spec", spec -> spec);

    assertThat(limits).isGreaterThan(2);
  }

  /** {@code toSpec} builds a spec that has nothing but a value at {@code path}. */
  private void walk(JsonObject schema, String path, UnaryOperator<JsonElement> toSpec)
      throws Exception {
    if (schema.has("maxItems")) {
      int max = Json.number(schema, "maxItems");
      assertLimit(path, toSpec.apply(list(max)), toSpec.apply(list(max + 1)));
    }
    if (schema.has("maxLength")) {
      int max = Json.number(schema, "maxLength");
      assertLimit(path, toSpec.apply(string(max)), toSpec.apply(string(max + 1)));
    }
    if (schema.has("items")) {
      walk(
          Json.child(schema, "items"),
          path + "[0]",
          item -> toSpec.apply(Json.array(List.of(item), same -> same)));
    }
    JsonObject properties = Json.child(schema, "properties");
    for (String name : properties.keySet()) {
      walk(
          Json.child(properties, name),
          path + "." + name,
          value -> toSpec.apply(Json.object(Json.field(name, value))));
    }
  }

  private void assertLimit(String path, JsonElement atLimit, JsonElement beyond) throws Exception {
    limits++;
    assertThat(ResourceLimits.violations(document(atLimit))).as(path).isEmpty();
    Documents documents = Documents.of(List.of(document(beyond)));
    List<ConfigurationProblem> problems =
        new ArrayList<>(DocumentProblems.of(documents, NAMESPACE, "config"));
    if (problems.isEmpty()) {
      // The readers also reject every value of this length. They report the list, not its item.
      problems.addAll(
          new SnapshotReader(NAMESPACE, "config").read(documents).snapshot().problems());
      assertThat(path)
          .matches(
              ".*\\.(key|operator|values?|dynamicASN|\\w+Address|routerID|communities)(\\[0])?");
    }
    assertThat(problems)
        .as(path)
        .anyMatch(
            problem ->
                problem.isError()
                    && List.of(problem.field(), problem.field() + "[0]").contains(path));
  }

  private Document document(JsonElement spec) {
    JsonObject content =
        Json.object(
            Json.field("apiVersion", "metallb.io/" + kind.version()),
            Json.field("kind", kind.kind()),
            Json.field(
                "metadata",
                Json.object(Json.field("name", "a"), Json.field("namespace", NAMESPACE))),
            Json.field("spec", spec));
    return new Document("test", content, Map.of(), true);
  }

  private static JsonArray list(int size) {
    JsonArray list = new JsonArray();
    for (int i = 0; i < size; i++) {
      list.add("1:" + i);
    }
    return list;
  }

  private static JsonPrimitive string(int length) {
    return new JsonPrimitive("a".repeat(length));
  }
}
