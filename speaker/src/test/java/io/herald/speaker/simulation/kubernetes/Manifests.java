package io.herald.speaker.simulation.kubernetes;

import static io.herald.model.json.Json.array;
import static io.herald.model.json.Json.field;
import static io.herald.model.json.Json.object;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.herald.model.json.Json.Field;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.snapshot.ServicePort;
import io.herald.speaker.simulation.traffic.Traffic;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Writes the simulated objects as the API server sends them. */
final class Manifests {
  static final String NAMESPACE = "default";
  static final String POOL = "192.168.1.200-192.168.1.250";

  private Manifests() {}

  /** Returns all objects that an allocator lists. */
  static List<JsonObject> all(Kubernetes cluster) {
    List<JsonObject> objects = new ArrayList<>(cluster.pools);
    objects.add(resource("L2Advertisement", "all"));
    objects.add(apiService());
    cluster.registeredNodes().forEach(node -> objects.add(node(node)));
    for (LoadBalancer service : cluster.services) {
      objects.addAll(List.of(service(service), slice(service, true), slice(service, false)));
    }
    return objects;
  }

  private static JsonObject apiService() {
    return object(
        field("apiVersion", "v1"),
        field("kind", "Service"),
        metadata("kubernetes"),
        child(
            "spec",
            field("type", "ClusterIP"),
            field("ipFamilies", one("IPv4")),
            field("clusterIPs", one(Traffic.API_SERVER.toString())),
            field("ports", ports(List.of(new ServicePort("TCP", 443))))));
  }

  static JsonObject pool(String name, String addresses) {
    return resource("IPAddressPool", name, field("addresses", one(addresses)));
  }

  /** Returns a pool that every Service tries before those without a priority. */
  static JsonObject preferredPool(String name, String addresses) {
    return resource(
        "IPAddressPool",
        name,
        field("addresses", one(addresses)),
        child("serviceAllocation", field("priority", 1)));
  }

  private static JsonObject resource(String kind, String name, Field... spec) {
    return object(
        field("apiVersion", "metallb.io/v1beta1"),
        field("kind", kind),
        child("metadata", field("name", name), field("namespace", "herald")),
        child("spec", spec));
  }

  static JsonObject node(ClusterNode node) {
    JsonObject ready =
        object(field("type", "Ready"), field("status", node.readyUnknown ? "Unknown" : "True"));
    JsonObject address = object(field("type", "InternalIP"), field("address", node.machine.host()));
    return object(
        field("apiVersion", "v1"),
        field("kind", "Node"),
        child("metadata", field("name", node.name), field("labels", map(node.labels))),
        child(
            "spec",
            field("unschedulable", node.cordoned),
            field("podCIDRs", one(node.podRange().toString()))),
        child(
            "status",
            field("conditions", one(ready)),
            field("addresses", one(address)),
            child("nodeInfo", field("bootID", node.name + "-" + node.reportedBoots))));
  }

  static JsonObject service(LoadBalancer service) {
    JsonArray ingress =
        array(
            Stream.ofNullable(service.address).toList(),
            address -> object(field("ip", address.toString())));
    return object(
        field("apiVersion", "v1"),
        field("kind", "Service"),
        metadata(
            service.name,
            field("resourceVersion", String.valueOf(service.resourceVersion)),
            field("creationTimestamp", Instant.EPOCH.plusSeconds(service.number).toString()),
            field("annotations", map(service.annotations))),
        child(
            "spec",
            field("type", "LoadBalancer"),
            field("ipFamilies", one("IPv4")),
            field("clusterIPs", one(service.clusterIp().toString())),
            child("selector", field("app", service.selected.name)),
            field("ports", ports(service.ports)),
            field("externalTrafficPolicy", service.local ? "Local" : "Cluster"),
            field("healthCheckNodePort", service.healthCheckNodePort()),
            field("sessionAffinity", service.affinity ? "ClientIP" : "None")),
        child(
            "status",
            child("loadBalancer", field("ingress", ingress)),
            field(
                "conditions",
                array(List.copyOf(service.conditions.values()), Manifests::condition))));
  }

  private static JsonObject condition(ServiceCondition condition) {
    return object(
        field("type", condition.type()),
        field("status", condition.holds() ? "True" : "False"),
        field("reason", condition.reason()),
        field("message", condition.message()));
  }

  /** Returns the slice of the pods that have the Service's ports, or of those that do not. */
  static JsonObject slice(LoadBalancer service, boolean hasPorts) {
    List<Endpoint> endpoints = service.slice(hasPorts);
    return object(
        field("apiVersion", "discovery.k8s.io/v1"),
        field("kind", "EndpointSlice"),
        metadata(
            service.name + (hasPorts ? "-ports" : "-none"),
            child(
                "labels",
                field("kubernetes.io/service-name", service.name),
                field(
                    "endpointslice.kubernetes.io/managed-by", "endpointslice-controller.k8s.io"))),
        field("addressType", "IPv4"),
        field("ports", ports(hasPorts && !endpoints.isEmpty() ? service.slicePorts : List.of())),
        field("endpoints", array(endpoints, Manifests::endpoint)));
  }

  private static JsonObject endpoint(Endpoint endpoint) {
    String pod = endpoint.pod().name;
    return object(
        field("addresses", one(endpoint.address().toString())),
        field("nodeName", endpoint.pod().node.name),
        child(
            "targetRef",
            field("kind", "Pod"),
            field("namespace", NAMESPACE),
            field("name", pod),
            field("uid", pod)),
        child(
            "conditions",
            field("ready", endpoint.ready()),
            field("serving", endpoint.serving()),
            field("terminating", endpoint.terminating())));
  }

  private static JsonArray ports(List<ServicePort> ports) {
    return array(
        ports,
        port ->
            object(
                field("name", port.protocol().toLowerCase(Locale.ROOT) + port.port()),
                field("protocol", port.protocol()),
                field("port", port.port())));
  }

  private static Field metadata(String name, Field... more) {
    JsonObject metadata = object(more);
    metadata.addProperty("name", name);
    metadata.addProperty("namespace", NAMESPACE);
    metadata.addProperty("uid", name);
    return field("metadata", metadata);
  }

  private static JsonObject map(Map<String, String> entries) {
    JsonObject object = new JsonObject();
    entries.forEach(object::addProperty);
    return object;
  }

  private static Field child(String name, Field... fields) {
    return field(name, object(fields));
  }

  private static JsonArray one(Object element) {
    return array(List.of(element), same -> same);
  }
}
