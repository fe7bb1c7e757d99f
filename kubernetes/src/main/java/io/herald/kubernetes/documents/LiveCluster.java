package io.herald.kubernetes.documents;

import com.google.gson.JsonObject;
import io.herald.configuration.ResourceKind;
import io.herald.kubernetes.access.AccessException;
import io.herald.kubernetes.access.ClusterAccess;
import io.herald.kubernetes.client.Kubeconfig;
import io.herald.model.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the configuration, Services and Nodes of a running cluster. */
public final class LiveCluster {

  private final ClusterAccess cluster;
  private final String namespace;
  private final List<Document> documents = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();

  private LiveCluster(ClusterAccess cluster, String namespace) {
    this.cluster = cluster;
    this.namespace = namespace;
  }

  /** The objects that affect allocation, with notes on what could not be read and why. */
  public record Listing(Documents documents, List<String> notes) {}

  /**
   * Reads every object that affects allocation, and the custom resources of all namespaces that the
   * user may read.
   *
   * @param namespace Herald's namespace
   * @param configMap the name of the v0.9 ConfigMap
   * @throws IOException if there are no credentials, or a request fails
   */
  public static Listing read(Kubeconfig kubeconfig, String namespace, String configMap)
      throws IOException {
    try (ClusterAccess cluster = ClusterAccess.open(kubeconfig)) {
      LiveCluster live = new LiveCluster(cluster, namespace);
      live.configMap(configMap);
      for (ResourceKind kind : ResourceKind.values()) {
        live.resources(kind);
      }
      live.resources(
          "v1beta1",
          "ServiceL2Status",
          "/apis/metallb.io/v1beta1/namespaces/" + namespace + "/servicel2statuses");
      live.list("v1", "Service", "/api/v1/services", Map.of());
      live.list("v1", "Node", "/api/v1/nodes", Map.of());
      live.list("v1", "Namespace", "/api/v1/namespaces", Map.of());
      String slices = "/apis/discovery.k8s.io/v1/endpointslices";
      live.list("discovery.k8s.io/v1", "EndpointSlice", slices, Map.of());
      live.list("v1", "Event", "/api/v1/events", Map.of("fieldSelector", "reason=nodeAssigned"));
      return new Listing(Documents.of(live.documents), List.copyOf(live.notes));
    }
  }

  /**
   * Reads only the v0.9 ConfigMap. The list is empty if it does not exist.
   *
   * @throws IOException if there are no credentials, or a request fails
   */
  public static List<Document> readConfigMap(
      Kubeconfig kubeconfig, String namespace, String configMap) throws IOException {
    try (ClusterAccess cluster = ClusterAccess.open(kubeconfig)) {
      LiveCluster live = new LiveCluster(cluster, namespace);
      live.configMap(configMap);
      return live.documents;
    }
  }

  /**
   * Returns the namespace of the speakers, if there is exactly one and the user may list its pods.
   *
   * @throws IOException if there are no credentials, or a request fails
   */
  public static Optional<String> speakerNamespace(Kubeconfig kubeconfig) throws IOException {
    Set<String> found = new HashSet<>();
    try (ClusterAccess cluster = ClusterAccess.open(kubeconfig)) {
      cluster.each(
          "/api/v1/pods",
          Map.of("labelSelector", "app.kubernetes.io/name=herald"),
          pod -> found.add(Json.text(Json.child(pod, "metadata"), "namespace")));
    } catch (AccessException e) {
      if (!e.isForbidden() && !e.isNotFound()) {
        throw e;
      }
    }
    return found.size() == 1 ? found.stream().findAny() : Optional.empty();
  }

  private void configMap(String name) throws AccessException {
    String path = "/api/v1/namespaces/" + namespace + "/configmaps";
    list("v1", "ConfigMap", path, Map.of("fieldSelector", "metadata.name=" + name));
  }

  /** Lists a kind in all namespaces, or only in Herald's if that is forbidden. */
  private void resources(ResourceKind kind) throws AccessException {
    if (notes.isEmpty()) {
      try {
        resources(kind.version(), kind.kind(), kind.pathOfAll());
        return;
      } catch (AccessException e) {
        if (!e.isForbidden()) {
          throw e;
        }
        notes.add(
            "custom resources outside of namespace %s were not read: %s"
                .formatted(namespace, e.getMessage()));
      }
    }
    resources(kind.version(), kind.kind(), kind.path(namespace));
  }

  /** A missing CRD is not an error. */
  private void resources(String version, String kind, String path) throws AccessException {
    try {
      list("metallb.io/" + version, kind, path, Map.of());
    } catch (AccessException e) {
      if (!e.isNotFound()) {
        throw e;
      }
    }
  }

  private void list(String apiVersion, String kind, String path, Map<String, String> query)
      throws AccessException {
    cluster.each(path, query, object -> documents.add(document(apiVersion, kind, object)));
  }

  /** The items of a list may lack {@code apiVersion} and {@code kind}. */
  private Document document(String apiVersion, String kind, JsonObject object) {
    object.addProperty("apiVersion", apiVersion);
    object.addProperty("kind", kind);
    return new Document(cluster.server(), object, Map.of(), false);
  }
}
