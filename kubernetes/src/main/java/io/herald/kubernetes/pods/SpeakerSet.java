package io.herald.kubernetes.pods;

import com.google.gson.JsonObject;
import io.herald.actors.json.Json;
import io.herald.actors.snapshot.LabelSelector;
import io.herald.actors.snapshot.LabelSelector.Operator;
import io.herald.actors.snapshot.LabelSelector.Requirement;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Asks the API server whether a speaker that ends is followed by another one.
 *
 * @param account how to reach it
 * @param namespace where the speakers' DaemonSet is
 * @param labelSelector finds the DaemonSet and its pods
 */
public record SpeakerSet(ServiceAccount account, String namespace, String labelSelector) {
  private static final Set<Integer> REFUSED =
      Set.of(HttpURLConnection.HTTP_UNAUTHORIZED, HttpURLConnection.HTTP_FORBIDDEN);

  private static final Map<String, Operator> OPERATORS =
      Map.of(
          "In", Operator.IN,
          "NotIn", Operator.NOT_IN,
          "Exists", Operator.EXISTS,
          "DoesNotExist", Operator.DOES_NOT_EXIST);

  /**
   * Whether none follows on this node: the DaemonSet is gone, or the node is, or no longer one of
   * those that it is for. Blocks for some seconds at most.
   *
   * @throws IOException if the server does not say
   */
  public boolean hasLeft(String node) throws IOException {
    Optional<List<JsonObject>> sets = daemonSets();
    if (sets.isEmpty()) {
      return hasNoRights();
    }
    String name = URLEncoder.encode("metadata.name=" + node, StandardCharsets.UTF_8);
    List<JsonObject> pods =
        sets.get().stream()
            .map(set -> Json.child(Json.child(Json.child(set, "spec"), "template"), "spec"))
            .toList();
    return pods.isEmpty()
        || items(account.get("/api/v1/nodes?fieldSelector=" + name)).stream()
            .map(found -> Json.map(Json.child(found, "metadata"), "labels"))
            .noneMatch(labels -> pods.stream().anyMatch(pod -> isFor(pod, labels)));
  }

  /**
   * Whether none follows on any node: the DaemonSet is gone, or is for no node. Blocks for some
   * seconds at most.
   *
   * @throws IOException if the server does not say
   */
  public boolean hasLeftEverywhere() throws IOException {
    Optional<List<JsonObject>> sets = daemonSets();
    if (sets.isEmpty()) {
      return hasNoRights();
    }
    return sets.get().stream()
        .allMatch(
            set -> Json.text(Json.child(set, "status"), "desiredNumberScheduled").equals("0"));
  }

  /** Those that are not being deleted; nothing if the server refuses to say. */
  private Optional<List<JsonObject>> daemonSets() throws IOException {
    ServiceAccount.Answer sets = list("/apis/apps/v1/namespaces/" + namespace + "/daemonsets");
    return REFUSED.contains(sets.status())
        ? Optional.empty()
        : Optional.of(
            items(sets).stream()
                .filter(set -> !Json.child(set, "metadata").has("deletionTimestamp"))
                .toList());
  }

  /**
   * Rights go with the rest of Herald. Where only that to DaemonSets is missing, the manifests are
   * of an earlier version, which has no need of it.
   */
  private boolean hasNoRights() throws IOException {
    return REFUSED.contains(list("/api/v1/namespaces/" + namespace + "/pods").status());
  }

  private ServiceAccount.Answer list(String path) throws IOException {
    return account.get(
        path + "?labelSelector=" + URLEncoder.encode(labelSelector, StandardCharsets.UTF_8));
  }

  private List<JsonObject> items(ServiceAccount.Answer answer) throws IOException {
    if (answer.status() != HttpURLConnection.HTTP_OK) {
      throw new IOException(account.server() + " answered " + answer.status());
    }
    try {
      return Json.objects(Json.parse(answer.body()), "items");
    } catch (RuntimeException e) {
      throw new IOException(account.server() + " answered no list", e);
    }
  }

  /** Whether a pod may be on a node with these labels. */
  private static boolean isFor(JsonObject pod, Map<String, String> labels) {
    JsonObject affinity = Json.child(Json.child(pod, "affinity"), "nodeAffinity");
    List<JsonObject> terms =
        Json.objects(
            Json.child(affinity, "requiredDuringSchedulingIgnoredDuringExecution"),
            "nodeSelectorTerms");
    return new LabelSelector(Json.map(pod, "nodeSelector"), List.of()).matches(labels)
        && (terms.isEmpty() || terms.stream().anyMatch(term -> selector(term).matches(labels)));
  }

  /** Without the comparisons of numbers, which are taken to hold. */
  private static LabelSelector selector(JsonObject term) {
    return new LabelSelector(
        Map.of(),
        Json.objects(term, "matchExpressions").stream()
            .filter(expression -> OPERATORS.containsKey(Json.text(expression, "operator")))
            .map(
                expression ->
                    new Requirement(
                        Json.text(expression, "key"),
                        OPERATORS.get(Json.text(expression, "operator")),
                        Set.copyOf(Json.texts(expression, "values"))))
            .toList());
  }
}
