package io.herald.commands.documents;

import com.google.gson.JsonObject;
import io.herald.commands.access.AccessException;
import io.herald.commands.access.ClusterAccess;
import io.herald.configuration.ResourceKind;
import io.herald.kubernetes.client.Kubeconfig;
import io.herald.kubernetes.watch.AnnouncementEvents;
import io.herald.model.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Lists the configuration, Services, Nodes and related objects of a running cluster for CLI
 * commands. It makes one-off requests and starts no watches.
 */
public final class LiveCluster {

  private final ClusterAccess cluster;
  private final String namespace;
  private final List<Document> documents = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();

  private LiveCluster(ClusterAccess cluster, String namespace) {
    this.cluster = cluster;
    this.namespace = namespace;
  }

  /**
   * The objects that were read from a cluster.
   *
   * @param notes messages for the user about objects that could not be read, and why
   */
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
      live.list("v1", "Event", AnnouncementEvents.PATH, AnnouncementEvents.QUERY);
      return new Listing(Documents.of(live.documents), List.copyOf(live.notes));
    }
  }

  /** Reads only the configuration in Herald's namespace, and the Nodes that it selects from. */
  public static Documents readConfiguration(
      ClusterAccess cluster, String namespace, String configMap) throws AccessException {
    LiveCluster live = new LiveCluster(cluster, namespace);
    live.configMap(configMap);
    for (ResourceKind kind : ResourceKind.values()) {
      live.resources(kind.version(), kind.kind(), kind.path(namespace));
    }
    live.list("v1", "Node", "/api/v1/nodes", Map.of());
    return Documents.of(live.documents);
  }

  /**
   * Fetches only MetalLB's v0.9 ConfigMap. Returns an empty list if the ConfigMap does not exist.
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
   * Returns the namespace in which Herald's pods run. Returns empty if there is not exactly one
   * such namespace, or if the user may not list pods in all namespaces.
   *
   * @throws IOException if there are no credentials, or a request fails
   */
  public static Optional<String> speakerNamespace(Kubeconfig kubeconfig) throws IOException {
    Set<String> found = new HashSet<>();
    try (ClusterAccess cluster = ClusterAccess.open(kubeconfig)) {
      cluster.each(
          "/api/v1/pods",
          Map.of("labelSelector", "app.kubernetes.io/name=herald"),
          pod -> found.add(Json.text(pod, "metadata", "namespace")));
    } catch (AccessException e) {
      if (!e.isUnauthorizedOrForbidden() && !e.isNotFound()) {
        throw e;
      }
    }
    return found.size() == 1 ? found.stream().findAny() : Optional.empty();
  }

  private void configMap(String name) throws AccessException {
    String path = "/api/v1/namespaces/" + namespace + "/configmaps";
    list("v1", "ConfigMap", path, Map.of("fieldSelector", "metadata.name=" + name));
  }

  /**
   * Lists the custom resources of a kind in all namespaces. Once the API server has forbidden that,
   * only Herald's namespace is listed, and the result gets a note that says so.
   */
  private void resources(ResourceKind kind) throws AccessException {
    if (notes.isEmpty()) {
      try {
        resources(kind.version(), kind.kind(), kind.pathOfAll());
        return;
      } catch (AccessException e) {
        if (!e.isUnauthorizedOrForbidden()) {
          throw e;
        }
        notes.add(
            "custom resources outside of namespace %s were not read: %s"
                .formatted(namespace, e.getMessage()));
      }
    }
    resources(kind.version(), kind.kind(), kind.path(namespace));
  }

  /**
   * Lists the custom resources at an API path and adds them to the result. If their CRD is not
   * installed, nothing is added and no error is thrown.
   */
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

  /**
   * Wraps an item of a list response in a document. It sets {@code apiVersion} and {@code kind},
   * because the API server may omit them from list items.
   */
  private Document document(String apiVersion, String kind, JsonObject object) {
    object.addProperty("apiVersion", apiVersion);
    object.addProperty("kind", kind);
    return new Document(cluster.server(), object, Map.of(), false);
  }
}
