package io.herald.kubernetes.watch;

import io.herald.configuration.ResourceKind;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.ApiProblem;
import io.herald.kubernetes.client.Timeouts;
import io.herald.model.json.Json;
import io.kubernetes.client.openapi.ApiException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Checks whether the store has the server's current pools and new namespaces. */
final class FreshnessCheck {

  private final ApiConnection connection;
  private final ClusterStore store;
  private final Kind<?> pools;
  private final Kind<?> configMap;

  FreshnessCheck(ApiConnection connection, ClusterStore store, String namespace, String configMap) {
    this.connection = connection;
    this.store = store;
    this.pools = Kind.configuring(namespace, ResourceKind.POOLS);
    this.configMap = Kind.configMap(namespace, configMap);
  }

  /** Compares names and versions; {@code namespaces} are those of the waiting Services. */
  boolean isUpToDate(Collection<String> namespaces) throws ApiException {
    // If the CRD is missing, the cached pools stay active.
    Optional<Map<String, String>> listed = ApiProblem.ifFound(() -> versions(pools, pools.query()));
    if (listed.filter(all -> !store.resources.get(ResourceKind.POOLS).isAt(all)).isPresent()) {
      return false;
    }
    // The ConfigMap is ignored as soon as there is a pool.
    if (listed.filter(all -> !all.isEmpty()).isEmpty()
        && !store.configMaps.isAt(versions(configMap, configMap.query()))) {
      return false;
    }
    for (String name : namespaces) {
      if (!store.namespaces.has(name)
          && !versions(Kind.NAMESPACES, Map.of("fieldSelector", "metadata.name=" + name))
              .isEmpty()) {
        return false;
      }
    }
    return true;
  }

  private Map<String, String> versions(Kind<?> kind, Map<String, String> query)
      throws ApiException {
    Map<String, String> versions = new HashMap<>();
    connection.list(
        kind.path(),
        query,
        Kind.NAME,
        object -> {
          var metadata = ObjectReader.metadata(object);
          versions.put(Json.text(metadata, "name"), Json.text(metadata, "resourceVersion"));
        },
        Timeouts.REQUEST);
    return versions;
  }
}
