package io.herald.kubernetes.pods;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import io.herald.model.json.Json;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;

/**
 * The reason why Kubernetes is stopping a speaker, which decides whether its node's addresses must
 * move.
 */
public enum StopReason {
  /**
   * Only the pod is being replaced, evicted or deleted. The node stays up and keeps its addresses.
   */
  POD_DELETED,
  /** The node may be going down or gets no new speaker, so its addresses must move. */
  NODE_SHUTDOWN;

  /** These taints mark a node that is shutting down or out of service. */
  private static final Set<String> TAINTS =
      Set.of("node.kubernetes.io/out-of-service", "node.cloudprovider.kubernetes.io/shutdown");

  /**
   * Reads this speaker's Node and pod from the API server, and infers from them why the speaker is
   * being stopped. Blocks.
   *
   * @param namespace the namespace of the speaker pods
   * @param labelSelector selects the speaker pods
   * @param node this speaker's node
   */
  public static StopReason ask(
      ServiceAccountClient account, String namespace, String labelSelector, String node)
      throws IOException {
    String nodes = "/api/v1/nodes?fieldSelector=" + encoded("metadata.name=" + node);
    String pods =
        "/api/v1/namespaces/%s/pods?fieldSelector=%s&labelSelector=%s"
            .formatted(namespace, encoded("spec.nodeName=" + node), encoded(labelSelector));
    return of(list(account, nodes), list(account, pods));
  }

  private static String encoded(String value) {
    return URLEncoder.encode(value, StandardCharsets.UTF_8);
  }

  private static List<JsonObject> list(ServiceAccountClient account, String path)
      throws IOException {
    ServiceAccountClient.Answer answer = account.get(path);
    if (answer.status() != HttpURLConnection.HTTP_OK) {
      throw new IOException(account.server() + path + " answered " + answer.status());
    }
    try {
      return Json.objects(Json.parse(answer.body()), "items");
    } catch (JsonParseException e) {
      throw new IOException(account.server() + path + " did not return a list", e);
    }
  }

  /**
   * Returns {@link #POD_DELETED} if a speaker pod is being deleted while its node stays in service,
   * and {@link #NODE_SHUTDOWN} otherwise. A node that is deleted, cordoned or tainted as shut down
   * does not stay in service. If no pod is being deleted, the kubelet is shutting the node down or
   * has found the speaker unhealthy, and both count as a shutdown.
   *
   * @param nodes this speaker's Node, or an empty list if it was deleted
   * @param pods the speaker pods on that node
   */
  static StopReason of(List<JsonObject> nodes, List<JsonObject> pods) {
    boolean stays = !nodes.isEmpty() && nodes.stream().noneMatch(StopReason::isGoingDown);
    boolean deleted =
        pods.stream().anyMatch(pod -> Json.child(pod, "metadata").has("deletionTimestamp"));
    return stays && deleted ? POD_DELETED : NODE_SHUTDOWN;
  }

  private static boolean isGoingDown(JsonObject node) {
    JsonObject spec = Json.child(node, "spec");
    return Json.text(spec, "unschedulable").equals("true")
        || Json.objects(spec, "taints").stream()
            .anyMatch(taint -> TAINTS.contains(Json.text(taint, "key")));
  }
}
