package io.herald.lab.bench;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.Lab;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.LabException;
import io.herald.lab.node.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The objects of a benchmark: a pool, a pod on each node, and Services for these pods. They are
 * written to the API server without HTTP, except where a method says otherwise. Thread-safe.
 */
public final class Workload {
  /** Where the pods serve HTTP, and the Services' port for it. */
  public static final int TCP_PORT = 80;

  /** Where the pods echo datagrams, and the Services' port for it. */
  public static final int UDP_PORT = 7;

  private static final String NAMESPACE = "default";
  private static final String HERALD_NAMESPACE = "herald-system";
  private static final String NODE_LABEL = "bench/node";
  private static final String SPARE = "spare";
  private static final Map<String, String> EVERYWHERE = Map.of("app", "web");

  private final Lab lab;

  /** Creates a workload for a lab that has none of these objects yet. */
  public Workload(Lab lab) {
    this.lab = lab;
  }

  /**
   * Creates the only pool, such as {@code 192.168.1.210-192.168.1.229}, with the introductory
   * sample's ConfigMap.
   */
  public void pool(String range) {
    var map = object("v1", "ConfigMap", HERALD_NAMESPACE, "config");
    Json.child(map, "data")
        .put(
            "config",
            """
            address-pools:
              - name: default
                protocol: layer2
                addresses:
                  - %s
            """
                .formatted(range));
    lab.api().apply(map);
  }

  /** Puts a pod on each node and waits until all are ready. */
  public void pods(Duration waitTimeout) {
    for (var node : lab.nodes()) {
      lab.api().apply(pod(node));
    }
    Lab.poll(
        "a ready pod on each node",
        waitTimeout,
        () ->
            Optional.of(
                    lab.api().list("v1", "Pod", NAMESPACE).stream()
                        .filter(pod -> Json.at(pod, "metadata", "labels").has(NODE_LABEL))
                        .filter(pod -> Json.at(pod, "status", "conditions").size() > 0)
                        .filter(pod -> !Json.text(pod, "status", "podIP").isEmpty())
                        .count())
                .filter(ready -> ready == lab.nodes().size()));
  }

  /** Waits until a Service has a ready endpoint on every node. */
  public void awaitEndpoints(String service, Duration waitTimeout) {
    Lab.poll(
        "a ready endpoint of " + service + " on each node",
        waitTimeout,
        () -> Optional.of(servingNodes(service)).filter(lab.nodes()::equals));
  }

  /** Returns the nodes on which a Service has a ready endpoint. */
  public List<Node> servingNodes(String service) {
    var names = new ArrayList<String>();
    for (var slice : lab.api().list("discovery.k8s.io/v1", "EndpointSlice", NAMESPACE)) {
      if (Json.text(slice, "metadata", "labels", "kubernetes.io/service-name").equals(service)) {
        for (var endpoint : slice.path("endpoints")) {
          if (endpoint.path("conditions").path("ready").asBoolean(true)) {
            names.add(endpoint.path("nodeName").asText());
          }
        }
      }
    }
    return lab.nodes().stream().filter(node -> names.contains(node.name())).toList();
  }

  /** Waits until the condition Ready of the pod on a node has this status. */
  public void awaitReadiness(Node node, String status, Duration waitTimeout) {
    awaitCondition("Pod", podName(node), "Ready", status, waitTimeout);
  }

  /** Adds the annotation for spreading to a Service, and waits until it takes effect. */
  public void spread(String service, Duration waitTimeout) {
    lab.kubectl("annotate", "svc", service, "herald.io/spread=true").orThrow("kubectl annotate");
    awaitCondition("Service", service, "Spread", "True", waitTimeout);
  }

  private void awaitCondition(
      String kind, String name, String type, String status, Duration waitTimeout) {
    Lab.poll(
        type + "=" + status + " for the " + kind + " " + name,
        waitTimeout,
        () ->
            lab.api().get("v1", kind, NAMESPACE, name).stream()
                .flatMap(object -> object.path("status").findParents("type").stream())
                .filter(each -> Json.text(each, "type").equals(type))
                .filter(each -> Json.text(each, "status").equals(status))
                .findAny());
  }

  public static String podName(Node node) {
    return "web-" + node.name();
  }

  private static ObjectNode pod(Node node) {
    var pod = object("v1", "Pod", NAMESPACE, podName(node));
    var labels = Json.child(pod, "metadata", "labels");
    EVERYWHERE.forEach(labels::put);
    labels.put(NODE_LABEL, node.name());
    var spec = Json.child(pod, "spec").put("nodeName", node.name());
    var container = spec.putArray("containers").addObject();
    container.put("name", "web").put("image", "web");
    var ports = container.putArray("ports");
    ports.addObject().put("containerPort", TCP_PORT).put("protocol", "TCP");
    ports.addObject().put("containerPort", UDP_PORT).put("protocol", "UDP");
    return pod;
  }

  /** Creates a Service that selects all pods. */
  public void service(String name) {
    lab.api().apply(serviceObject(name, EVERYWHERE));
  }

  /** Creates a Service that selects all pods, and asks Herald to probe it continuously. */
  public void probedService(String name) {
    var service = serviceObject(name, EVERYWHERE);
    Json.child(service, "metadata").putObject("annotations").put("herald.io/probe", "true");
    lab.api().apply(service);
  }

  /** Creates or updates a Service so that only the pods on this node serve it. */
  public void serviceOf(String name, Node node) {
    lab.api().apply(serviceObject(name, Map.of(NODE_LABEL, node.name())));
  }

  /**
   * Creates a single-port Service that only the pod on this node serves, which keeps the load on
   * kube-proxy low.
   */
  public void lightService(String name, Node node) {
    lightService(name, node.name());
  }

  /** Creates the spare pod, which only the Services from {@link #spareService} select. */
  public void sparePod(Node node) {
    var pod = pod(node);
    Json.child(pod, "metadata").put("name", SPARE).putObject("labels").put(NODE_LABEL, SPARE);
    lab.api().apply(pod);
  }

  /** Creates a Service of one port that only the spare pod serves. */
  public void spareService(String name) {
    lightService(name, SPARE);
  }

  private void lightService(String name, String label) {
    var service = serviceObject(name, Map.of(NODE_LABEL, label));
    var spec = Json.child(service, "spec");
    spec.remove("ports");
    port(spec.putArray("ports").addObject(), "http", "TCP", TCP_PORT);
    lab.api().apply(service);
  }

  /** Creates a Service with an external IP, which kube-proxy serves and Herald ignores. */
  public void externalService(String name, String address, Node node) {
    var service = serviceObject(name, Map.of(NODE_LABEL, node.name()));
    var spec = Json.child(service, "spec").put("type", "ClusterIP");
    spec.remove("allocateLoadBalancerNodePorts");
    spec.putArray("externalIPs").add(address);
    lab.api().apply(service);
  }

  public void delete(String name) {
    lab.api().delete("v1", "Service", NAMESPACE, name);
  }

  /** Writes a manifest for kubectl with a Service that selects all pods. */
  public Path manifest(String name) {
    try {
      var file = lab.folder().resolve(name + ".json");
      return Files.write(file, Json.bytes(serviceObject(name, EVERYWHERE)));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write a manifest", e);
    }
  }

  private static ObjectNode serviceObject(String name, Map<String, String> selector) {
    var service = object("v1", "Service", NAMESPACE, name);
    var spec = Json.child(service, "spec").put("type", "LoadBalancer");
    spec.put("allocateLoadBalancerNodePorts", false);
    var labels = Json.child(spec, "selector");
    selector.forEach(labels::put);
    var ports = spec.putArray("ports");
    port(ports.addObject(), "http", "TCP", TCP_PORT);
    port(ports.addObject(), "echo", "UDP", UDP_PORT);
    return service;
  }

  private static void port(ObjectNode port, String name, String protocol, int number) {
    port.put("name", name).put("protocol", protocol).put("port", number).put("targetPort", number);
  }

  private static ObjectNode object(String version, String kind, String namespace, String name) {
    var object = Json.object().put("apiVersion", version).put("kind", kind);
    Json.child(object, "metadata").put("namespace", namespace).put("name", name);
    return object;
  }

  /** Waits until a Service of this workload has an address. */
  public String awaitAddress(String service, Duration waitTimeout) {
    return lab.awaitAddress(NAMESPACE, service, waitTimeout);
  }

  /**
   * The node whose allocator holds the Lease.
   *
   * @throws LabException if no allocator acquires it in time
   */
  public Node awaitAllocator(Duration waitTimeout) {
    return Lab.poll(
        "a holder of the Lease",
        waitTimeout,
        () ->
            lab.api()
                .get("coordination.k8s.io/v1", "Lease", HERALD_NAMESPACE, "herald-allocator")
                .map(lease -> Json.text(lease, "spec", "holderIdentity"))
                .flatMap(
                    holder ->
                        lab.nodes().stream().filter(n -> n.name().equals(holder)).findFirst()));
  }

  public List<Path> speakerLogs() {
    return lab.nodes().stream().map(node -> lab.speaker(node).log()).toList();
  }
}
