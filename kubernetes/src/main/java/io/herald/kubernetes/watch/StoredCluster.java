package io.herald.kubernetes.watch;

import com.google.gson.JsonObject;
import io.herald.configuration.ActiveConfiguration;
import io.herald.configuration.CustomResourceReader;
import io.herald.configuration.ResourceKind;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.model.json.Json;
import io.herald.model.meta.ObjectRef;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import io.kubernetes.client.openapi.models.V1ConfigMap;
import io.kubernetes.client.openapi.models.V1EndpointSlice;
import io.kubernetes.client.openapi.models.V1Namespace;
import io.kubernetes.client.openapi.models.V1Node;
import io.kubernetes.client.openapi.models.V1ObjectMeta;
import io.kubernetes.client.openapi.models.V1Service;
import org.jspecify.annotations.Nullable;

/**
 * Builds a snapshot of a cluster from a fixed set of objects, such as the manifests that a command
 * validates. The objects are read in the same way as by the allocator's watches.
 */
public final class StoredCluster {

  private final ClusterStore store = new ClusterStore(false);

  /**
   * Adds an object if Herald uses its kind.
   *
   * @param asWritten whether the object comes from a user's file, so that unknown fields are errors
   * @throws RuntimeException if the object does not match the schema of its kind
   */
  public void put(JsonObject object, boolean asWritten) {
    String version = Json.text(object, "apiVersion");
    String kind = Json.text(object, "kind");
    switch (version + " " + kind) {
      case "v1 Service" -> put(store.services, Kind.SERVICES, object, V1Service.class);
      case "v1 Node" -> put(store.nodes, Kind.NODES, object, V1Node.class);
      case "v1 Namespace" -> put(store.namespaces, Kind.NAMESPACES, object, V1Namespace.class);
      case "v1 ConfigMap" -> {
        check(object, V1ConfigMap.class);
        store.configMaps.put(ObjectReader.named(object, ObjectReader.configMap(object)));
      }
      case "discovery.k8s.io/v1 EndpointSlice" ->
          put(store.slices, Kind.ENDPOINT_SLICES, object, V1EndpointSlice.class);
      default -> {
        if (CustomResourceReader.reads(new ObjectRef(version, kind, "", "", ""))) {
          check(object, Resource.class);
          ResourceKind.of(kind)
              .ifPresent(
                  known ->
                      store
                          .resources
                          .get(known)
                          .put(
                              ObjectReader.named(
                                  object, ObjectReader.resource(known, object, asWritten))));
        }
      }
    }
  }

  /** Converts the JSON of one Service in the same way as the allocator's watch does. */
  public static Service service(JsonObject object) {
    return ServiceReader.read(object);
  }

  private static <T> void put(Sink<T> sink, Kind<T> kind, JsonObject object, Class<?> schema) {
    check(object, schema);
    sink.put(kind.read().apply(object));
  }

  /**
   * Throws if the object has no name, or has a field whose type does not match the model class
   * {@code schema}. An object from a file has not been validated by any API server.
   */
  private static void check(JsonObject object, Class<?> schema) {
    Object parsed = ApiConnection.gson().fromJson(object, schema);
    if (parsed == null || Json.text(ObjectReader.metadata(object), "name").isEmpty()) {
      throw new IllegalArgumentException("metadata.name is missing; give it a name");
    }
  }

  /** The top-level structure against which every custom resource is validated. */
  record Resource(
      @Nullable V1ObjectMeta metadata, @Nullable JsonObject spec, @Nullable JsonObject status) {}

  /**
   * Returns a snapshot of all added objects.
   *
   * @param advanceClock advances the clock of {@code configuration}, so that the changes and
   *     warnings that it would delay take effect at once
   */
  public ClusterSnapshot snapshot(ActiveConfiguration configuration, Runnable advanceClock) {
    ClusterStore.Contents contents = store.take();
    configuration.onInput(contents.input());
    advanceClock.run();
    configuration.settle();
    return contents.snapshot(configuration);
  }
}
