package io.herald.lab.e2e;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.herald.lab.Lab;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.Sleep;
import java.time.Duration;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Writes too many or too large objects to the lab's API server. Their large fields are shared text,
 * which the API server passes on unread, so they cost the test little memory.
 */
final class HostileTenant {
  static final String NAMESPACE = "tenant";

  private final Lab lab;
  private final String namespace;

  HostileTenant(Lab lab, String namespace) {
    this.lab = lab;
    this.namespace = namespace;
    lab.api().apply(object("v1", "Namespace", "", namespace));
  }

  /** Creates a load balancer with one port and three ready endpoints. */
  void ordinaryService(String name) {
    var service = object("v1", "Service", namespace, name);
    var labels = Json.child(service, "metadata", "labels");
    for (String label : new String[] {"name", "instance", "version", "component", "managed-by"}) {
      labels.put("app.kubernetes.io/" + label, name);
    }
    var spec = Json.child(service, "spec").put("type", "LoadBalancer");
    spec.put("allocateLoadBalancerNodePorts", false);
    spec.putArray("ports").addObject().put("name", "p0").put("port", 80);
    lab.api().apply(service);
    slice(name, name, ports(1, 80), endpoints(3, this::realNode));
  }

  /** Creates Services with 1,000 ports and 100 labels, which no load balancer quota counts. */
  void largeServices(int count) {
    RawValue ports = ports(1000, 1);
    RawValue labels = labels(100, 20);
    for (int i = 0; i < count; i++) {
      var service = object("v1", "Service", namespace, "large-" + i);
      Json.child(service, "metadata").putRawValue("labels", labels);
      Json.child(service, "metadata", "annotations")
          .put("herald.io/announce-foreign", "true")
          .put("metallb.io/allow-shared-ip", "key");
      Json.child(service, "spec").put("clusterIP", "None").putRawValue("ports", ports);
      lab.api().apply(service);
    }
  }

  /** Creates Services whose names all have the same {@link String#hashCode}. */
  void collidingServices(int count) {
    for (int i = 0; i < count; i++) {
      StringBuilder name = new StringBuilder();
      for (int bit = 0; bit < 16; bit++) {
        name.append((i >> bit & 1) == 0 ? "an" : "c0");
      }
      var service = object("v1", "Service", namespace, name.toString());
      Json.child(service, "spec").put("clusterIP", "None");
      lab.api().apply(service);
    }
  }

  /** Creates EndpointSlices of 1,000 endpoints each, for Services that do not exist. */
  void largeSlices(int count) {
    RawValue endpoints = endpoints(1000, i -> "n" + i);
    for (int i = 0; i < count; i++) {
      slice("large-" + i, "none-" + i, ports(1, 80), endpoints);
    }
  }

  /** Creates EndpointSlices in which each of 1,000 endpoints names a node with 253 characters. */
  void slicesWithLongNodeNames(int count) {
    RawValue endpoints = endpoints(1000, i -> "n".repeat(249) + (1000 + i));
    for (int i = 0; i < count; i++) {
      slice("long-" + i, "none-" + i, ports(1, 80), endpoints);
    }
  }

  /** Changes the 32 port numbers of a load balancer with 31 endpoints, ten times a second. */
  void changePorts(int times) {
    var service = object("v1", "Service", namespace, "changing");
    var spec = Json.child(service, "spec").put("type", "LoadBalancer");
    spec.put("allocateLoadBalancerNodePorts", false);
    slice("changing", "changing", ports(32, 80), endpoints(31, this::realNode));
    for (int i = 0; i < times; i++) {
      var ports = spec.putArray("ports");
      for (int port = 0; port < 32; port++) {
        ports.addObject().put("name", "p" + port).put("port", 1000 + 32 * i + port);
      }
      lab.api().apply(service.deepCopy());
      Sleep.during(Duration.ofMillis(100));
    }
  }

  /** Creates cluster-scoped objects with many labels, such as Namespaces or Nodes. */
  void labelled(String kind, int count, int labelsEach) {
    RawValue labels = labels(labelsEach, 20);
    for (int i = 0; i < count; i++) {
      var object = object("v1", kind, "", "labelled-" + i);
      Json.child(object, "metadata").putRawValue("labels", labels);
      lab.api().apply(object);
    }
  }

  private void slice(String name, String service, RawValue ports, RawValue endpoints) {
    var slice = object("discovery.k8s.io/v1", "EndpointSlice", namespace, name);
    Json.child(slice, "metadata", "labels").put("kubernetes.io/service-name", service);
    slice
        .put("addressType", "IPv4")
        .putRawValue("ports", ports)
        .putRawValue("endpoints", endpoints);
    lab.api().apply(slice);
  }

  private String realNode(int endpoint) {
    return lab.nodes().get(endpoint % lab.nodes().size()).name();
  }

  private static RawValue endpoints(int count, IntFunction<String> node) {
    return joined(
        "[%s]",
        count,
        i ->
            "{\"addresses\":[\"10.245.%d.%d\"],\"nodeName\":\"%s\"}"
                .formatted(i / 250, 1 + i % 250, node.apply(i)));
  }

  private static RawValue ports(int count, int first) {
    return joined(
        "[%s]",
        count, i -> "{\"name\":\"p%d\",\"protocol\":\"TCP\",\"port\":%d}".formatted(i, first + i));
  }

  private static RawValue labels(int count, int length) {
    return joined("{%s}", count, i -> "\"label-%d\":\"%s\"".formatted(i, "v".repeat(length)));
  }

  private static RawValue joined(String format, int count, IntFunction<String> item) {
    return new RawValue(
        format.formatted(
            IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(","))));
  }

  private static ObjectNode object(String version, String kind, String namespace, String name) {
    var object = Json.object().put("apiVersion", version).put("kind", kind);
    var metadata = Json.child(object, "metadata").put("name", name);
    if (!namespace.isEmpty()) {
      metadata.put("namespace", namespace);
    }
    return object;
  }
}
