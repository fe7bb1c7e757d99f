package io.herald.kubernetes.endpoints;

import com.google.gson.JsonObject;
import io.herald.kubernetes.client.Selection;
import io.herald.model.json.Json;
import io.herald.model.meta.ObjectRef;
import io.herald.model.snapshot.ServiceKey;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Collects from the EndpointSlices the serving pods of one node, and the other nodes that have
 * serving pods for the same Services. It processes one slice at a time, so that a large cluster's
 * slices are never all in memory.
 */
final class EndpointSurvey {
  private static final String SERVICE_NAME = "kubernetes.io/service-name";
  private static final String HEADLESS = "service.kubernetes.io/headless";
  private static final int DNS = 53;

  static final Selection SLICE =
      Selection.of(
          "metadata namespace",
          "metadata labels " + SERVICE_NAME,
          "metadata labels " + HEADLESS,
          "ports port",
          "endpoints hostname",
          "endpoints nodeName",
          "endpoints conditions",
          "endpoints targetRef");

  private final String node;
  private final Map<ObjectRef, Set<ServiceKey>> pods = new HashMap<>();
  private final Map<ServiceKey, Set<String>> elsewhere = new HashMap<>();
  private final Set<ServiceKey> dns = new HashSet<>();
  private final Set<ObjectRef> unready = new HashSet<>();

  /** The pods that a headless Service publishes under a DNS name of their own. */
  private final Set<ObjectRef> podsWithDnsName = new HashSet<>();

  private final Set<ServiceKey> headless = new HashSet<>();

  EndpointSurvey(String node) {
    this.node = node;
  }

  void add(JsonObject slice) {
    JsonObject metadata = Json.child(slice, "metadata");
    String name = Json.text(Json.child(metadata, "labels"), SERVICE_NAME);
    ServiceKey service = new ServiceKey(Json.text(metadata, "namespace"), name);
    if (name.isEmpty()) {
      return;
    }
    if (Json.objects(slice, "ports").stream().anyMatch(port -> Json.number(port, "port") == DNS)) {
      dns.add(service);
    }
    if (Json.child(metadata, "labels").has(HEADLESS)) {
      headless.add(service);
    }
    for (JsonObject endpoint : Json.objects(slice, "endpoints")) {
      add(service, endpoint);
    }
  }

  private void add(ServiceKey service, JsonObject endpoint) {
    boolean isServing = isServing(Json.child(endpoint, "conditions"));
    String where = Json.text(endpoint, "nodeName");
    JsonObject target = Json.child(endpoint, "targetRef");
    if (!where.equals(node)) {
      if (isServing) {
        elsewhere.computeIfAbsent(service, key -> new HashSet<>(4)).add(where);
      }
    } else if (!Json.text(target, "kind").equals("Pod")) {
      return;
    } else if (isServing) {
      pods.computeIfAbsent(pod(target), key -> new HashSet<>(4)).add(service);
      if (headless.contains(service) && !Json.text(endpoint, "hostname").isEmpty()) {
        podsWithDnsName.add(pod(target));
      }
    } else {
      unready.add(pod(target));
    }
  }

  private static ObjectRef pod(JsonObject target) {
    return new ObjectRef(
        "v1",
        "Pod",
        Json.text(target, "namespace"),
        Json.text(target, "name"),
        Json.text(target, "uid"));
  }

  /**
   * Returns whether an endpoint's conditions {@code ready} and {@code serving} are both true. A
   * missing condition counts as true.
   */
  private static boolean isServing(JsonObject conditions) {
    return !Json.text(conditions, "ready").equals("false")
        && !Json.text(conditions, "serving").equals("false");
  }

  /** Returns the number of the node's pods to which kube-proxy sends connections. */
  int size() {
    return (int) proxied().count();
  }

  /**
   * Returns the node's serving pods to which kube-proxy sends connections. Pods that are only in
   * headless Services are skipped, because their clients choose a pod themselves.
   */
  private Stream<ObjectRef> proxied() {
    return pods.keySet().stream().filter(pod -> !headless.containsAll(pods.get(pod)));
  }

  /** Returns the node's pods that are not serving. */
  Set<ObjectRef> unready() {
    return unready;
  }

  /**
   * Returns the node's pods that can be marked as not ready, because each of their Services has a
   * serving endpoint on a live node. The most urgent come first: those behind addresses that Herald
   * announces, and then DNS servers, which every client in the cluster uses.
   *
   * <p>A pod with its own DNS name in a headless Service is included only if it is behind an
   * announced address. If the node was declared dead by mistake, resolvers would cache the missing
   * name for longer than it takes to correct the mistake.
   *
   * @param silent the unreachable nodes, whose pods do not count as serving
   * @param announced the Services whose addresses Herald announces
   */
  List<ObjectRef> expendable(Set<String> silent, Set<ServiceKey> announced) {
    return proxied()
        .filter(
            pod ->
                !podsWithDnsName.contains(pod) || !Collections.disjoint(pods.get(pod), announced))
        .filter(pod -> pods.get(pod).stream().allMatch(service -> isServed(service, silent)))
        .sorted(
            Comparator.<ObjectRef>comparingInt(pod -> rank(pods.get(pod), announced))
                .thenComparing(ObjectRef::namespace)
                .thenComparing(ObjectRef::name))
        .toList();
  }

  private boolean isServed(ServiceKey service, Set<String> silent) {
    return elsewhere.getOrDefault(service, Set.of()).stream()
        .anyMatch(other -> !silent.contains(other));
  }

  private int rank(Set<ServiceKey> services, Set<ServiceKey> announced) {
    if (services.stream().anyMatch(announced::contains)) {
      return 0;
    }
    return services.stream().anyMatch(dns::contains) ? 1 : 2;
  }
}
