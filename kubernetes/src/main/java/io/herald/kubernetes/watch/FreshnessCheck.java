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

/**
 * Checks whether the watches have caught up with the API server, by listing the IPAddressPools and
 * comparing them with the cache. {@link ServiceGate} uses this so that a new Service does not get
 * its address from an outdated configuration.
 */
final class FreshnessCheck {

  private final ApiConnection connection;
  private final ClusterStore store;
  private final Kind<?> pools;
  private final Kind<?> configMap;

  FreshnessCheck(ApiConnection connection, ClusterStore store, String namespace, String configMap) {
    this.connection = connection;
    this.store = store;
    this.pools = Kind.customResource(namespace, ResourceKind.POOLS);
    this.configMap = Kind.configMap(namespace, configMap);
  }

  /**
   * Returns whether the cache has the server's current versions of all IPAddressPools, or of the
   * ConfigMap if there are no pools, and has each of the given namespaces that exists.
   *
   * @param namespaces the namespaces of the Services that are waiting for an address
   */
  boolean isUpToDate(Collection<String> namespaces) throws ApiException {
    // Compare the pools on the server with the cached ones. Skip that if their CRD is missing,
    // because the cached pools then stay in use.
    Optional<Map<String, String>> listed = ApiProblem.ifFound(() -> versions(pools, pools.query()));
    if (listed
        .filter(all -> !store.resources.get(ResourceKind.POOLS).hasVersions(all))
        .isPresent()) {
      return false;
    }
    // Compare the ConfigMap only if there is no IPAddressPool, because the ConfigMap is ignored as
    // soon as one exists.
    if (listed.filter(all -> !all.isEmpty()).isEmpty()
        && !store.configMaps.hasVersions(versions(configMap, configMap.query()))) {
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
