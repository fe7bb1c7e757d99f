package io.herald.kubernetes.endpoints;

import com.google.gson.JsonObject;
import io.herald.kubernetes.client.Selection;
import io.herald.model.json.Json;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.Hashes;
import io.herald.model.snapshot.ServiceKey;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects from the EndpointSlices the serving pods of one node, and the other nodes that have
 * serving pods for the same Services. It processes one slice at a time, so that a large cluster's
 * slices are never all in memory.
 *
 * <p>Tenants can write EndpointSlices, so the collected data is limited to {@link #MAX_BYTES}.
 * Beyond that, the largest namespace is left out. None of its pods is then marked as not ready,
 * because one of them may be the last of a Service.
 */
public final class EndpointSurvey {
  private static final Logger log = LoggerFactory.getLogger(EndpointSurvey.class);
  private static final String SERVICE_NAME = "kubernetes.io/service-name";
  private static final String HEADLESS = "service.kubernetes.io/headless";
  private static final int DNS = 53;

  /**
   * The limit on the estimated memory for the data collected from EndpointSlices. Beyond it, the
   * data of the largest namespace is dropped.
   */
  static final long MAX_BYTES = 8 << 20;

  /** The estimated memory of one entry in this class's maps and sets, without its strings. */
  private static final int BYTES_PER_ENTRY = 100;

  /**
   * The bytes that each pod on the dead node counts toward {@link #MAX_BYTES}. This also limits the
   * number of pods to mark as not ready to about 4,000.
   */
  private static final int BYTES_PER_POD = 2000;

  /**
   * How many other nodes with a serving pod are recorded for each Service. A few suffice, because
   * one live node shows that the Service can do without the dead node's pods.
   */
  private static final int MAX_NODES_PER_SERVICE = 16;

  static final Selection SLICE =
      Selection.of(
          "metadata namespace",
          "metadata labels " + SERVICE_NAME,
          "metadata labels " + HEADLESS,
          "ports name",
          "ports port",
          "endpoints hostname",
          "endpoints nodeName",
          "endpoints conditions",
          "endpoints targetRef");

  /**
   * The pods of a Service that have the same ports. Only these can stand in for each other, because
   * a Service can also select pods that lack its target ports, such as those of a job.
   *
   * @param ports a hash of the ports' names
   */
  private record PodGroup(ServiceKey service, long ports) {}

  private final String node;
  private final Map<ObjectRef, Set<PodGroup>> pods = new HashMap<>();

  /** The {@linkplain Hashes#name hashes} of the other nodes with a serving pod, by group. */
  private final Map<PodGroup, Set<Long>> elsewhere = new HashMap<>();

  private final Set<ServiceKey> dns = new HashSet<>();

  /** The node's pods that are not serving, each with a Service that lists it. */
  private final Map<ObjectRef, ServiceKey> unready = new HashMap<>();

  /** The pods that a headless Service publishes under a DNS name of their own. */
  private final Set<ObjectRef> podsWithDnsName = new HashSet<>();

  private final Set<ServiceKey> headless = new HashSet<>();

  private final Map<String, Long> bytesByNamespace = new HashMap<>();
  private final Set<String> leftOut = new HashSet<>();
  private long totalBytes;

  public EndpointSurvey(String node) {
    this.node = node;
  }

  public void add(JsonObject slice) {
    JsonObject metadata = Json.child(slice, "metadata");
    String name = Json.text(metadata, "labels", SERVICE_NAME);
    ServiceKey service = new ServiceKey(Json.text(metadata, "namespace"), name);
    if (name.isEmpty() || leftOut.contains(service.namespace())) {
      return;
    }
    charge(service, BYTES_PER_ENTRY + name.length());
    if (Json.objects(slice, "ports").stream().anyMatch(port -> Json.number(port, "port") == DNS)) {
      dns.add(service);
    }
    if (Json.child(metadata, "labels").has(HEADLESS)) {
      headless.add(service);
    }
    long ports =
        Json.objects(slice, "ports").stream()
            .mapToLong(port -> Hashes.name("port " + Json.text(port, "name")))
            .sum();
    for (JsonObject endpoint : Json.objects(slice, "endpoints")) {
      add(new PodGroup(service, ports), endpoint);
    }
    while (totalBytes > MAX_BYTES) {
      leaveOut(Collections.max(bytesByNamespace.entrySet(), Map.Entry.comparingByValue()).getKey());
    }
  }

  private void charge(ServiceKey service, long bytes) {
    bytesByNamespace.merge(service.namespace(), bytes, Long::sum);
    totalBytes += bytes;
  }

  private void leaveOut(String namespace) {
    log.atWarn()
        .addKeyValue("namespace", namespace)
        .addKeyValue("node", node)
        .log("a namespace has too many endpoints, so its pods on this node are not marked");
    leftOut.add(namespace);
    totalBytes -= bytesByNamespace.getOrDefault(namespace, 0L);
    bytesByNamespace.remove(namespace);
    Predicate<ServiceKey> isLeftOut = service -> service.namespace().equals(namespace);
    elsewhere.keySet().removeIf(group -> isLeftOut.test(group.service()));
    dns.removeIf(isLeftOut);
    headless.removeIf(isLeftOut);
    pods.values().forEach(groups -> groups.removeIf(group -> isLeftOut.test(group.service())));
    pods.values().removeIf(Set::isEmpty);
    podsWithDnsName.retainAll(pods.keySet());
    unready.values().removeIf(isLeftOut);
  }

  private void add(PodGroup group, JsonObject endpoint) {
    boolean isServing = isServing(Json.child(endpoint, "conditions"));
    String where = Json.text(endpoint, "nodeName");
    JsonObject target = Json.child(endpoint, "targetRef");
    if (!where.equals(node)) {
      if (isServing) {
        Set<Long> nodes = elsewhere.computeIfAbsent(group, key -> new HashSet<>(4));
        if (nodes.size() < MAX_NODES_PER_SERVICE && nodes.add(Hashes.name(where))) {
          charge(group.service(), BYTES_PER_ENTRY / 2);
        }
      }
    } else if (Json.text(target, "kind").equals("Pod")) {
      add(group, pod(target), isServing, !Json.text(endpoint, "hostname").isEmpty());
    }
  }

  private void add(PodGroup group, ObjectRef pod, boolean isServing, boolean hasHostname) {
    ServiceKey service = group.service();
    if (!(isServing ? pods : unready).containsKey(pod)) {
      charge(service, BYTES_PER_POD + 2L * (pod.namespace() + pod.name() + pod.uid()).length());
    }
    if (!isServing) {
      unready.putIfAbsent(pod, service);
      return;
    }
    if (pods.computeIfAbsent(pod, key -> new HashSet<>(4)).add(group)) {
      charge(service, BYTES_PER_ENTRY / 2);
    }
    if (hasHostname && headless.contains(service)) {
      podsWithDnsName.add(pod);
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
  public int size() {
    return (int) proxied().count();
  }

  /**
   * Returns the node's serving pods to which kube-proxy sends connections. Pods that are only in
   * headless Services are skipped, because their clients choose a pod themselves.
   */
  private Stream<ObjectRef> proxied() {
    return pods.keySet().stream().filter(pod -> !headless.containsAll(services(pod)));
  }

  private List<ServiceKey> services(ObjectRef pod) {
    return pods.get(pod).stream().map(PodGroup::service).toList();
  }

  /** Returns the node's pods that are not serving. */
  public Set<ObjectRef> unready() {
    return unready.keySet();
  }

  /**
   * Returns the node's pods that can be marked as not ready, because each of their Services has a
   * serving endpoint with the same ports on a live node. The most urgent come first: those behind
   * addresses that Herald announces, and then DNS servers, which every client in the cluster uses.
   *
   * <p>A pod with its own DNS name in a headless Service is included only if it is behind an
   * announced address. If the node was declared dead by mistake, resolvers would cache the missing
   * name for longer than it takes to correct the mistake.
   *
   * @param silent the unreachable nodes, whose pods do not count as serving
   * @param announced the Services whose addresses Herald announces
   */
  public List<ObjectRef> expendable(Set<String> silent, Set<ServiceKey> announced) {
    Set<Long> silentNodes = silent.stream().map(Hashes::name).collect(Collectors.toSet());
    return proxied()
        .filter(pod -> !leftOut.contains(pod.namespace()))
        .filter(
            pod ->
                !podsWithDnsName.contains(pod) || !Collections.disjoint(services(pod), announced))
        .filter(pod -> pods.get(pod).stream().allMatch(group -> isServed(group, silentNodes)))
        .sorted(
            Comparator.<ObjectRef>comparingInt(pod -> rank(services(pod), announced))
                .thenComparing(ObjectRef::namespace)
                .thenComparing(ObjectRef::name))
        .toList();
  }

  private boolean isServed(PodGroup group, Set<Long> silent) {
    return elsewhere.getOrDefault(group, Set.of()).stream()
        .anyMatch(other -> !silent.contains(other));
  }

  private int rank(List<ServiceKey> services, Set<ServiceKey> announced) {
    if (services.stream().anyMatch(announced::contains)) {
      return 0;
    }
    return services.stream().anyMatch(dns::contains) ? 1 : 2;
  }
}
