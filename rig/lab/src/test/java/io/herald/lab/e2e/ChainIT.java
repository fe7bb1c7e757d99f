package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.lab.apiserver.json.Json;
import io.herald.lab.node.Node;
import io.herald.lab.probe.ProbeSpec;
import io.herald.model.testing.TimeBounds;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the whole path from kubectl to the served page, as Services are created, changed and
 * deleted.
 */
@InLab
class ChainIT {
  private static final String SAMPLES = "manifests/samples/article/";

  /** Longer than the allocator holds the Lease without a renewal. */
  private static final Duration API_OUTAGE = Duration.ofSeconds(12);

  /**
   * The longest time without an answer on a healthy network. It is far above a scheduling delay on
   * a loaded machine, and far below the duration of an unwanted takeover.
   */
  private static final double QUIET_GAP_MILLIS = 1000;

  private final Cluster cluster;

  ChainIT(Cluster cluster) {
    this.cluster = cluster;
  }

  @Test
  @Tag("gate")
  void introductorySample_applied_addressIsAnsweredAndThePageIsServed() {
    kubectl("apply", "-f", SAMPLES + "config.yaml");
    kubectl("apply", "-f", SAMPLES + "nginx-service.yaml");

    // The pool's first addresses may be remembered for the Services of earlier tests.
    var address = cluster.serve("nginx");
    assertThat(address).isBetween("192.168.1.210", "192.168.1.220");
    assertThat(cluster.expect().awaitPage(address, Cluster.PORT)).contains("nginx");
    assertThat(cluster.eventMessage("nginx", "IPAllocated")).contains(address);
    var announcer = cluster.assertOneAnswerer(address);
    assertThat(cluster.eventMessage("nginx", "nodeAssigned")).contains(announcer.name());
    assertThat(kubectl("describe", "svc", "nginx"))
        .containsPattern("LoadBalancer Ingress: +" + address)
        .contains("IPAllocated", "nodeAssigned");
  }

  @Test
  void ipv6Service_applied_isAnsweredByNeighborDiscovery() {
    cluster.configure(Cluster.service("six", "ipFamilyPolicy: SingleStack", "ipFamilies: [IPv6]"));

    var address = cluster.serve("six");
    assertThat(address).startsWith("fd00:192:168:1::2");
    assertThat(cluster.expect().awaitPage(address, Cluster.PORT)).contains("nginx");
    cluster.assertOneAnswerer(address);
  }

  @Test
  @Tag("gate")
  void dualStackService_bothAddressesAreServed_andAreReleasedWhenThePoolIsDeleted() {
    kubectl("apply", "-f", SAMPLES + "dual-stack/");

    var addresses = cluster.lab().awaitAddresses("default", "nginx-dual", 2, Cluster.WAIT_TIMEOUT);
    assertThat(addresses).hasSize(2).anyMatch(a -> a.contains(":")).anyMatch(a -> a.contains("."));
    for (var address : addresses) {
      cluster.assertOneAnswerer(address);
      assertThat(cluster.expect().awaitPage(address, Cluster.PORT)).contains("nginx");
    }

    // Herald falls back to the ConfigMap, which has no pool with both families.
    kubectl("-n", Cluster.HERALD, "delete", "ipaddresspool,l2advertisement", "--all");
    assertThat(cluster.eventMessage("nginx-dual", "ClearAssignment"))
        .contains("not allowed by config");
    addresses.forEach(cluster::awaitSilence);
    await().untilAsserted(() -> assertThat(cluster.ingress("nginx-dual")).isEmpty());
  }

  @Test
  void withoutNodePorts_theAddressStillReachesThePods() {
    cluster.configure(Cluster.service("portless", "allocateLoadBalancerNodePorts: false"));

    var address = cluster.serve("portless");
    assertThat(cluster.expect().awaitPage(address, Cluster.PORT)).contains("nginx");
    var service = cluster.lab().api().get("v1", "Service", "default", "portless").orElseThrow();
    assertThat(Json.at(service, "spec", "ports").path(0).has("nodePort")).isFalse();
  }

  @Test
  void service_deleted_addressIsNoLongerAnswered() {
    var address = cluster.serveNew("deleted");
    kubectl("delete", "svc", "deleted");
    cluster.awaitSilence(address);
  }

  @Test
  void typeChanged_addressIsReleasedAndAssignedAgain() {
    var address = cluster.serveNew("changed");
    type("changed", "ClusterIP");
    cluster.awaitSilence(address);
    await().untilAsserted(() -> assertThat(cluster.ingress("changed")).isEmpty());

    type("changed", "LoadBalancer");
    assertThat(cluster.serve("changed")).isEqualTo(address);
    assertThat(cluster.expect().awaitPage(address, Cluster.PORT)).contains("nginx");
  }

  @Test
  @Tag("gate")
  void addressFreed_isAssignedToThePendingService() {
    var pool = "metallb.io/address-pool: single";
    cluster.configure(Cluster.annotated("holder", pool));
    var address = cluster.serve("holder");
    cluster.configure(Cluster.annotated("waiter", pool));
    assertThat(cluster.eventMessage("waiter", "AllocationFailed"))
        .contains("no available IPs in pool \"single\"");

    kubectl("delete", "svc", "holder");
    assertThat(cluster.serve("waiter")).isEqualTo(address);
  }

  @Test
  @Tag("gate")
  @Tag("timed")
  void apiServerDown_addressesAreStillAnswered_andNothingMovesWhenItReturns() {
    var address = cluster.serveNew("steady");
    var announcer = cluster.assertOneAnswerer(address);
    var pids = cluster.pids();
    long since = System.nanoTime();
    try (var questions = cluster.client().start(ProbeSpec.neighbor(address))) {
      cluster.lab().controlPlane().stop();
      try {
        assertThat(cluster.client().whoHas(address, API_OUTAGE).answerers()).isEqualTo(1);
        assertThat(cluster.lab().nodes())
            .as("one speaker says so, with the server's address")
            .anyMatch(
                node ->
                    cluster
                        .log(node)
                        .lines()
                        .filter(line -> line.contains("the Kubernetes API does not answer"))
                        .anyMatch(line -> line.contains("https://192.168.1.2:6443")));
        cluster.configure(Cluster.service("meanwhile"));
      } finally {
        cluster.lab().controlPlane().start();
      }
      cluster.serve("meanwhile");
      TimeBounds.assertOutageBelow(
          questions.stop().longestGapMillis(), QUIET_GAP_MILLIS, questions.stop());
    }
    var answers = cluster.client().answers(address, since);
    assertThat(answers.moves()).as("%s", answers).isZero();
    assertThat(answers.answerer()).isEqualTo(announcer.host().addresses().mac());
    assertThat(cluster.ingress("steady")).containsExactly(address);
    assertThat(cluster.pids()).as("no speaker was restarted").isEqualTo(pids);
  }

  @Test
  void poolWithProtocolBgp_assignsAnAddressThatIsNotAnnounced() {
    cluster.configure(
        """
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: config, namespace: herald-system}
        data:
          config: |
            peers: [{peer-address: 192.168.1.1, peer-asn: 64501, my-asn: 64500}]
            address-pools:
            - {name: routed, protocol: bgp, addresses: [192.168.1.250/32]}
        """);
    cluster.expect().awaitPools(Set.of("routed"));
    cluster.configure(Cluster.service("routed"));

    assertThat(cluster.lab().awaitAddress("default", "routed", Cluster.WAIT_TIMEOUT))
        .isEqualTo("192.168.1.250");
    assertThat(cluster.client().whoHas("192.168.1.250", Duration.ofSeconds(2)).answerers())
        .isZero();
  }

  /** Such a pool is not an error in itself, because its other addresses may be free. */
  @Test
  void nodesOwnAddressInAPool_poolIsValid_andOnlyThatNodeEverAnswersForIt() {
    var nodes = cluster.lab().nodes().stream().map(node -> node.host().addresses()).toList();
    cluster.configure(
        """
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: config, namespace: herald-system}
        data:
          config: |
            address-pools:
            - {name: nodes, protocol: layer2, addresses: %s}
        """
            .formatted(nodes.stream().map(node -> node.ipv4() + "/32").toList()));
    cluster.expect().awaitPools(Set.of("nodes"));
    cluster.configure(Cluster.service("greedy"));
    assertThat(cluster.eventMessage("greedy", "AllocationFailed")).contains("is in use by node");
    var answers =
        cluster
            .client()
            .whoHas(nodes.stream().map(node -> node.ipv4()).toList(), Duration.ofSeconds(2));
    for (var node : nodes) {
      assertThat(answers.get(node.ipv4()).stretches())
          .extracting(stretch -> stretch.mac())
          .containsOnly(node.mac());
    }
  }

  /**
   * keepalived and similar programs do this, even with an address that they find in a Service's
   * status.
   */
  @Test
  void address_thatAProgramPutsOnANode_staysWithItsService_andAnEventNamesTheNode() {
    var address = cluster.serveNew("borrowed");
    var announcer = cluster.lab().awaitAnnouncer(address, Cluster.WAIT_TIMEOUT);
    var other =
        cluster.lab().nodes().stream()
            .filter(node -> !node.name().equals(announcer.name()))
            .findFirst()
            .orElseThrow();
    other.host().namespace().ip("addr add " + address + "/32 dev eth0");
    try {
      assertThat(cluster.eventMessage("borrowed", "AddressConflict"))
          .contains(address, other.name());
      assertThat(cluster.ingress("borrowed")).containsExactly(address);
    } finally {
      other.host().namespace().ip("addr del " + address + "/32 dev eth0");
    }
    cluster.awaitOneAnswerer(address);
    assertThat(cluster.ingress("borrowed")).containsExactly(address);
  }

  /** No other test uses these ranges, so Herald keeps none of their addresses for a former user. */
  @Test
  void rangeMovedAndServiceCreated_inOneApply_getsAndKeepsAnAddressInBothRanges() {
    var range =
        """
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: config, namespace: herald-system}
        data:
          config: |
            address-pools:
            - {name: default, protocol: layer2, addresses: [192.168.1.%d-192.168.1.%d]}
        ---
        """;
    cluster.configure(
        range.formatted(160, 170) + Cluster.service("earlier", "loadBalancerIP: 192.168.1.170"));
    cluster.serve("earlier");

    cluster.configure(range.formatted(165, 175) + Cluster.service("prompt"));
    assertThat(cluster.serve("prompt")).isEqualTo("192.168.1.165");

    // Only the new configuration contains this address.
    cluster.configure(Cluster.service("later", "loadBalancerIP: 192.168.1.175"));
    cluster.serve("later");
    assertThat(cluster.ingress("prompt")).containsExactly("192.168.1.165");
  }

  @Test
  void address_pinged_doesNotAnswer_thoughItsNodeDoes() {
    var address = cluster.serveNew("pinged");
    var node = cluster.lab().awaitAnnouncer(address, Cluster.WAIT_TIMEOUT);

    assertThat(answersPing(node.host().addresses().ipv4())).isTrue();
    assertThat(answersPing(address)).isFalse();
  }

  /** Uses an ICMP echo request, because the test runs as root. */
  private boolean answersPing(String address) {
    return cluster
        .lab()
        .clientHost()
        .namespace()
        .call(() -> InetAddress.getByName(address).isReachable(1500));
  }

  /** kube-proxy in IPVS mode gives every node every address of a Service. */
  @Test
  void everyNodeHasTheAddress_asWithIpvs_onlyOneAnswersWithStrictArp() {
    var address = "192.168.1.210";
    try {
      cluster.lab().nodes().forEach(node -> bind(node, "add", address, "1"));
      cluster.configure(Cluster.service("ipvs", "loadBalancerIP: " + address));

      assertThat(cluster.serve("ipvs")).isEqualTo(address);
      cluster.assertOneAnswerer(address);

      cluster.lab().nodes().forEach(node -> bind(node, "replace", address, "0"));
      assertThat(cluster.client().whoHas(address, Cluster.GLANCE).answerers())
          .as("without it the kernels answer as well")
          .isEqualTo(cluster.lab().nodes().size());
    } finally {
      cluster.lab().nodes().forEach(node -> bind(node, "del", address, "0"));
    }
  }

  private static void bind(Node node, String how, String address, String strictArp) {
    var namespace = node.host().namespace();
    namespace.sysctl("ipv4/conf/all/arp_ignore", strictArp);
    namespace.ip("address " + how + " " + address + "/32 dev lo");
  }

  private void type(String service, String type) {
    kubectl("patch", "svc", service, "-p", "{\"spec\":{\"type\":\"" + type + "\"}}");
  }

  private String kubectl(String... arguments) {
    return cluster.lab().kubectl(arguments).orThrow("kubectl " + String.join(" ", arguments));
  }
}
