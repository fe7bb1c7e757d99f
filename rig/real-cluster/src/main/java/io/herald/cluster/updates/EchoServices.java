package io.herald.cluster.updates;

import io.herald.cluster.RealCluster;
import io.herald.lab.Lab;
import io.herald.lab.network.Addresses;
import io.herald.lab.network.Pages;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Two Services with an address of each family: one with pods everywhere, and one with policy Local
 * and a single pod. Each pod has an echo server and a web server.
 */
final class EchoServices {
  static final int WEB_PORT = 80;
  static final List<String> ADDRESSES =
      List.of("192.168.1.200", "fd00:192:168:1::200", "192.168.1.201", "fd00:192:168:1::201");

  private static final int ECHO_PORT = 7;
  private static final int NODE_PORT = 30007;
  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(4);
  private static final Duration PAGE_LIMIT = Duration.ofSeconds(1);

  private static final String POOL =
      """
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: {name: lan, namespace: herald-system}
      spec: {addresses: [192.168.1.200/31, "fd00:192:168:1::200/127"]}
      ---
      apiVersion: metallb.io/v1beta1
      kind: L2Advertisement
      metadata: {name: lan, namespace: herald-system}
      """;

  private static final String SERVICE =
      """
      apiVersion: apps/v1
      kind: %2$s
      metadata: {name: %1$s}
      spec:
        selector: {matchLabels: {app: %1$s}}
        template:
          metadata: {labels: {app: %1$s}}
          spec:
            containers:
            - name: echo
              image: localhost/box:1
              args: [-c, "nc -ll -p 7 -e cat & hostname >/www/index.html; exec httpd -f -h /www"]
              # Without a share it starves beside a speaker that starts.
              resources: {requests: {cpu: 300m}}
      ---
      apiVersion: v1
      kind: Service
      metadata: {name: %1$s, annotations: {metallb.io/loadBalancerIPs: "%4$s"}}
      spec:
        type: LoadBalancer
        externalTrafficPolicy: %3$s
        ipFamilyPolicy: RequireDualStack
        selector: {app: %1$s}
        ports: [{name: echo, port: 7, nodePort: %5$d}, {name: web, port: 80}]
      """;

  private EchoServices() {}

  /** Creates the Services. */
  static void start(RealCluster cluster) {
    cluster.kubectl("wait", "--for=condition=Established", "crd", "--all").orThrow("kubectl wait");
    apply(cluster, POOL);
    // This Service has only one possible node, so it is created first. The other is then announced
    // from a different node.
    var single = String.join(",", ADDRESSES.subList(2, 4));
    apply(cluster, SERVICE.formatted("single", "Deployment", "Local", single, NODE_PORT + 1));
    awaitPage(cluster, ADDRESSES.get(2));
    var everywhere = String.join(",", ADDRESSES.subList(0, 2));
    apply(cluster, SERVICE.formatted("everywhere", "DaemonSet", "Cluster", everywhere, NODE_PORT));
  }

  private static void apply(RealCluster cluster, String yaml) {
    cluster.kubectlWithInput(yaml, "apply", "-f", "-").orThrow("kubectl apply");
  }

  /** Waits until all pods run, and every address serves its page. */
  static void await(RealCluster cluster) {
    cluster
        .kubectl("rollout", "status", "daemonset/everywhere", "--timeout=240s")
        .orThrow("starting the servers");
    ADDRESSES.forEach(address -> awaitPage(cluster, address));
  }

  private static void awaitPage(RealCluster cluster, String address) {
    var url = "http://" + Addresses.inUrl(address);
    Lab.poll(
        "a page from " + address,
        WAIT_TIMEOUT,
        () ->
            Optional.of(Pages.get(cluster.clientHost().namespace(), url, PAGE_LIMIT))
                .filter(page -> !page.isBlank()));
  }

  /** The echo servers behind the load balancer. */
  static List<InetSocketAddress> balanced() {
    return ADDRESSES.stream().map(address -> new InetSocketAddress(address, ECHO_PORT)).toList();
  }

  /** Returns the same servers at a node's own address, where Herald is not involved. */
  static InetSocketAddress direct(RealCluster cluster) {
    return new InetSocketAddress(cluster.nodes().get(0).host().addresses().ipv4(), NODE_PORT);
  }
}
