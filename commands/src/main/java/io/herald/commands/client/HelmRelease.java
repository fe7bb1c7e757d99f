package io.herald.commands.client;

import io.herald.kubernetes.access.AccessException;
import io.herald.kubernetes.access.ClusterAccess;
import io.herald.kubernetes.access.Tree;
import java.util.Map;
import java.util.Optional;

/** Finds the Helm release that manages the speakers' DaemonSet. */
public final class HelmRelease {

  private HelmRelease() {}

  /**
   * Returns the name of the release that manages {@code daemonSet}. Helm's annotation alone does
   * not count, because it stays when a user leaves Helm by deleting the release's records. If the
   * user may not list those records, they are assumed to exist.
   */
  public static Optional<String> of(ClusterAccess cluster, Tree daemonSet) throws AccessException {
    Tree metadata = daemonSet.at("metadata");
    String name = metadata.at("annotations").text("meta.helm.sh/release-name");
    if (name.isEmpty()) {
      return Optional.empty();
    }
    String core = "/api/v1/namespaces/" + metadata.text("namespace");
    Map<String, String> records = Map.of("labelSelector", "owner=helm,name=" + name);
    try {
      return cluster.list(core + "/secrets", records).isEmpty()
              && cluster.list(core + "/configmaps", records).isEmpty()
          ? Optional.empty()
          : Optional.of(name);
    } catch (AccessException e) {
      if (e.isDenied()) {
        return Optional.of(name);
      }
      throw e;
    }
  }
}
