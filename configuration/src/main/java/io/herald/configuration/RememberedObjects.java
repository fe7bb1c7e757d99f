package io.herald.configuration;

import static io.herald.model.json.Json.field;

import com.google.gson.JsonObject;
import io.herald.model.config.NetworkState;
import io.herald.model.config.PoolPermissions;
import io.herald.model.json.Json;
import io.herald.model.json.Records;
import io.herald.model.meta.ObjectRef;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Converts the active versions of the configuration objects to and from the JSON that {@link
 * ConfigurationMemory} passes to the next allocator. Each spec is stored as it is in the Kubernetes
 * API, so the normal readers can parse it.
 */
final class RememberedObjects {

  private RememberedObjects() {}

  static JsonObject write(ConfigurationInput input) {
    List<ResourceSource> resources =
        input.resources().stream()
            .sorted(Comparator.comparing(source -> source.ref().toString()))
            .toList();
    JsonObject json =
        Json.object(
            field(
                "resources",
                Json.array(
                    resources,
                    source ->
                        Json.object(
                            field("object", write(source.ref())),
                            field("labels", Records.write(new TreeMap<>(source.labels()))),
                            field("gateway", source.gateway()),
                            field("reservations", source.reservations()),
                            field("permissions", Records.write(source.permissions().annotations())),
                            field("spec", JsonTree.write(source.spec()))))));
    input
        .configMap()
        .filter(unused -> !ConfigurationReader.usesResources(input))
        .ifPresent(
            source ->
                json.add(
                    "configMap",
                    Json.object(
                        field("object", write(source.ref())),
                        field("text", source.text().orElse("")),
                        field("permissions", Records.write(source.permissions().annotations())))));
    return json;
  }

  private static JsonObject write(ObjectRef object) {
    return Json.object(
        field("apiVersion", object.apiVersion()),
        field("kind", object.kind()),
        field("namespace", object.namespace()),
        field("name", object.name()),
        field("uid", object.uid()));
  }

  /**
   * Restores the configuration objects that a previous allocator stored as JSON. Node labels and
   * the pools' statuses are not stored, so they are taken from the {@code current} input.
   */
  static ConfigurationInput read(JsonObject json, ConfigurationInput current) {
    Map<ObjectRef, NetworkState> statuses = new HashMap<>();
    current.resources().forEach(source -> statuses.put(source.ref(), source.network()));
    return new ConfigurationInput(
        Optional.of(Json.child(json, "configMap"))
            .filter(object -> object.has("text"))
            .map(
                object ->
                    new ConfigMapSource(object(object), Optional.of(Json.text(object, "text")))
                        .withPermissions(permissions(object))),
        Json.objects(json, "resources").stream()
            .map(
                object ->
                    new ResourceSource(
                            object(object),
                            Json.map(object, "labels"),
                            Json.child(object, "spec"),
                            false)
                        .withGateway(Json.text(object, "gateway"))
                        .withReservations(Json.text(object, "reservations"))
                        .withPermissions(permissions(object))
                        .withNetwork(statuses.getOrDefault(object(object), NetworkState.NONE)))
            .toList(),
        current.nodeLabels());
  }

  private static PoolPermissions permissions(JsonObject entry) {
    return PoolPermissions.of(annotation -> Json.text(entry, "permissions", annotation));
  }

  private static ObjectRef object(JsonObject entry) {
    JsonObject object = Json.child(entry, "object");
    return new ObjectRef(
        Json.text(object, "apiVersion"),
        Json.text(object, "kind"),
        Json.text(object, "namespace"),
        Json.text(object, "name"),
        Json.text(object, "uid"));
  }
}
