package io.herald.kubernetes.watch;

import com.google.gson.JsonObject;
import io.herald.configuration.ConfigMapSource;
import io.herald.configuration.ResourceKind;
import io.herald.configuration.ResourceSource;
import io.herald.kubernetes.client.Selection;
import io.herald.model.snapshot.Labels;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.util.Map;
import java.util.function.Function;

/**
 * Describes how to list, watch and read one kind of Kubernetes object.
 *
 * @param name the kind's plural name, as used in logs and thread names
 * @param selection the JSON fields that {@code read} uses; all others are skipped
 * @param read converts an object into the cached value; it must accept any content
 * @param optional whether the kind's CRD may be missing, which is then not an error
 */
public record Kind<T>(
    String name,
    String path,
    Map<String, String> query,
    Selection selection,
    Function<JsonObject, T> read,
    boolean optional) {

  static final Selection NAME =
      Selection.of(
          "metadata name", "metadata namespace", "metadata uid", "metadata resourceVersion");

  static final Kind<Stored<ServiceKey, Service>> SERVICES =
      new Kind<>(
          "services",
          "/api/v1/services",
          Map.of(),
          ServiceReader.SELECTION.and(NAME),
          object -> ObjectReader.namespaced(object, ServiceReader.read(object)),
          false);

  static final Kind<Stored<ServiceKey, Slice>> ENDPOINT_SLICES =
      new Kind<>(
          "endpointslices",
          "/apis/discovery.k8s.io/v1/endpointslices",
          Map.of(),
          ObjectReader.SLICE.and(NAME),
          object -> ObjectReader.namespaced(object, ObjectReader.slice(object)),
          false);

  static final Kind<Stored<String, Node>> NODES =
      new Kind<>(
          "nodes",
          "/api/v1/nodes",
          Map.of(),
          ObjectReader.NODE.and(NAME),
          object -> ObjectReader.named(object, ObjectReader.node(object)),
          false);

  static final Kind<Stored<String, Map<String, String>>> NAMESPACES =
      new Kind<>(
          "namespaces",
          "/api/v1/namespaces",
          Map.of(),
          ObjectReader.LABELS.withLimit(Labels.MAX_LABELS + 1, "metadata labels").and(NAME),
          object -> ObjectReader.named(object, ObjectReader.namespace(object)),
          false);

  static Kind<Stored<String, ConfigMapSource>> configMap(String namespace, String name) {
    return new Kind<>(
        "configmaps",
        "/api/v1/namespaces/" + namespace + "/configmaps",
        Map.of("fieldSelector", "metadata.name=" + name),
        ObjectReader.CONFIG_MAP.and(NAME),
        object -> ObjectReader.named(object, ObjectReader.configMap(object)),
        false);
  }

  static Kind<Stored<String, ResourceSource>> customResource(String namespace, ResourceKind kind) {
    return new Kind<>(
        kind.plural(),
        kind.path(namespace),
        Map.of(),
        ObjectReader.RESOURCE.and(NAME),
        object -> ObjectReader.named(object, ObjectReader.resource(kind, object, false)),
        true);
  }

  /**
   * Describes a watch of custom resources in the group {@code metallb.io} that reads their labels
   * and status instead of their spec.
   */
  public static <V> Kind<Stored<String, V>> status(
      String namespace, String plural, Function<JsonObject, V> read) {
    return new Kind<>(
        plural,
        "/apis/metallb.io/v1beta1/namespaces/" + namespace + "/" + plural,
        Map.of(),
        ObjectReader.LABELS.and(NAME).and("status"),
        object -> ObjectReader.named(object, read.apply(object)),
        true);
  }
}
