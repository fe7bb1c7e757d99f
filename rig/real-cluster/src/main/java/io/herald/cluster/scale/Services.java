package io.herald.cluster.scale;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.ClusterApi;
import io.herald.lab.Lab;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.bench.cluster.Grants;
import io.herald.lab.bench.cluster.Grants.Grant;
import io.herald.lab.bench.cluster.LightServices;
import io.herald.lab.node.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The pool, a pod on each node, and {@link LightServices} that each lead to one of the pods. Not
 * thread-safe.
 */
final class Services {
  static final String NAMESPACE = "default";
  static final String POOL = "/apis/metallb.io/v1beta1/namespaces/herald-system/ipaddresspools/lan";
  static final List<String> RANGES =
      List.of("192.168.64.0/18", "fd00:192:168:1::1:0/112", "fd00:64::/64");

  private static final String SERVICES = LightServices.services(NAMESPACE);
  private static final String SLICES = LightServices.slices(NAMESPACE);
  private static final String PODS = "/api/v1/namespaces/" + NAMESPACE + "/pods";

  private static final String LAYER2 =
      """
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: {name: lan, namespace: herald-system}
      spec: {addresses: ["%s", "%s", "%s"], avoidBuggyIPs: true}
      ---
      apiVersion: metallb.io/v1beta1
      kind: L2Advertisement
      metadata: {name: lan, namespace: herald-system}
      spec: {ipAddressPools: [lan]}
      """;

  private static final String POD =
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: web-%1$s, namespace: default}
      spec:
        nodeName: %1$s
        enableServiceLinks: false
        containers: [{name: web, image: "nginx:1.28", ports: [{containerPort: 80}]}]
      """;

  private final ClusterApi api;
  private final Grants grants;
  private final boolean dualStack;
  private final List<ObjectNode> pods = new ArrayList<>();
  private int balancers;
  private int temporary;

  Services(Site site, ClusterApi api, Grants grants, boolean dualStack) {
    this.api = api;
    this.grants = grants;
    this.dualStack = dualStack;
    site.apply(LAYER2.formatted(RANGES.toArray()));
    site.rig().nodes().forEach(node -> site.apply(POD.formatted(node.name())));
    site.rig().nodes().forEach(node -> pods.add(awaitPod(node)));
  }

  private ObjectNode awaitPod(Node node) {
    return Lab.poll(
        "the pod on " + node,
        Speakers.TIMEOUT,
        () ->
            api.get(PODS + "/web-" + node.name())
                .filter(pod -> !Json.text(pod, "status", "podIP").isEmpty()));
  }

  /** The names of the lasting load balancers. */
  List<String> balancers() {
    return LightServices.names(balancers);
  }

  /** Returns names that no Service has had. */
  List<String> newNames(int number) {
    int first = temporary;
    temporary += number;
    return IntStream.range(first, temporary).mapToObj(i -> "new-" + i).toList();
  }

  /** Adds lasting load balancers until there are that many, and returns the new ones. */
  List<String> grow(int number) {
    var added = LightServices.names(number).subList(balancers, number);
    LightServices.forEach(added, this::create);
    balancers = number;
    return added;
  }

  /** Creates a Service of type ClusterIP. */
  void createOther(String name) {
    create(name, "ClusterIP");
  }

  /**
   * Creates a load balancer.
   *
   * @return when its request began, as {@link System#nanoTime()}
   */
  long create(String name) {
    return create(name, "LoadBalancer");
  }

  private long create(String name, String type) {
    for (var slice : slices(name, 0)) {
      api.create(SLICES, slice);
    }
    var service = LightServices.service(name);
    var spec = Json.child(service, "spec").put("type", type);
    spec.put("ipFamilyPolicy", dualStack ? "RequireDualStack" : "SingleStack");
    if (type.equals("ClusterIP")) {
      spec.remove("allocateLoadBalancerNodePorts");
    }
    long begun = System.nanoTime();
    api.create(SERVICES, service);
    return begun;
  }

  /** Sets the pods of a Service. Pod 0 is its first one, and the others are on the next nodes. */
  void lead(String name, int... podNumbers) {
    for (var slice : slices(name, podNumbers)) {
      api.patch(SLICES + "/" + Json.text(slice, "metadata", "name"), slice);
    }
  }

  void delete(List<String> names) {
    LightServices.forEach(
        names,
        name -> {
          api.delete(SERVICES + "/" + name);
          slices(name)
              .forEach(slice -> api.delete(SLICES + "/" + Json.text(slice, "metadata", "name")));
        });
  }

  private List<ObjectNode> slices(String name, int... podNumbers) {
    var slices = new ArrayList<ObjectNode>();
    for (int family = 0; family < (dualStack ? 2 : 1); family++) {
      var slice = LightServices.slice(name, List.of());
      if (family == 1) {
        Json.child(slice.put("addressType", "IPv6"), "metadata").put("name", name + "-ipv6");
      }
      for (int number : podNumbers) {
        var pod = pods.get(Math.floorMod(name.hashCode() + number, pods.size()));
        var endpoint = slice.withArray("endpoints").addObject();
        endpoint.put("nodeName", Json.text(pod, "spec", "nodeName"));
        endpoint.putArray("addresses").add(pod.at("/status/podIPs/" + family + "/ip"));
        endpoint.putObject("conditions").put("ready", true).put("serving", true);
      }
      slices.add(slice);
    }
    return slices;
  }

  /** Waits until these Services have addresses, and returns the first of each. */
  Map<String, Grant> await(List<String> names) {
    return grants.await(names, Speakers.TIMEOUT);
  }

  List<String> addresses(List<String> names) {
    return await(names).values().stream().map(Grant::address).toList();
  }
}
