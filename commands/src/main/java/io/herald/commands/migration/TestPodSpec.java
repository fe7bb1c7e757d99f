package io.herald.commands.migration;

import static io.herald.model.json.Json.field;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Derives the DaemonSet of the test pods from Herald's DaemonSets. The pods run on the same nodes,
 * with the same images and capabilities. They have no priority, requests or declared ports, because
 * the scheduler would otherwise evict MetalLB's speakers for them.
 *
 * @param speakers the speakers' DaemonSet
 * @param frr the DaemonSet of Herald's own FRR, if there is one
 */
record TestPodSpec(JsonObject speakers, Optional<JsonObject> frr) {
  static final String NAME = "herald-test";

  static final String LABEL = "app.kubernetes.io/name";

  private static final List<String> POD_FIELDS =
      List.of(
          "hostNetwork",
          "nodeSelector",
          "affinity",
          "tolerations",
          "imagePullSecrets",
          "runtimeClassName",
          "securityContext");

  /** The daemon that FRR's images before version 9 lack. */
  private static final String MGMTD = "/usr/lib/frr/mgmtd";

  String namespace() {
    return Json.text(speakers, "metadata", "namespace");
  }

  String serviceAccount() {
    return Json.text(pod(speakers), "serviceAccountName");
  }

  boolean hasBgp() {
    return Json.objects(container(speakers), "env").stream()
        .anyMatch(variable -> Json.text(variable, "name").equals("HERALD_BGP_FRR_SOCKETS"));
  }

  int managementPort() {
    return port("management");
  }

  int meshPort() {
    return port("remoting");
  }

  private int port(String name) {
    return Json.objects(container(speakers), "ports").stream()
        .filter(port -> Json.text(port, "name").equals(name))
        .mapToInt(port -> Json.number(port, "containerPort"))
        .sum();
  }

  /**
   * Returns the DaemonSet.
   *
   * @param account the pods' ServiceAccount, which may provide pull secrets
   * @param peers the addresses of the nodes whose ports each pod tests
   */
  JsonObject daemonSet(String account, List<String> peers) {
    List<String> arguments =
        new ArrayList<>(List.of(PortTestCommand.NAME, "" + managementPort(), "" + meshPort()));
    arguments.addAll(peers);
    JsonObject test = copyOfContainer(speakers, "herald");
    test.add("args", Json.array(arguments, text -> text));
    test.add(
        "volumeMounts",
        Json.array(List.of("tmp"), name -> Map.of("name", name, "mountPath", "/tmp")));

    JsonObject pod = copy(pod(speakers), POD_FIELDS);
    pod.addProperty("serviceAccountName", account);
    pod.addProperty("automountServiceAccountToken", false);
    pod.addProperty("enableServiceLinks", false);
    pod.addProperty("terminationGracePeriodSeconds", 1);
    pod.add(
        "volumes", Json.array(List.of("tmp"), name -> Map.of("name", name, "emptyDir", Map.of())));
    pod.add("containers", Json.array(List.of(test), container -> container));
    pod.add("initContainers", Json.array(frr.stream().toList(), TestPodSpec::testOfFrr));

    Map<String, String> labels = Map.of(LABEL, NAME);
    return Json.object(
        field("apiVersion", "apps/v1"),
        field("kind", "DaemonSet"),
        field("metadata", Map.of("name", NAME)),
        field(
            "spec",
            Json.object(
                field("selector", Map.of("matchLabels", labels)),
                field(
                    "template",
                    Json.object(
                        field("metadata", Map.of("labels", labels)), field("spec", pod))))));
  }

  private static JsonObject testOfFrr(JsonObject daemonSet) {
    JsonObject container = copyOfContainer(daemonSet, "frr");
    container.add("command", Json.array(List.of(MGMTD, "--version"), text -> text));
    return container;
  }

  private static JsonObject copyOfContainer(JsonObject daemonSet, String name) {
    JsonObject container =
        copy(container(daemonSet), List.of("image", "imagePullPolicy", "securityContext"));
    container.addProperty("name", name);
    container.addProperty("terminationMessagePolicy", "FallbackToLogsOnError");
    container.add(
        "resources",
        Json.object(
            field("requests", Map.of("cpu", "0", "memory", "0")),
            field("limits", Json.child(container(daemonSet), "resources", "limits"))));
    return container;
  }

  private static JsonObject copy(JsonObject from, List<String> fields) {
    JsonObject copy = new JsonObject();
    fields.stream().filter(from::has).forEach(name -> copy.add(name, from.get(name).deepCopy()));
    return copy;
  }

  private static JsonObject pod(JsonObject daemonSet) {
    return Json.child(daemonSet, "spec", "template", "spec");
  }

  private static JsonObject container(JsonObject daemonSet) {
    return Json.objects(pod(daemonSet), "containers").get(0);
  }
}
