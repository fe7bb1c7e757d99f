package io.herald.lab.bench.allocator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.ApiServer;
import io.herald.lab.apiserver.json.Json;
import java.util.Map;
import java.util.TreeMap;

/** The benchmark's Services and related objects, written without HTTP. Thread-safe. */
final class Population {
  static final String NAMESPACE = "default";
  static final String HERALD = "herald-system";
  static final String NODE = "node-1";

  private final ApiServer api;

  private final String foreign;
  private final int nodes;

  /**
   * The constructor writes no objects.
   *
   * @param foreign the value of a third-party annotation on each Service and Node; empty for none
   * @param nodes the number of Nodes to create
   */
  Population(ApiServer api, String foreign, int nodes) {
    this.api = api;
    this.foreign = foreign;
    this.nodes = nodes;
  }

  /** Creates a namespace, the Nodes, and a ConfigMap with a pool for 65,536 Services. */
  void prepare() {
    api.applyYaml("{apiVersion: v1, kind: Namespace, metadata: {name: " + HERALD + "}}");
    for (int i = 1; i <= nodes; i++) {
      var node = Json.object().put("apiVersion", "v1").put("kind", "Node");
      Json.child(node, "metadata").put("name", "node-" + i);
      api.apply(noted(node));
    }
    api.applyYaml(
        """
        apiVersion: v1
        kind: ConfigMap
        metadata: {namespace: %s, name: config}
        data:
          config: |
            address-pools:
            - {name: default, protocol: layer2, addresses: [10.64.0.0/16]}
        """
            .formatted(HERALD));
  }

  /** Creates a Service with one endpoint and no special requests. */
  void create(String name) {
    api.apply(slice(name));
    api.apply(noted(service(name)));
  }

  /** Changes the port of a Service, which every watcher of the Service has to process. */
  void change(String name, int port) {
    var service = api.get("v1", "Service", NAMESPACE, name).orElseThrow();
    Json.child(service, "metadata").remove("resourceVersion");
    Json.child(service, "spec").putArray("ports").addObject().put("port", port);
    api.apply(service);
  }

  void delete(String name) {
    api.delete("v1", "Service", NAMESPACE, name);
    api.delete("discovery.k8s.io/v1", "EndpointSlice", NAMESPACE, name + "-1");
  }

  /** The address of each Service, empty for none, by name. */
  Map<String, String> addresses() {
    Map<String, String> addresses = new TreeMap<>();
    for (var service : api.list("v1", "Service", NAMESPACE)) {
      if (Json.text(service, "spec", "type").equals("LoadBalancer")) {
        addresses.put(Json.text(service, "metadata", "name"), address(service));
      }
    }
    return addresses;
  }

  static String address(JsonNode service) {
    return Json.text(Json.at(service, "status", "loadBalancer", "ingress").path(0), "ip");
  }

  private ObjectNode noted(ObjectNode object) {
    if (!foreign.isEmpty()) {
      Json.child(object, "metadata", "annotations").put("example.com/notes", foreign);
    }
    return object;
  }

  private static ObjectNode service(String name) {
    var service = object("v1", "Service", name);
    var spec = Json.child(service, "spec").put("type", "LoadBalancer");
    spec.put("allocateLoadBalancerNodePorts", false);
    Json.child(spec, "selector").put("app", name);
    spec.putArray("ports").addObject().put("port", 80);
    return service;
  }

  private static ObjectNode slice(String service) {
    var slice = object("discovery.k8s.io/v1", "EndpointSlice", service + "-1");
    Json.child(slice, "metadata", "labels").put("kubernetes.io/service-name", service);
    slice.put("addressType", "IPv4");
    var endpoint = slice.putArray("endpoints").addObject();
    endpoint.putArray("addresses").add("10.244.1.1");
    endpoint.put("nodeName", NODE).putObject("conditions").put("ready", true);
    slice.putArray("ports").addObject().put("port", 80).put("protocol", "TCP");
    return slice;
  }

  private static ObjectNode object(String version, String kind, String name) {
    var object = Json.object().put("apiVersion", version).put("kind", kind);
    Json.child(object, "metadata").put("namespace", NAMESPACE).put("name", name);
    return object;
  }
}
