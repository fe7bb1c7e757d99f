package io.herald.lab.control;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.ApiServer;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.AddressPlan;
import io.herald.lab.network.PodAddresses;
import io.herald.lab.node.Node;
import io.herald.lab.node.PodServer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs each Pod's process on its node and writes the Pod's status. A Pod serves HTTP on the TCP
 * ports of its containers, or on port 80 if they declare none, and echoes on their UDP ports. The
 * image is ignored. Pods on the host network have no process and count as ready.
 *
 * <p>As in Kubernetes, a kubelet reports changes on its node immediately, and corrects a status
 * that another client wrote at its next periodic comparison.
 */
final class Kubelets {
  private final ApiServer api;
  private final Predicate<Node> works;
  private final Predicate<Node> reports;
  private final Map<String, Node> nodes = new HashMap<>();

  /** Keyed by the Pod's UID, like the next map. */
  private final Map<String, Running> running = new HashMap<>();

  /** Whether the kubelet last reported the Pod as ready. */
  private final Map<String, Boolean> said = new HashMap<>();

  private record Running(Node node, int place, @Nullable PodServer server) {
    boolean ready() {
      return server == null || server.alive();
    }

    PodAddresses addresses() {
      var host = node.host().clusterAddresses();
      return server == null ? new PodAddresses(host.ipv4(), host.ipv6()) : server.addresses();
    }
  }

  /**
   * @param works whether a node's kubelet runs
   * @param reports whether a node's kubelet reaches the API server
   */
  Kubelets(ApiServer api, List<Node> nodes, Predicate<Node> works, Predicate<Node> reports) {
    this.works = works;
    this.api = api;
    this.reports = reports;
    nodes.forEach(node -> this.nodes.put(node.name(), node));
  }

  /** Records that a node has booted, so its kubelet has no record of what it reported before. */
  void begin(Node node) {
    running.forEach(
        (uid, process) -> {
          if (process.node() == node) {
            said.remove(uid);
          }
        });
  }

  /** Starts and stops processes and reports what changed on the nodes. */
  void sync() {
    sync(false);
  }

  /**
   * Works like {@link #sync}, and also corrects every status that differs from the kubelets' state.
   */
  void compare() {
    sync(true);
  }

  private void sync(boolean all) {
    var wanted = new HashSet<String>();
    var heard = new HashMap<Node, Boolean>();
    for (var pod : api.list("v1", "Pod", "")) {
      var node = nodes.get(Json.text(pod, "spec", "nodeName"));
      if (node == null) {
        continue;
      }
      var uid = Objects.uid(pod);
      wanted.add(uid);
      if (works.test(node)) {
        var process = running.get(uid);
        if (process == null) {
          process = run(pod, node);
          running.put(uid, process);
        }
        boolean news = !Boolean.valueOf(process.ready()).equals(said.put(uid, process.ready()));
        if ((news || all) && report(pod, process) && heard.computeIfAbsent(node, reports::test)) {
          api.apply(pod);
        }
      }
    }
    for (var uid : Set.copyOf(running.keySet())) {
      if (!wanted.contains(uid)) {
        said.remove(uid);
        var server = running.remove(uid).server();
        if (server != null) {
          server.stop();
        }
      }
    }
  }

  private Running run(JsonNode pod, Node node) {
    if (Json.at(pod, "spec", "hostNetwork").asBoolean()) {
      return new Running(node, 0, null);
    }
    int place = 1;
    while (taken(node, place)) {
      place++;
    }
    var addresses = AddressPlan.pod(node.number(), place);
    var server =
        PodServer.start(node, Objects.name(pod), addresses, ports(pod, "TCP"), ports(pod, "UDP"));
    return new Running(node, place, server);
  }

  private boolean taken(Node node, int place) {
    return running.values().stream().anyMatch(r -> r.node() == node && r.place() == place);
  }

  private static List<Integer> ports(JsonNode pod, String protocol) {
    var ports = new ArrayList<Integer>();
    boolean any = false;
    for (var container : Json.at(pod, "spec", "containers")) {
      for (var port : container.path("ports")) {
        any = true;
        if (port.path("protocol").asText("TCP").equals(protocol)) {
          ports.add(port.path("containerPort").asInt());
        }
      }
    }
    return !any && protocol.equals("TCP") ? List.of(80) : ports;
  }

  /** Writes the kubelet's state into a Pod's status. Returns whether the status changed. */
  private static boolean report(ObjectNode pod, Running process) {
    var status = Json.child(pod, "status");
    var before = status.toString();
    var ready = process.ready() ? "True" : "False";
    status.put("phase", "Running");
    status.put("hostIP", process.node().host().clusterAddresses().ipv4());
    addresses(status, process.addresses());
    if (!status.has("startTime")) {
      status.put("startTime", Objects.now());
    }
    for (var type : List.of("PodScheduled", "Initialized")) {
      Objects.condition(status, type, "True", "");
    }
    for (var type : List.of("ContainersReady", "Ready")) {
      Objects.condition(status, type, ready, process.ready() ? "" : "ContainersNotReady");
    }
    containers(pod, status, process.ready());
    return !status.toString().equals(before);
  }

  private static void addresses(ObjectNode status, PodAddresses addresses) {
    status.put("podIP", addresses.ipv4());
    var all = status.putArray("podIPs");
    all.addObject().put("ip", addresses.ipv4());
    all.addObject().put("ip", addresses.ipv6());
  }

  private static void containers(ObjectNode pod, ObjectNode status, boolean ready) {
    var old = status.path("containerStatuses").path(0).path("state").path("running");
    var since = old.path("startedAt").asText(Objects.now());
    var statuses = status.putArray("containerStatuses");
    for (var container : Json.at(pod, "spec", "containers")) {
      statuses
          .addObject()
          .put("name", container.path("name").asText())
          .put("image", container.path("image").asText())
          .put("imageID", "")
          .put("restartCount", 0)
          .put("ready", ready)
          .put("started", true)
          .putObject("state")
          .putObject("running")
          .put("startedAt", since);
    }
  }
}
