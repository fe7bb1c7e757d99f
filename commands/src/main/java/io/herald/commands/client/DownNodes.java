package io.herald.commands.client;

import com.google.gson.JsonObject;
import io.herald.commands.access.AccessException;
import io.herald.commands.access.ClusterAccess;
import io.herald.model.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Finds the nodes that Kubernetes does not report as ready. */
public final class DownNodes {

  private DownNodes() {}

  public static Set<String> among(List<JsonObject> nodes) {
    return nodes.stream()
        .filter(
            node ->
                Json.objects(node, "status", "conditions").stream().noneMatch(DownNodes::isReady))
        .map(node -> Json.text(node, "metadata", "name"))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Asks the API server. The result is empty if the user may not list the Nodes. */
  public static Set<String> read(ClusterAccess cluster) throws AccessException {
    try {
      return among(cluster.list("/api/v1/nodes"));
    } catch (AccessException e) {
      if (e.isDenied()) {
        return Set.of();
      }
      throw e;
    }
  }

  /**
   * Reads the state of a DaemonSet's update, given the nodes that are {@code down}.
   *
   * @param selector the label selector for its pods
   */
  public static UpdateWithDownNodes update(
      HeraldClient client, JsonObject daemonSet, String selector, Set<String> down)
      throws AccessException {
    String namespace = "/namespaces/" + client.namespace();
    Map<String, String> query = Map.of("labelSelector", selector);
    List<JsonObject> revisions = List.of();
    try {
      if (!down.isEmpty()) {
        revisions =
            client.cluster().list("/apis/apps/v1" + namespace + "/controllerrevisions", query);
      }
    } catch (AccessException e) {
      if (!e.isDenied()) {
        throw e;
      }
    }
    return new UpdateWithDownNodes(
        daemonSet, client.cluster().list("/api/v1" + namespace + "/pods", query), down, revisions);
  }

  private static boolean isReady(JsonObject condition) {
    return Json.text(condition, "type").equals("Ready")
        && Json.text(condition, "status").equals("True");
  }
}
