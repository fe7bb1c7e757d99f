package io.herald.cluster.onepod;

import com.fasterxml.jackson.databind.JsonNode;
import io.herald.cluster.spread.Workload;
import io.herald.lab.ClusterApi;
import io.herald.lab.Lab;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.node.Node;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An application with one pod, behind two dual-stack Services with policy {@code Cluster}. */
public record OnePod(ClusterApi api, List<Node> nodes) {
  /** The value of the pod's label {@code app}. */
  public static final String APP = "one-pod";

  /** The Service whose node Herald chooses. */
  public static final String PLACED = "one-pod";

  /** The Service that prefers another node than the pod's. */
  public static final String PINNED = "one-pod-pinned";

  public static final List<String> SERVICES = List.of(PLACED, PINNED);

  private static final String PATH = "/api/v1/namespaces/default/";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** Returns the objects to apply. The pod starts on the last node. */
  public static String manifest(List<Node> nodes) {
    return Workload.withServer("/io/herald/cluster/onepod/application.yaml")
        .replace("${HOME}", nodes.get(nodes.size() - 1).name())
        .replace("${ELSEWHERE}", nodes.get(0).name());
  }

  /** Waits until the pod is ready and not terminating, and returns its node. */
  public Node awaitNode() {
    return Lab.poll("the only pod to be ready", TIMEOUT, this::node);
  }

  /** Returns the pod's node, if the pod is ready and not terminating. */
  public Optional<Node> node() {
    return api.list(PATH + "pods").stream()
        .filter(pod -> Json.text(pod, "metadata", "labels", "app").equals(APP))
        .filter(pod -> !pod.path("metadata").has("deletionTimestamp") && isReady(pod))
        .map(pod -> Json.text(pod, "spec", "nodeName"))
        .flatMap(name -> nodes.stream().filter(node -> node.name().equals(name)))
        .findFirst();
  }

  private static boolean isReady(JsonNode pod) {
    return Json.at(pod, "status", "conditions").findParents("type").stream()
        .filter(condition -> Json.text(condition, "type").equals("Ready"))
        .anyMatch(condition -> Json.text(condition, "status").equals("True"));
  }

  /** Returns the first node that is not this one. */
  public Node otherThan(Node node) {
    return nodes.get(nodes.get(0) == node ? 1 : 0);
  }

  /** Waits until a Service has both addresses, and returns them. */
  public List<String> awaitAddresses(String service) {
    return Lab.poll(
        "the addresses of " + service,
        TIMEOUT,
        () ->
            api.get(PATH + "services/" + service)
                .map(found -> Json.at(found, "status", "loadBalancer").findValuesAsText("ip"))
                .filter(addresses -> addresses.size() == 2));
  }

  /** Sets a Service's preferred node, or removes it if the node is null. */
  public void pin(String service, @Nullable Node node) {
    var patch = Json.object();
    Json.child(patch, "metadata", "annotations")
        .put("herald.io/preferred-node", node == null ? null : node.name());
    api.patch(PATH + "services/" + service, patch);
  }
}
