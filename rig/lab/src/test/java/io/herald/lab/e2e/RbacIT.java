package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.lab.invariants.ExpectedFaults;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that the roles grant no more than Herald uses. {@link SharedLab} checks after every test
 * class that they grant enough.
 */
@InLab
@Tag("gate")
@ExpectedFaults(ExpectedFaults.INVALID_CONFIGURATION)
class RbacIT {
  /**
   * Permissions that are granted although no speaker in the lab uses them, each with the reason.
   */
  private static final Map<Grant, String> UNUSED_IN_THE_LAB =
      Map.ofEntries(
          Map.entry(
              new Grant("", "", "events", "list", ""),
              "MetalLB's last announcements: HelmMigrationIT"),
          Map.entry(
              new Grant(Cluster.HERALD, "", "pods", "list", ""),
              "Cluster Bootstrap finds the other speakers: RightsIT; here it has a plain list"),
          Map.entry(
              new Grant(Cluster.HERALD, "apps", "daemonsets", "list", ""),
              "whether another speaker follows where one ends: RoutedServicesIT"),
          Map.entry(
              new Grant(Cluster.HERALD, "", "secrets", "get", "herald-speakers"),
              "the speakers' key, on the real cluster; here it comes from a folder"),
          Map.entry(
              new Grant(Cluster.HERALD, "", "secrets", "update", "herald-speakers"),
              "the speakers' next key, after three months: SharedKeySecretTest"),
          Map.entry(
              new Grant(Cluster.HERALD, "", "secrets", "get", "herald-token"),
              "the read-only token, on the real cluster: OperatorIT"),
          Map.entry(
              new Grant(Cluster.HERALD, "", "secrets", "update", "herald-token"),
              "the token of the next key: SharedKeySecretTest"),
          Map.entry(
              new Grant("", "", "pods/status", "patch", ""),
              "that the pods of a dead node are not ready: TwoNodesIT; here every node lives"),
          Map.entry(
              new Grant(
                  Cluster.HERALD, "coordination.k8s.io", "leases", "patch", "herald-dead-nodes"),
              "the verdict that comes before it: TwoNodesIT"),
          Map.entry(
              new Grant(Cluster.HERALD, "metallb.io", "configurationstates", "delete", ""),
              "the state of a speaker whose Node was removed; no Node of the lab ever is"),
          Map.entry(
              new Grant(Cluster.HERALD, "metallb.io", "bfdprofiles/status", "patch", ""),
              "that a profile is wrong; Herald's definitions accept no such profile, MetalLB's may"));

  /** One object of each kind, invalid in a way that its CRD cannot detect. */
  private static final String WRONG =
      """
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: {name: overlaps, namespace: herald-system}
      spec: {addresses: [192.168.1.215/32]}
      ---
      apiVersion: metallb.io/v1beta1
      kind: L2Advertisement
      metadata: {name: selects-by-no-label, namespace: herald-system}
      spec: {nodeSelectors: [{matchLabels: {-a: b}}]}
      ---
      apiVersion: metallb.io/v1beta2
      kind: BGPPeer
      metadata: {name: without-profile, namespace: herald-system}
      spec: {myASN: 1, peerASN: 2, peerAddress: 192.168.1.1, bfdProfile: gone}
      ---
      apiVersion: metallb.io/v1beta1
      kind: BGPAdvertisement
      metadata: {name: without-alias, namespace: herald-system}
      spec: {communities: [gone]}
      ---
      apiVersion: metallb.io/v1beta1
      kind: Community
      metadata: {name: first, namespace: herald-system}
      spec: {communities: [{name: twice, value: "1:1"}]}
      ---
      apiVersion: metallb.io/v1beta1
      kind: Community
      metadata: {name: second, namespace: herald-system}
      spec: {communities: [{name: twice, value: "1:2"}]}
      """;

  /** Status left behind by a program that announced over BGP. */
  private static final String STALE =
      """
      apiVersion: metallb.io/v1beta1
      kind: ServiceBGPStatus
      metadata: {name: bgp-stale, namespace: herald-system}
      status: {node: k8s-node, serviceName: gone, serviceNamespace: default, peers: [router]}
      """;

  private final Cluster cluster;

  RbacIT(Cluster cluster) {
    this.cluster = cluster;
  }

  @Test
  void grants_exceptDocumentedOnes_areAllUsed() {
    var grants = Grant.ofManifests();
    // A repeated event increments the count of the first one, which is a different API call.
    for (int i = 0; i < 2; i++) {
      cluster.configure(Cluster.annotated("refused", "metallb.io/address-pool: nowhere"));
      cluster.eventMessage("refused", "AllocationFailed");
      await().atMost(Cluster.WAIT_TIMEOUT).until(() -> cluster.ingress("refused").isEmpty());
      cluster.configure(Cluster.service("refused"));
      cluster.serve("refused");
    }
    // The Service's ServiceL2Status is deleted with it, so it has to exist first.
    await()
        .atMost(Cluster.WAIT_TIMEOUT)
        .until(
            () ->
                !cluster
                    .lab()
                    .kubectl("get", "-A", "servicel2statuses", "-o", "name")
                    .output()
                    .isBlank());
    cluster.lab().kubectl("delete", "service", "refused").orThrow("kubectl delete");

    // Pool usage can be written only if the pool is a custom resource.
    cluster
        .lab()
        .kubectl("apply", "-f", "manifests/samples/article/custom-resources")
        .orThrow("kubectl apply");
    cluster.configure(WRONG);
    cluster.configure(STALE);

    await()
        .atMost(Cluster.WAIT_TIMEOUT)
        .untilAsserted(() -> assertThat(unused(grants)).as("granted, never called").isEmpty());
  }

  private Set<Grant> unused(Set<Grant> grants) {
    var calls = Grant.calls(cluster.lab());
    return grants.stream()
        .filter(grant -> !UNUSED_IN_THE_LAB.containsKey(grant))
        .filter(grant -> calls.stream().noneMatch(grant::allows))
        .collect(Collectors.toSet());
  }
}
