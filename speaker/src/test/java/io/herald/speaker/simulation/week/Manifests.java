package io.herald.speaker.simulation.week;

import static io.herald.model.json.Json.array;
import static io.herald.model.json.Json.field;
import static io.herald.model.json.Json.object;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.herald.model.json.Json.Field;
import io.herald.model.snapshot.Node;
import io.herald.speaker.simulation.week.LoadBalancer.Traffic;
import io.herald.speaker.simulation.week.Pod.Endpoint;
import java.util.List;

/** Writes the simulated objects as the API server sends them. */
final class Manifests {
  /** One pool, which every node may announce. */
  static final List<JsonObject> CONFIGURATION =
      List.of(
          resource("IPAddressPool", field("addresses", one("192.168.1.100-192.168.1.199"))),
          resource("L2Advertisement"));

  private Manifests() {}

  private static JsonObject resource(String kind, Field... spec) {
    return object(
        field("apiVersion", "metallb.io/v1beta1"),
        field("kind", kind),
        child("metadata", field("name", "all"), field("namespace", "herald")),
        child("spec", spec));
  }

  static JsonObject node(Host host) {
    JsonObject labels = host.excluded ? object(field(Node.EXCLUDE_LABEL, "")) : object();
    JsonObject ready =
        object(field("type", "Ready"), field("status", host.readyUnknown ? "Unknown" : "True"));
    return object(
        field("apiVersion", "v1"),
        field("kind", "Node"),
        child("metadata", field("name", host.name), field("labels", labels)),
        child("spec", field("unschedulable", host.cordoned)),
        child(
            "status",
            field("conditions", one(ready)),
            child("nodeInfo", field("bootID", host.name + "-" + host.boots))));
  }

  static JsonObject service(LoadBalancer service) {
    JsonObject annotations = object(field("metallb.io/allow-shared-ip", "all"));
    service.preferredNode.ifPresent(
        host -> annotations.addProperty("herald.io/preferred-node", host.name));
    return object(
        field("apiVersion", "v1"),
        field("kind", "Service"),
        metadata(service.name, field("annotations", annotations)),
        child(
            "spec",
            field("type", "LoadBalancer"),
            field("ipFamilies", one("IPv4")),
            field("clusterIPs", one("10.96.0.10")),
            child("selector", field("app", service.selected.name)),
            field("ports", ports(service)),
            field("externalTrafficPolicy", service.local ? "Local" : "Cluster"),
            field("healthCheckNodePort", service.local ? 30_000 + service.port : 0),
            field(
                "sessionAffinity",
                service.traffic.contains(Traffic.SESSION) ? "ClientIP" : "None")),
        child(
            "status",
            child(
                "loadBalancer",
                field("ingress", one(object(field("ip", service.address.toString())))))));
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
        field("ports", hasPorts && !endpoints.isEmpty() ? ports(service) : new JsonArray()),
        field("endpoints", array(endpoints, Manifests::endpoint)));
  }

  private static JsonObject endpoint(Endpoint endpoint) {
    return object(
        field("addresses", one(endpoint.ip())),
        field("nodeName", endpoint.pod().host.name),
        child(
            "conditions",
            field("ready", endpoint.ready()),
            field("serving", endpoint.serving()),
            field("terminating", endpoint.terminating())));
  }

  private static JsonArray ports(LoadBalancer service) {
    return array(
        service.traffic.stream().filter(traffic -> traffic != Traffic.SESSION).toList(),
        protocol ->
            object(
                field("name", protocol == Traffic.TCP ? "tcp" : "udp"),
                field("protocol", protocol.name()),
                field("port", service.port)));
  }

  private static Field metadata(String name, Field more) {
    return child(
        "metadata", field("name", name), field("namespace", "default"), field("uid", name), more);
  }

  private static Field child(String name, Field... fields) {
    return field(name, object(fields));
  }

  private static JsonArray one(Object element) {
    return array(List.of(element), same -> same);
  }
}
