package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Lab;
import io.herald.lab.node.Node;
import io.herald.lab.probe.HeldConnections;
import io.herald.model.testing.TimeBounds;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An operator moves an address between running nodes while a client uses it. The new owner answers
 * before the old one stops. {@code FailoverIT} covers restarts and drains.
 */
@InLab
@Tag("timed")
class PlannedMoveIT {
  /** No failure has to be detected, but a busy build machine can cause delays. */
  private static final Duration BOUND = Duration.ofSeconds(1);

  /**
   * The tolerance for refused or reset requests beyond those that a move is known to have cut. It
   * is needed because the captured frames show only roughly which connections were open in a move.
   */
  private static final int MAX_ERRORS = 5;

  private static final String PREFERRED = "example.com/edge";
  private static final String RETIRING = "herald.io/retiring";
  private static final String EXCLUDED = "node.kubernetes.io/exclude-from-external-load-balancers";

  private final Cluster cluster;
  private final Lab lab;

  PlannedMoveIT(Cluster cluster) {
    this.cluster = cluster;
    this.lab = cluster.lab();
  }

  @BeforeEach
  void preferNodesByLabel() {
    cluster.configure(
        """
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: moving, namespace: herald-system}
        spec: {addresses: [192.168.1.210-192.168.1.220]}
        ---
        apiVersion: metallb.io/v1beta1
        kind: L2Advertisement
        metadata: {name: moving, namespace: herald-system}
        spec:
          preferredNodeSelectors:
          - {weight: 10, preference: {matchLabels: {%s: "yes"}}}
        """
            .formatted(PREFERRED));
    cluster.expect().awaitPools(Set.of("moving"));
  }

  @AfterEach
  void removeLabels() {
    lab.nodes().forEach(node -> label(node, PREFERRED + "-", EXCLUDED + "-", RETIRING + "-"));
  }

  @Test
  void anotherNodeIsPreferred_thenExcluded_addressMovesThereAndBackWithoutLoss() {
    var move = begin("preferred", "externalTrafficPolicy: Cluster");
    var other = lab.nodes().stream().filter(node -> node != move.owner()).findFirst().orElseThrow();

    label(other, PREFERRED + "=yes");
    awaitOwner(move, other);
    label(other, EXCLUDED + "=");
    var last = move.awaitNewOwner(other);

    assertNothingLost(move, 2);
    assertThat(last).isNotEqualTo(other);
  }

  /**
   * Only nodes with a pod may answer, and the target node's pod is serving before the address
   * moves.
   */
  @Test
  void policyLocal_movesBetweenNodesWithPodsOnly() {
    var move = begin("local", "externalTrafficPolicy: Local");
    var withPods = nodesWithPods();
    assertThat(withPods).contains(move.owner()).hasSize(2);
    var other = withPods.stream().filter(node -> node != move.owner()).findFirst().orElseThrow();
    lab.nodes().stream()
        .filter(node -> !withPods.contains(node))
        .forEach(node -> label(node, PREFERRED + "=yes"));

    label(other, PREFERRED + "=yes");
    awaitOwner(move, other);

    assertNothingLost(move, 1);
  }

  /** A node that has been silent is in this state until TCP retransmits. */
  @Test
  void akkaDoesNotReachTheNewOwner_theAddressStillMoves() {
    var move = begin("unreached", "externalTrafficPolicy: Cluster");
    var lease =
        lab.api().get("coordination.k8s.io/v1", "Lease", "herald-system", "herald-allocator");
    var allocator = lab.node(lease.orElseThrow().at("/spec/holderIdentity").asText());
    var other =
        lab.nodes().stream()
            .filter(node -> node != move.owner() && node != allocator)
            .findFirst()
            .orElseThrow();
    var rule = "type filter hook input priority 0; tcp dport 7946 drop;";
    other.namespace().run("nft", "table inet test { chain test { " + rule + " }; }").orThrow("nft");

    try {
      label(other, PREFERRED + "=yes");
      awaitOwner(move, other);
    } finally {
      other.namespace().run("nft", "delete table inet test").orThrow("nft");
    }

    assertNothingLost(move, 1);
  }

  /** Sets the same labels as {@code kubectl herald drain --wait}, one at a time. */
  @Test
  @Tag("gate")
  void nodeRetires_existingClientsStay_newClientsUseAnotherNode_untilItIsExcluded()
      throws IOException {
    var address = serve("retiring", "externalTrafficPolicy: Cluster");
    var owner = lab.awaitAnnouncer(address, Cluster.WAIT_TIMEOUT);
    Node next;
    try (var held = HeldConnections.open(lab.clientHost(), address, Cluster.PORT)) {
      label(owner, RETIRING + "=");
      next =
          Lab.poll(
              "another node for new clients",
              Cluster.WAIT_TIMEOUT,
              () -> lab.announcer(address).filter(node -> node != owner));

      // The client's kernel sends a unicast request to the owner to check that it is still
      // reachable.
      lab.clientHost().namespace().ip("neigh change " + address + " dev eth0 nud probe");
      awaitEntry(address, owner, "REACHABLE");
      assertThat(held.cut()).as("connections cut").isZero();
    }
    lab.clientHost().namespace().ip("neigh flush to " + address);
    try (var held = HeldConnections.open(lab.clientHost(), address, Cluster.PORT)) {
      awaitEntry(address, next, "");
      label(owner, EXCLUDED + "=", RETIRING + "-");
      assertThat(lab.awaitAnnouncer(address, Cluster.WAIT_TIMEOUT)).isEqualTo(next);
      assertThat(held.cut()).as("connections cut when the time is up").isZero();
    }
  }

  private void awaitEntry(String address, Node node, String state) {
    var mac = node.host().addresses().mac();
    Lab.poll(
        "the client to send to " + node,
        Cluster.WAIT_TIMEOUT,
        () ->
            Optional.of(lab.clientHost().namespace().run("ip", "neigh", "show", address).output())
                .filter(entry -> entry.contains(mac) && entry.contains(state)));
  }

  private Failover begin(String service, String policy) {
    return new Failover(cluster, serve(service, policy));
  }

  /**
   * An address can be announced before kube-proxy has its rules, so this waits for an HTTP
   * response.
   */
  private String serve(String service, String policy) {
    cluster.configure(Cluster.service(service, policy));
    var address = cluster.serve(service);
    cluster.expect().awaitPage(address, Cluster.PORT);
    return address;
  }

  private void awaitOwner(Failover move, Node node) {
    Lab.poll(
        node + " to answer for " + move.address(),
        Cluster.WAIT_TIMEOUT,
        () -> lab.announcer(move.address()).filter(node::equals));
  }

  private static void assertNothingLost(Failover move, int moves) {
    move.assertOutageBelow(BOUND);
    assertThat(move.answers().moves()).as("%s", move.answers()).isGreaterThanOrEqualTo(moves);
    // On a busy machine, requests time out, and the answers of both nodes alternate in a hand-over.
    var requests = move.requests();
    TimeBounds.assertBelow(
        "lost requests: " + requests, requests.lostForNoMove(), 1, requests.sent() / 2.0);
    assertThat(requests.failures().values().stream().mapToInt(Integer::intValue).sum())
        .as("requests that were refused or reset, which no delay explains: %s", requests)
        .isLessThan(requests.cut() + MAX_ERRORS);
    TimeBounds.check(
        () -> assertThat(move.answers().moves()).as("%s", move.answers()).isEqualTo(moves));
  }

  private Set<Node> nodesWithPods() {
    return lab.api().list("v1", "Pod", "default").stream()
        .map(pod -> pod.at("/spec/nodeName").asText())
        .flatMap(name -> lab.nodes().stream().filter(node -> node.name().equals(name)))
        .collect(Collectors.toSet());
  }

  private void label(Node node, String... labels) {
    for (var label : labels) {
      lab.kubectl("label", "--overwrite", "node", node.name(), label).orThrow("kubectl label");
    }
  }
}
