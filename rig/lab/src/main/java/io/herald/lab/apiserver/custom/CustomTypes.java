package io.herald.lab.apiserver.custom;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.apiserver.kinds.Column;
import io.herald.lab.apiserver.kinds.ResourceRegistry;
import io.herald.lab.apiserver.kinds.ResourceType;
import io.herald.lab.apiserver.store.Change;
import io.herald.lab.apiserver.store.ObjectStore;
import java.util.ArrayList;
import java.util.List;

/** Serves a custom resource for each CustomResourceDefinition that is in the store. */
public final class CustomTypes {
  /** Where the definitions are stored. */
  public static final String COLLECTION = "apiextensions.k8s.io/customresourcedefinitions";

  private final ResourceRegistry registry;

  private CustomTypes(ResourceRegistry registry) {
    this.registry = registry;
  }

  /**
   * Registers the CustomResourceDefinition resource and, from now on, the resources that its
   * objects define.
   */
  public static void register(ResourceRegistry registry, ObjectStore store) {
    registry.add(
        new ResourceType(
            "apiextensions.k8s.io",
            "v1",
            "customresourcedefinitions",
            "CustomResourceDefinition",
            false,
            List.of("crd", "crds"),
            true,
            true,
            COLLECTION,
            List.of(Column.NAME, Column.AGE),
            new DefinitionStrategy()));
    store.onChange(new CustomTypes(registry)::onChange);
  }

  /** The collection that a definition's objects are in. */
  public static String collectionOf(ObjectNode definition) {
    return Json.text(definition, "spec", "group")
        + "/"
        + Json.text(definition, "spec", "names", "plural");
  }

  private void onChange(Change change) {
    if (!change.collection().equals(COLLECTION)) {
      return;
    }
    var before = change.previous();
    if (before != null) {
      registry.remove(
          Json.text(before, "spec", "group"), Json.text(before, "spec", "names", "plural"));
    }
    if (change.type() != Change.Type.DELETED) {
      for (var version : change.object().path("spec").path("versions")) {
        if (version.path("served").asBoolean()) {
          registry.add(type(change.object(), version));
        }
      }
    }
  }

  private static ResourceType type(ObjectNode definition, JsonNode version) {
    var spec = definition.path("spec");
    var group = Json.text(spec, "group");
    var name = Json.text(version, "name");
    var names = spec.path("names");
    var stored = Json.text(definition.path("status").path("storedVersions").path(0));
    return new ResourceType(
        group,
        name,
        Json.text(names, "plural"),
        Json.text(names, "kind"),
        Json.text(spec, "scope").equals("Namespaced"),
        Json.texts(names.path("shortNames")),
        version.path("subresources").has("status"),
        false,
        collectionOf(definition),
        columns(version),
        new CustomStrategy(
            group + "/" + name,
            group + "/" + stored,
            Json.at(version, "schema", "openAPIV3Schema"),
            Json.text(spec, "conversion", "strategy").equals("Webhook")));
  }

  private static List<Column> columns(JsonNode version) {
    var columns = new ArrayList<>(List.of(Column.NAME));
    for (var each : version.path("additionalPrinterColumns")) {
      var column =
          Column.at(Json.text(each, "name"), Json.text(each, "type"), Json.text(each, "jsonPath"));
      columns.add(each.path("priority").asInt() > 0 ? column.onlyWide() : column);
    }
    if (columns.size() == 1) {
      columns.add(Column.AGE);
    }
    return columns;
  }
}
