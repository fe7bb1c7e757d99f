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
 * Asks the API server whether a stopping speaker will be replaced by its DaemonSet.
 *
 * @param labelSelector selects the DaemonSet and its pods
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
   * Returns whether no speaker will run on this node again: the DaemonSet or the node was deleted,
   * or the DaemonSet no longer selects the node. Blocks for a few seconds at most.
   */
  public boolean hasLeft(String node) throws IOException {
    Optional<List<JsonObject>> sets = daemonSets();
    if (sets.isEmpty()) {
      return hasNoPermissions();
    }
    String name = URLEncoder.encode("metadata.name=" + node, StandardCharsets.UTF_8);
    List<JsonObject> pods =
        sets.get().stream()
            .map(set -> Json.child(Json.child(Json.child(set, "spec"), "template"), "spec"))
            .toList();
    return pods.isEmpty()
        || items(account.get("/api/v1/nodes?fieldSelector=" + name)).stream()
            .map(found -> Json.map(Json.child(found, "metadata"), "labels"))
            .noneMatch(labels -> pods.stream().anyMatch(pod -> canRunOn(pod, labels)));
  }

  /**
   * Returns whether no speaker will run on any node again: the DaemonSet was deleted or selects no
   * node. Blocks for a few seconds at most.
   */
  public boolean hasLeftEverywhere() throws IOException {
    Optional<List<JsonObject>> sets = daemonSets();
    if (sets.isEmpty()) {
      return hasNoPermissions();
    }
    return sets.get().stream()
        .allMatch(
            set -> Json.text(Json.child(set, "status"), "desiredNumberScheduled").equals("0"));
  }

  /** Returns the DaemonSets that are not being deleted, or empty if access is denied. */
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
   * Uninstalling Herald removes all its permissions. If only the permission for DaemonSets is
   * missing, the manifests are from an earlier version that did not need it.
   */
  private boolean hasNoPermissions() throws IOException {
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
      throw new IOException(account.server() + " did not return a list", e);
    }
  }

  /** Returns whether the pod's node selector and required node affinity match these labels. */
  private static boolean canRunOn(JsonObject pod, Map<String, String> labels) {
    JsonObject affinity = Json.child(Json.child(pod, "affinity"), "nodeAffinity");
    List<JsonObject> terms =
        Json.objects(
            Json.child(affinity, "requiredDuringSchedulingIgnoredDuringExecution"),
            "nodeSelectorTerms");
    return new LabelSelector(Json.map(pod, "nodeSelector"), List.of()).matches(labels)
        && (terms.isEmpty() || terms.stream().anyMatch(term -> selector(term).matches(labels)));
  }

  /** Ignores the operators Gt and Lt, which are assumed to match. */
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
