package io.herald.kubernetes.pods;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import io.herald.model.meta.LabelSelector;
import io.herald.model.meta.LabelSelector.Operator;
import io.herald.model.meta.LabelSelector.Requirement;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Reads the speakers' DaemonSet from the API server, so that a stopping speaker can find out
 * whether it will be replaced.
 *
 * @param labelSelector selects the DaemonSet and its pods
 */
public record SpeakerDaemonSet(
    ServiceAccountClient account, String namespace, String labelSelector) {
  private static final Set<Integer> REFUSED =
      Set.of(HttpURLConnection.HTTP_UNAUTHORIZED, HttpURLConnection.HTTP_FORBIDDEN);

  private static final Set<String> NODE_RULES_SETTINGS =
      Set.of("HERALD_NODE_RULES_ENABLED", "HERALD_SPREAD_ENABLED");

  private static final Map<String, Operator> OPERATORS =
      Map.of(
          "In", Operator.IN,
          "NotIn", Operator.NOT_IN,
          "Exists", Operator.EXISTS,
          "DoesNotExist", Operator.DOES_NOT_EXIST);

  /**
   * Returns whether no new speaker will start on {@code node}. That is the case if the DaemonSet or
   * the Node was deleted, if the DaemonSet no longer selects the node, or if a taint keeps speakers
   * off this node while some other node still gets one. Blocks.
   */
  public boolean isRemovedFrom(String node) throws IOException {
    Optional<List<JsonObject>> sets = daemonSets();
    if (sets.isEmpty()) {
      return hasNoPermissions();
    }
    List<JsonObject> pods = podSpecs(sets.get());
    if (pods.isEmpty()) {
      return true;
    }
    List<JsonObject> own = nodesNamed(node);
    return own.stream().noneMatch(found -> selects(pods, found)) || runsOnlyElsewhere(pods, own);
  }

  /**
   * Returns whether the DaemonSet's pod template turns off Herald's nftables rules on the nodes. A
   * stopping speaker must then delete those rules, because its successor will lack the capability
   * NET_ADMIN to do so. A template without that capability is not proof, since an admission webhook
   * can add it, so the template must also have no setting that enables the rules. Blocks.
   */
  public boolean turnsNodeRulesOff() throws IOException {
    return rulesOut(SpeakerDaemonSet::mayHaveNodeRules);
  }

  /**
   * Returns whether the DaemonSet's pod template turns BGP off, or uses another FRR than the one
   * whose sockets are in this directory. A stopping speaker must then withdraw its routes, because
   * nobody would update them any more. Blocks.
   */
  public boolean abandonsFrr(String sockets) throws IOException {
    return rulesOut(container -> mayUseFrr(container, sockets));
  }

  /** Returns whether there is a template for the speaker's container, and none has a feature. */
  private boolean rulesOut(Predicate<JsonObject> mayHaveFeature) throws IOException {
    List<JsonObject> speakers =
        podSpecs(daemonSets().orElse(List.of())).stream()
            .flatMap(pod -> Json.objects(pod, "containers").stream())
            .filter(container -> Json.text(container, "name").equals("speaker"))
            .toList();
    return !speakers.isEmpty() && speakers.stream().noneMatch(mayHaveFeature);
  }

  /**
   * Decides by the container's variable. Without one the setting may come from a ConfigMap, so any
   * volume at the directory's name or above it counts.
   */
  private static boolean mayUseFrr(JsonObject container, String sockets) {
    Path directory = Path.of(sockets);
    return Json.objects(container, "env").stream()
        .filter(variable -> Json.text(variable, "name").equals("HERALD_BGP_FRR_SOCKETS"))
        .reduce((earlier, later) -> later)
        .map(
            variable ->
                variable.has("valueFrom")
                    || Path.of(Json.text(variable, "value")).equals(directory))
        .orElseGet(
            () ->
                Json.objects(container, "volumeMounts").stream()
                    .map(mount -> Path.of(Json.text(mount, "mountPath")))
                    .anyMatch(
                        mount ->
                            directory.startsWith(mount)
                                || mount.endsWith(directory.getFileName())));
  }

  private static boolean mayHaveNodeRules(JsonObject container) {
    JsonObject security = Json.child(container, "securityContext");
    return Json.text(security, "privileged").equals("true")
        || Json.texts(security, "capabilities", "add").stream()
            .anyMatch(capability -> capability.endsWith("NET_ADMIN") || capability.equals("ALL"))
        || Json.objects(container, "env").stream()
            .filter(variable -> NODE_RULES_SETTINGS.contains(Json.text(variable, "name")))
            .anyMatch(variable -> !Json.text(variable, "value").equals("false"));
  }

  /**
   * Returns whether the DaemonSet's node selector, affinity or tolerations keep a speaker off
   * {@code node}, while at least one other node still gets a speaker. Blocks.
   */
  public boolean runsOnlyElsewhere(String node) throws IOException {
    List<JsonObject> pods = podSpecs(daemonSets().orElse(List.of()));
    return !pods.isEmpty() && runsOnlyElsewhere(pods, nodesNamed(node));
  }

  private boolean runsOnlyElsewhere(List<JsonObject> pods, List<JsonObject> own)
      throws IOException {
    return own.stream().noneMatch(node -> getsSpeaker(pods, node))
        && allNodes().stream().anyMatch(node -> getsSpeaker(pods, node));
  }

  /**
   * Returns whether no new speaker will start on any node, because the DaemonSet was deleted or
   * selects no node. Taints are ignored, because they are often temporary. Blocks.
   */
  public boolean isRemovedFromAllNodes() throws IOException {
    Optional<List<JsonObject>> sets = daemonSets();
    if (sets.isEmpty()) {
      return hasNoPermissions();
    }
    List<JsonObject> pods = podSpecs(sets.get());
    // List all nodes only if the DaemonSet's status wants no pods. That status alone is not
    // conclusive, because desiredNumberScheduled is also 0 while all nodes are tainted.
    boolean noneDesired =
        sets.get().stream()
            .allMatch(set -> Json.text(set, "status", "desiredNumberScheduled").equals("0"));
    return pods.isEmpty()
        || (noneDesired && allNodes().stream().noneMatch(node -> selects(pods, node)));
  }

  /** Returns the pod spec from the template of each DaemonSet. */
  private static List<JsonObject> podSpecs(List<JsonObject> sets) {
    return sets.stream().map(set -> Json.child(set, "spec", "template", "spec")).toList();
  }

  private List<JsonObject> nodesNamed(String node) throws IOException {
    String name = URLEncoder.encode("metadata.name=" + node, StandardCharsets.UTF_8);
    return items(account.get("/api/v1/nodes?fieldSelector=" + name));
  }

  private List<JsonObject> allNodes() throws IOException {
    return items(account.get("/api/v1/nodes"));
  }

  private static boolean selects(List<JsonObject> pods, JsonObject node) {
    return pods.stream().anyMatch(pod -> canRunOn(pod, node));
  }

  private static boolean getsSpeaker(List<JsonObject> pods, JsonObject node) {
    return pods.stream().anyMatch(pod -> canRunOn(pod, node) && toleratesTaints(pod, node));
  }

  /**
   * Returns whether the pod spec tolerates all taints that would keep it off the node. Taints with
   * the prefix {@code node.kubernetes.io/} are ignored, because DaemonSet pods tolerate them
   * automatically or Kubernetes removes them by itself.
   */
  private static boolean toleratesTaints(JsonObject pod, JsonObject node) {
    return Json.objects(node, "spec", "taints").stream()
        .filter(taint -> !Json.text(taint, "effect").equals("PreferNoSchedule"))
        .filter(taint -> !Json.text(taint, "key").startsWith("node.kubernetes.io/"))
        .allMatch(
            taint ->
                Json.objects(pod, "tolerations").stream()
                    .anyMatch(toleration -> tolerates(toleration, taint)));
  }

  private static boolean tolerates(JsonObject toleration, JsonObject taint) {
    return List.of("", Json.text(taint, "effect")).contains(Json.text(toleration, "effect"))
        && List.of("", Json.text(taint, "key")).contains(Json.text(toleration, "key"))
        && (Json.text(toleration, "operator").equals("Exists")
            || Json.text(toleration, "value").equals(Json.text(taint, "value")));
  }

  /**
   * Returns the speakers' DaemonSets, except those that are being deleted by themselves or with
   * their namespace. Returns an empty {@code Optional} if the server denies access.
   */
  private Optional<List<JsonObject>> daemonSets() throws IOException {
    if (isNamespaceTerminating()) {
      return Optional.of(List.of());
    }
    ServiceAccountClient.Answer sets =
        list("/apis/apps/v1/namespaces/" + namespace + "/daemonsets");
    return REFUSED.contains(sets.status())
        ? Optional.empty()
        : Optional.of(items(sets).stream().filter(set -> !SpeakerPods.isTerminating(set)).toList());
  }

  /**
   * Returns whether Herald's namespace is being deleted. The DaemonSet would not show that yet,
   * because Kubernetes deletes a namespace's pods before its DaemonSets.
   */
  private boolean isNamespaceTerminating() throws IOException {
    String name = URLEncoder.encode("metadata.name=" + namespace, StandardCharsets.UTF_8);
    ServiceAccountClient.Answer answer = account.get("/api/v1/namespaces?fieldSelector=" + name);
    return answer.status() == HttpURLConnection.HTTP_OK
        && items(answer).stream().anyMatch(SpeakerPods::isTerminating);
  }

  /**
   * Returns whether this speaker may not even list the speaker pods, which means that Herald is
   * being uninstalled and its permissions are gone. A refusal to list DaemonSets alone does not
   * mean that, because an operator's own Role may lack that permission.
   */
  private boolean hasNoPermissions() throws IOException {
    return REFUSED.contains(list("/api/v1/namespaces/" + namespace + "/pods").status());
  }

  private ServiceAccountClient.Answer list(String path) throws IOException {
    return account.get(
        path + "?labelSelector=" + URLEncoder.encode(labelSelector, StandardCharsets.UTF_8));
  }

  private List<JsonObject> items(ServiceAccountClient.Answer answer) throws IOException {
    if (answer.status() != HttpURLConnection.HTTP_OK) {
      throw new IOException(account.server() + " answered " + answer.status());
    }
    try {
      return Json.objects(Json.parse(answer.body()), "items");
    } catch (RuntimeException e) {
      throw new IOException(account.server() + " did not return a list", e);
    }
  }

  /**
   * Returns whether the node's labels match the pod spec's node selector and required node
   * affinity.
   */
  private static boolean canRunOn(JsonObject pod, JsonObject node) {
    Map<String, String> labels = Json.map(node, "metadata", "labels");
    JsonObject affinity = Json.child(pod, "affinity", "nodeAffinity");
    List<JsonObject> terms =
        Json.objects(
            affinity, "requiredDuringSchedulingIgnoredDuringExecution", "nodeSelectorTerms");
    return new LabelSelector(Json.map(pod, "nodeSelector"), List.of()).matches(labels)
        && (terms.isEmpty() || terms.stream().anyMatch(term -> selector(term).matches(labels)));
  }

  /**
   * Converts one term of a node affinity into a label selector. Expressions with the operators Gt
   * and Lt are left out, so they count as matching.
   */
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
