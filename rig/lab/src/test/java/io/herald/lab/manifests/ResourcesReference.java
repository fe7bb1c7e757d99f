package io.herald.lab.manifests;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Set;
import java.util.StringJoiner;

/** The reference page of the custom resources, generated from their definitions. */
final class ResourcesReference {
  private static final String INTRODUCTION =
      """
      # Custom resources

      <!-- Generated from manifests/base/crds by ReferencePagesTest. -->

      Herald installs these custom resources, and reads them only from its own namespace. It writes ConfigurationState, ServiceBGPStatus,
      ServiceL2Status and every `status` itself. For examples of the others, see [Pools and advertisements](pools.md) and [BGP](bgp.md).

      In the tables, `[]` stands for each item of a list. A required field is required only if its parent is present. The column
      *Required or default* shows the defaults that the API server fills in, and the descriptions give those that Herald applies. A label
      selector has Kubernetes's usual `matchLabels` and `matchExpressions`, all of which must hold, so an empty selector matches everything.
      The [definitions](../manifests/base/crds) also have the limits and validation rules of each field.
      """;

  private static final Set<String> STANDARD_FIELDS = Set.of("apiVersion", "kind", "metadata");

  private ResourcesReference() {}

  /** The page, in Markdown, ending with a line break. */
  static String markdown() {
    StringBuilder page = new StringBuilder(INTRODUCTION);
    for (JsonNode definition : ManifestFiles.definitions()) {
      JsonNode spec = definition.path("spec");
      StringJoiner versions = new StringJoiner(", ");
      JsonNode schema = null;
      for (JsonNode version : spec.path("versions")) {
        String name = "`" + spec.path("group").asText() + "/" + version.path("name").asText() + "`";
        versions.add(version.path("deprecated").asBoolean() ? name + " (deprecated)" : name);
        if (version.path("storage").asBoolean()) {
          schema = version.at("/schema/openAPIV3Schema");
        }
      }
      page.append("\n## ").append(spec.at("/names/kind").asText());
      page.append("\n\n").append(description(schema)).append("\n\nVersions: ").append(versions);
      page.append("\n\n| Field | Type | Required or default | Description |\n|---|---|---|---|\n");
      appendFields(page, "", schema);
    }
    return page.toString();
  }

  private static void appendFields(StringBuilder page, String prefix, JsonNode parent) {
    for (var property : parent.path("properties").properties()) {
      String path = prefix + property.getKey();
      JsonNode field = property.getValue();
      if (STANDARD_FIELDS.contains(path)) {
        continue;
      }
      String presence = presence(parent, property.getKey());
      // A row for spec or status is left out if it would say nothing.
      if (!prefix.isEmpty() || !presence.isEmpty() || field.has("description")) {
        page.append(
            "| `%s` | %s | %s | %s |\n".formatted(path, type(field), presence, description(field)));
      }
      JsonNode element = field.has("items") ? field.path("items") : field;
      if (!isSelector(element) && !isCondition(element)) {
        appendFields(page, path + (field.has("items") ? "[]." : "."), element);
      }
    }
  }

  private static String presence(JsonNode parent, String name) {
    for (JsonNode required : parent.path("required")) {
      if (required.asText().equals(name)) {
        return "required";
      }
    }
    JsonNode field = parent.path("properties").path(name);
    return field.has("default") ? "`" + field.path("default") + "`" : "";
  }

  private static String type(JsonNode field) {
    if (field.has("items")) {
      return "list of " + type(field.path("items"));
    }
    if (isSelector(field)) {
      return "label selector";
    }
    if (isCondition(field)) {
      return "[condition](status.md#conditions)";
    }
    StringJoiner values = new StringJoiner("`, `", ": `", "`").setEmptyValue("");
    field.path("enum").forEach(value -> values.add(value.asText()));
    return field.path("type").asText() + values;
  }

  private static boolean isSelector(JsonNode schema) {
    return schema.path("properties").has("matchExpressions");
  }

  private static boolean isCondition(JsonNode schema) {
    return schema.path("properties").has("lastTransitionTime");
  }

  private static String description(JsonNode schema) {
    return schema.path("description").asText().strip().replace('\n', ' ').replace("|", "\\|");
  }
}
