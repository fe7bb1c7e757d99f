package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.cluster.spread.OpenConnections;
import io.herald.cluster.spread.Target;
import io.herald.cluster.spread.Workload;
import io.herald.lab.router.BgpRouter;
import io.herald.model.testing.Prerequisites;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what a router and its clients notice when the speakers or FRR's pods are replaced. */
@OnCluster(installed = false, nodes = 2)
class FrrPodsIT {
  private static final String OWN = "-n herald-system ";
  private static final String FRR_PODS = " pods -l app.kubernetes.io/name=herald-frr";
  private static final String AWAIT_FRR = OWN + "rollout status daemonset/herald-frr --timeout=3m";

  private static final List<Target> TARGETS =
      List.of(
          new Target(Target.Policy.Local, false, true, false),
          new Target(Target.Policy.Cluster, false, true, false));
  private static final String ROUTE = TARGETS.get(0).address() + "/32";

  private static final String BGP =
      """
      {apiVersion: metallb.io/v1beta1, kind: IPAddressPool, metadata: {name: routed, namespace: herald-system},
       spec: {addresses: [10.99.0.0/24, "fd00:99::/112"]}}
      ---
      {apiVersion: metallb.io/v1beta1, kind: BGPAdvertisement, metadata: {name: routed, namespace: herald-system},
       spec: {ipAddressPools: [routed]}}
      ---
      {apiVersion: metallb.io/v1beta1, kind: BFDProfile, metadata: {name: patient, namespace: herald-system},
       spec: {detectMultiplier: 30}}
      ---
      {apiVersion: metallb.io/v1beta2, kind: BGPPeer, metadata: {name: router, namespace: herald-system},
       spec: {myASN: %d, peerASN: %d, peerAddress: %s, %s}}
      """;

  private final TestCluster herald;
  private final RealCluster cluster;
  private final Workload workload;
  private final BgpRouter router;

  FrrPodsIT(TestCluster herald) {
    this.herald = herald;
    cluster = herald.cluster();
    workload = new Workload(cluster, herald.api());
    router = herald.router(1);
  }

  @BeforeEach
  void install() {
    Prerequisites.require(Files.exists(TestCluster.FRR_IMAGE), "run bin/image frr first");
    cluster.load(TestCluster.FRR_IMAGE);
    herald.uninstall();
    herald.applyManifests("target/manifests/overlays/bgp-node-rules");
    herald.kubectl(AWAIT_FRR);
    workload.create(TARGETS);
    workload.awaitPods();
    router.leads(cluster.clientHost(), "10.99.0.0/24");
  }

  @AfterEach
  void remove() {
    router.host().namespace().run("nft", "delete table inet test");
    herald.kubectl(OWN + "delete bgppeers,bgpadvertisements,bfdprofiles --all");
    herald.kubectl(OWN + "delete configmap herald-settings --ignore-not-found");
    herald.kubectl("uncordon " + String.join(" ", workload.nodeNames()));
    herald.uninstall();
  }

  private void peer(String options) {
    herald.apply(
        BGP.formatted(
            BgpRouter.NODES_ASN, BgpRouter.ASN, router.host().addresses().ipv4(), options));
    TARGETS.forEach(target -> herald.awaitRoutes(router, target.address() + "/32"));
    workload.awaitHealthy(TARGETS);
  }

  @Test
  void speakersAreRestartedUpdatedAndKilled_noSessionDrops_andNoConnectionBreaks() {
    peer("holdTime: 90s");
    var sessions = sessions();
    long changes = router.routeChanges();

    try (var connections = OpenConnections.open(cluster.clientHost(), TARGETS, 20)) {
      cluster.skipUpdateTrials();
      herald.kubectl(OWN + "rollout restart daemonset/speaker");
      herald.awaitSpeakers();
      herald.kubectl(OWN + "set image daemonset/speaker speaker=herald:0.9.0");
      herald.awaitSpeakers();
      cluster.machine(cluster.nodes().get(0)).killSpeaker();
      workload.awaitSpeakers();

      assertThat(connections.end()).hasSize(40).noneMatch(OpenConnections.Outcome::broken);
    }
    assertThat(sessions()).hasSize(2).isEqualTo(sessions);
    assertThat(router.routeChanges()).isEqualTo(changes);

    // FRR outlives this change too, so the stopping speakers have to withdraw their routes.
    herald.applyManifests("target/manifests/overlays/node-rules");
    awaitNextHops(Set.of());
  }

  @Test
  void frrIsReplaced_itsRoutesReturn_andABadUpdateStopsAtTheFirstNode() {
    peer("bfdProfile: patient");
    var sessions = sessions();
    herald.kubectl(OWN + "delete" + FRR_PODS + " --field-selector=spec.nodeName=" + firstNode());
    herald.kubectl(AWAIT_FRR);
    herald.awaitRoutes(router, ROUTE);
    assertThat(sessions()).filteredOn(sessions::contains).hasSize(1);

    sessions = sessions();
    router
        .host()
        .namespace()
        .run(
            "nft",
            "add table inet test; add chain inet test in { type filter hook input priority 0; };"
                + " add rule inet test in tcp dport 179 tcp flags syn drop")
        .orThrow("nft");
    herald.kubectl(OWN + "rollout restart daemonset/herald-frr");
    await()
        .atMost(TestCluster.WAIT_TIMEOUT)
        .during(Duration.ofSeconds(40))
        .until(() -> router.nextHops(ROUTE).size() == 1);

    router.host().namespace().run("nft", "delete table inet test").orThrow("nft");
    var before = sessions;
    await()
        .atMost(Duration.ofMinutes(3))
        .failFast("every route is gone", () -> router.nextHops(ROUTE).isEmpty())
        .until(() -> sessions().stream().filter(session -> !before.contains(session)).count() == 2);
    herald.kubectl(AWAIT_FRR);
  }

  /** With graceful restart, the router keeps the routes of an FRR that merely stops. */
  @Test
  void nodeShutsDown_orHeraldIsRemoved_theRoutesAreWithdrawnBeforeFrrStops() {
    peer("enableGracefulRestart: true");
    var before = sessions();

    // These nodes have no systemd. A kubelet that shuts down stops both pods at once too.
    herald.kubectl("cordon " + firstNode());
    herald.kubectl(OWN + "delete pods --wait=false --field-selector=spec.nodeName=" + firstNode());
    awaitNextHops(Set.of(cluster.nodes().get(1).host().addresses().ipv4()));
    herald.kubectl("uncordon " + firstNode());
    // Only a new session shows that the new FRR runs. The next speaker can advertise through the
    // old one until that stops.
    await()
        .atMost(TestCluster.WAIT_TIMEOUT)
        .until(this::sessions, now -> now.size() == 2 && !now.equals(before));
    herald.awaitRoutes(router, ROUTE);
    herald.awaitSpeakers();
    herald.kubectl(AWAIT_FRR);

    herald.uninstall();
    assertThat(router.nextHops(ROUTE)).isEmpty();
  }

  private String firstNode() {
    return cluster.nodes().get(0).name();
  }

  private void awaitNextHops(Set<String> expected) {
    router.awaitNextHops(
        "the next hops " + expected, ROUTE, expected::equals, Duration.ofMinutes(1));
  }

  /** Returns the nodes' ends of the router's TCP connections. A new session has a new port. */
  private List<String> sessions() {
    return router
        .host()
        .namespace()
        .run("ss", "-Htn", "state", "established", "sport = :179")
        .orThrow("ss")
        .lines()
        .map(line -> line.strip().replaceFirst(".* ", ""))
        .sorted()
        .toList();
  }
}
