package io.herald.lab.bench.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.ClusterApi;
import io.herald.lab.Lab;
import io.herald.lab.apiserver.json.Json;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A namespace with a web server on each node and Services in front of them. It is deleted on close.
 */
final class Workbench implements AutoCloseable {
  static final String NAMESPACE = "load-balancer-bench";
  static final Duration WAIT_TIMEOUT = Duration.ofMinutes(3);

  /** The port of {@link #serviceWithChoice} that routes only to selected web servers. */
  static final int CHOSEN = 81;

  private static final Duration CLEANING = Duration.ofMinutes(10);
  private static final String NAMESPACE_PATH = "/api/v1/namespaces/" + NAMESPACE;
  private static final String SERVICES = NAMESPACE_PATH + "/services";
  private static final String SLICES =
      "/apis/discovery.k8s.io/v1/namespaces/" + NAMESPACE + "/endpointslices";

  private final ClusterApi api;
  private final String image;

  /**
   * Creates the namespace, and waits for the web servers.
   *
   * @param image an image that serves HTTP on port 80
   */
  Workbench(ClusterApi api, String image) {
    this.api = api;
    this.image = image;
    remove();
    api.create(
        "/api/v1/namespaces",
        Json.read("{apiVersion: v1, kind: Namespace, metadata: {name: " + NAMESPACE + "}}"));
    api.create("/apis/apps/v1/namespaces/" + NAMESPACE + "/daemonsets", webServers(image));
    awaitWebServers();
  }

  /** Waits until every node's web server gets connections. */
  void awaitWebServers() {
    Lab.poll(
        "web servers with the image " + image,
        WAIT_TIMEOUT,
        () ->
            api.get("/apis/apps/v1/namespaces/" + NAMESPACE + "/daemonsets/web")
                .map(set -> set.path("status"))
                .filter(status -> status.path("numberAvailable").asInt() > 0)
                .filter(
                    status ->
                        status.path("numberAvailable").asInt()
                            == status.path("desiredNumberScheduled").asInt()));
  }

  private static ObjectNode webServers(String image) {
    // Service links are disabled, because thousands of Services would not fit into a pod's
    // environment.
    var set =
        Json.read(
            """
            apiVersion: apps/v1
            kind: DaemonSet
            metadata: {name: web}
            spec:
              selector: {matchLabels: {app: web}}
              template:
                metadata: {labels: {app: web}}
                spec:
                  enableServiceLinks: false
                  terminationGracePeriodSeconds: 0
                  containers:
                  - name: web
                    readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 1}
            """);
    ((ObjectNode) Json.at(set, "spec", "template", "spec", "containers").get(0))
        .put("image", image);
    return set;
  }

  /** A ready web server's address, by its node. */
  Map<String, String> webServers() {
    var addresses = new LinkedHashMap<String, String>();
    for (var pod : api.list(NAMESPACE_PATH + "/pods")) {
      addresses.put(Json.text(pod, "spec", "nodeName"), Json.text(pod, "status", "podIP"));
    }
    return addresses;
  }

  /** Creates an ordinary Service that selects all web servers. */
  void service(String name) {
    var service =
        Json.read(
            """
            {"apiVersion": "v1", "kind": "Service",
             "spec": {"type": "LoadBalancer", "selector": {"app": "web"}, "ports": [{"port": 80}]}}
            """);
    Json.child(service, "metadata").put("name", name);
    api.create(SERVICES, service);
  }

  /**
   * Creates a Service whose port 80 routes to all web servers, as usual, and whose port {@link
   * #CHOSEN} routes to the endpoints set by {@link #lead}. Both ports see the same address move.
   */
  void serviceWithChoice(String name, Collection<String> endpoints) {
    api.create(SLICES, chosen(name, endpoints));
    // No container has a port of that name, so Kubernetes leaves it to the slice above.
    var service =
        Json.read(
            """
            {"apiVersion": "v1", "kind": "Service",
             "spec": {"type": "LoadBalancer", "selector": {"app": "web"},
              "ports": [{"name": "all", "port": 80}, {"name": "chosen", "targetPort": "chosen"}]}}
            """);
    ((ObjectNode) Json.at(service, "spec", "ports").get(1)).put("port", CHOSEN);
    Json.child(service, "metadata").put("name", name);
    api.create(SERVICES, service);
  }

  /** Routes the port {@link #CHOSEN} of a Service to other endpoints. */
  void lead(String name, Collection<String> endpoints) {
    api.patch(SLICES + "/" + name, chosen(name, endpoints));
  }

  private static ObjectNode chosen(String service, Collection<String> endpoints) {
    var slice = Endpoints.slice(service, endpoints);
    ((ObjectNode) slice.path("ports").get(0)).put("name", "chosen");
    return slice;
  }

  void delete(String service) {
    api.delete(SERVICES + "/" + service);
  }

  String awaitAddress(String name) {
    return Lab.poll(
        "an address for Service " + NAMESPACE + "/" + name,
        WAIT_TIMEOUT,
        () -> api.get(SERVICES + "/" + name).flatMap(Workbench::address));
  }

  /** The first address in a Service's status. */
  static Optional<String> address(JsonNode service) {
    return Json.at(service, "status", "loadBalancer", "ingress").findValuesAsText("ip").stream()
        .findFirst();
  }

  /** Thousands of Services, see {@link LightServices}. */
  LightServices lightServices() {
    return new LightServices(api, NAMESPACE, webServers().values().iterator().next());
  }

  /** Records from now on when each Service gets its address. */
  Grants watch() {
    return new Grants(api, NAMESPACE);
  }

  private void remove() {
    api.delete(NAMESPACE_PATH);
    Lab.poll(
        "namespace " + NAMESPACE + " to be gone",
        CLEANING,
        () -> api.get(NAMESPACE_PATH).isEmpty() ? Optional.of("gone") : Optional.empty());
  }

  @Override
  public void close() {
    remove();
  }
}
