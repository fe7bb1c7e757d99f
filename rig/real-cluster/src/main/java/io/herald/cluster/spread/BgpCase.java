package io.herald.cluster.spread;

import io.herald.lab.Checkout;
import io.herald.lab.node.Node;
import io.herald.lab.router.BgpRouter;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** The addresses of {@link Target#ROUTED} lose a node with pods, and then get a third next hop. */
record BgpCase(Workload workload, ChangeCases changes) {
  static final Path FRR_IMAGE = Checkout.file("image/target/herald-frr-image.tar");

  private static final String NETWORK4 = "10.99.0.0/24";
  private static final String NETWORK6 = "fd00:99::/112";

  private static final String POOL =
      """
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: {name: routed, namespace: herald-system}
      spec: {addresses: [%s, "%s"]}
      """;

  private static final String PEER =
      """
      apiVersion: metallb.io/v1beta2
      kind: BGPPeer
      metadata: {name: %s, namespace: herald-system}
      spec: {myASN: %d, peerASN: %d, peerAddress: "%s"}
      """;

  private static final String ADVERTISEMENT =
      """
      apiVersion: metallb.io/v1beta1
      kind: BGPAdvertisement
      metadata: {name: routed, namespace: herald-system}
      spec:
        ipAddressPools: [routed]
        nodeSelectors: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: %s}]}]
      """;

  void run() {
    var cluster = workload.cluster();
    var host = cluster.lan().plug("router-1", cluster.addresses().bgpRouter(1));
    var router = BgpRouter.frr(host, cluster.folder().resolve(host.name()));
    router.leads(cluster.clientHost(), NETWORK4, NETWORK6);
    workload.apply(
        String.join(
            "---\n",
            POOL.formatted(NETWORK4, NETWORK6),
            PEER.formatted("ipv4", BgpRouter.NODES_ASN, BgpRouter.ASN, host.addresses().ipv4()),
            PEER.formatted("ipv6", BgpRouter.NODES_ASN, BgpRouter.ASN, host.addresses().ipv6())));
    workload.createServices(Target.ROUTED);
    advertiseFrom(cluster.nodes().subList(0, 2), router);
    workload.awaitServing(
        Target.ROUTED,
        cluster.nodes().stream().limit(2).map(Node::name).collect(Collectors.toSet()));
    skipDeadPods(cluster.nodes().get(2));
    changes.countBroken(
        "a BGP next hop is added",
        Target.ROUTED,
        () -> {
          advertiseFrom(cluster.nodes(), router);
          workload.awaitServing(Target.ROUTED, workload.nodeNames());
        });
    Target.ROUTED.forEach(
        target -> workload.api().delete(Workload.SERVICES + "/" + target.service()));
    workload.kubectl("-n herald-system delete bgppeers,bgpadvertisements --all");
  }

  /**
   * The node is not a next hop, so only its pods matter. They cannot be withdrawn while the API
   * server is down.
   */
  private void skipDeadPods(Node node) {
    var cluster = workload.cluster();
    cluster.controlPlane().stop();
    try (var requests = new NewConnections(cluster, Target.ROUTED)) {
      long fault = System.nanoTime();
      node.host().isolate();
      Threads.sleep(ChangeCases.OUTAGE_WATCH);
      var seen = requests.stop();
      changes
          .results()
          .add(
              "over BGP, a node and the API server fail: new connections fail for, s",
              Target.Policy.Cluster,
              "at most 2",
              column ->
                  NewConnections.outage(
                      seen.get(new Target(column.policy(), column.spread(), true, column.ipv6())),
                      fault,
                      2));
    } finally {
      node.host().join();
      cluster.controlPlane().start();
    }
    workload.awaitHealthy(Target.ON_LAN);
  }

  private void advertiseFrom(List<Node> nodes, BgpRouter router) {
    workload.apply(ADVERTISEMENT.formatted(nodes));
    for (var target : Target.ROUTED) {
      var prefix = target.address() + (target.ipv6() ? "/128" : "/32");
      router.awaitNextHops(
          nodes.size() + " next hops for " + target,
          prefix,
          hops -> hops.size() == nodes.size(),
          Workload.TIMEOUT);
    }
  }
}
