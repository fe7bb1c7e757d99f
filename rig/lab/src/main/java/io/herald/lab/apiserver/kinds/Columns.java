package io.herald.lab.apiserver.kinds;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

/** The columns that {@code kubectl get} shows for commonly viewed built-in kinds. */
final class Columns {
  private static final String ROLE_LABEL = "node-role.kubernetes.io/";

  private Columns() {}

  /** Returns the columns of a kind by its plural name. Most kinds have only name and age. */
  static List<Column> of(String plural) {
    return switch (plural) {
      case "services" ->
          List.of(
              Column.NAME,
              text("Type", ".spec.type"),
              text("Cluster-IP", ".spec.clusterIP"),
              Column.of("External-IP", Columns::externalIp),
              Column.of("Port(s)", Columns::ports),
              Column.AGE,
              text("Selector", ".spec.selector").onlyWide());
      case "pods" ->
          List.of(
              Column.NAME,
              Column.of("Ready", pod -> isReady(pod) ? "1/1" : "0/1"),
              Column.of("Status", Columns::podStatus),
              Column.AGE,
              text("IP", ".status.podIP").onlyWide(),
              text("Node", ".spec.nodeName").onlyWide());
      case "nodes" ->
          List.of(
              Column.NAME,
              Column.of("Status", Columns::nodeStatus),
              Column.of("Roles", Columns::roles),
              Column.AGE,
              text("Version", ".status.nodeInfo.kubeletVersion"),
              text("Internal-IP", ".status.addresses[?(@.type=='InternalIP')].address").onlyWide());
      case "deployments" ->
          List.of(
              Column.NAME,
              Column.of(
                  "Ready",
                  object ->
                      Json.at(object, "status", "readyReplicas").asInt()
                          + "/"
                          + Json.at(object, "spec", "replicas").asInt()),
              Column.AGE);
      case "endpointslices" ->
          List.of(
              Column.NAME,
              text("AddressType", ".addressType"),
              Column.of("Ports", slice -> join(slice.path("ports").findValues("port"))),
              Column.of(
                  "Endpoints", slice -> join(slice.path("endpoints").findValues("addresses"))),
              Column.AGE);
      case "events" ->
          List.of(
              Column.at("Last Seen", "date", ".metadata.creationTimestamp"),
              text("Type", ".type"),
              text("Reason", ".reason"),
              Column.of("Object", Columns::involved),
              text("Message", ".message"));
      case "leases" -> List.of(Column.NAME, text("Holder", ".spec.holderIdentity"), Column.AGE);
      case "namespaces" -> List.of(Column.NAME, text("Status", ".status.phase"), Column.AGE);
      default -> List.of(Column.NAME, Column.AGE);
    };
  }

  private static Column text(String name, String path) {
    return Column.at(name, "string", path);
  }

  private static String join(List<JsonNode> values) {
    return values.stream()
        .flatMap(
            value ->
                value.isArray() ? Json.texts(value).stream() : List.of(value.asText()).stream())
        .collect(Collectors.joining(","));
  }

  private static String externalIp(ObjectNode service) {
    var addresses = Json.at(service, "status", "loadBalancer", "ingress").findValuesAsText("ip");
    var all = new ArrayList<>(addresses);
    all.addAll(Json.texts(Json.at(service, "spec", "externalIPs")));
    var none = Json.text(service, "spec", "type").equals("LoadBalancer") ? "<pending>" : "<none>";
    return all.isEmpty() ? none : String.join(",", all);
  }

  private static String ports(ObjectNode service) {
    var ports = new ArrayList<String>();
    for (var port : Json.at(service, "spec", "ports")) {
      var node = port.has("nodePort") ? ":" + Json.text(port, "nodePort") : "";
      ports.add(Json.text(port, "port") + node + "/" + Json.text(port, "protocol"));
    }
    return String.join(",", ports);
  }

  private static boolean isReady(ObjectNode object) {
    return StreamSupport.stream(Json.at(object, "status", "conditions").spliterator(), false)
        .filter(condition -> Json.text(condition, "type").equals("Ready"))
        .anyMatch(condition -> Json.text(condition, "status").equals("True"));
  }

  private static String podStatus(ObjectNode pod) {
    return pod.path("metadata").has("deletionTimestamp")
        ? "Terminating"
        : Json.text(pod, "status", "phase");
  }

  private static String nodeStatus(ObjectNode node) {
    var cordoned = Json.at(node, "spec", "unschedulable").asBoolean() ? ",SchedulingDisabled" : "";
    return (isReady(node) ? "Ready" : "NotReady") + cordoned;
  }

  private static String roles(ObjectNode node) {
    var roles = new ArrayList<String>();
    Json.at(node, "metadata", "labels")
        .fieldNames()
        .forEachRemaining(
            label -> {
              if (label.startsWith(ROLE_LABEL)) {
                roles.add(label.substring(ROLE_LABEL.length()));
              }
            });
    return roles.isEmpty() ? "<none>" : String.join(",", roles);
  }

  private static String involved(ObjectNode event) {
    var object = event.path("involvedObject");
    return Json.text(object, "kind").toLowerCase(java.util.Locale.ROOT)
        + "/"
        + Json.text(object, "name");
  }
}
