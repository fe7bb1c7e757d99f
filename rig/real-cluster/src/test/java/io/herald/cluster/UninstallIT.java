package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Herald is removed, and installed again. */
@OnCluster(nodes = 2)
@TestMethodOrder(OrderAnnotation.class)
class UninstallIT {
  private final TestCluster herald;

  UninstallIT(TestCluster herald) {
    this.herald = herald;
  }

  /**
   * The next load balancer, whether Herald or another one, can see which Service had which address.
   * This test runs second, because it leaves Herald installed.
   */
  @Test
  @Order(2)
  void removed_servicesKeepTheirAddressesAndPoolsStay(@TempDir Path folder) throws IOException {
    herald.pool("192.168.1.210-192.168.1.219");
    // This keeps the tested Service from getting the pool's first address, which it would get again
    // in any case.
    herald.service("other", "none");
    herald.awaitAddress("other");
    herald.web("web", 2);
    var address = herald.awaitAddress("web");
    herald.awaitPage(address);
    herald.kubectl("delete service other");

    new Manual("docs/upgrade.md").kubectl("Remove with kubectl").forEach(herald::kubectl);

    TestCluster.poll(
        "nobody to answer",
        () -> Optional.of(0).filter(any -> herald.cluster().answerers().of(address).isEmpty()));
    assertThat(herald.addresses("web")).containsExactly(address);
    assertThat(herald.kubectl("get clusterroles,clusterrolebindings -o name"))
        .doesNotContain("herald");
    awaitNoPods();
    var left =
        herald.kubectl(
            "-n herald-system get all,roles,rolebindings,serviceaccounts,ipaddresspools -o name");
    assertThat(left).contains("ipaddresspool.metallb.io/lan").doesNotContain("speaker", "herald-");

    // The image that an earlier bin/load recorded is not on these nodes.
    Files.deleteIfExists(Checkout.file("target/manifests/loaded"));
    new Terminal(herald.cluster(), folder).run("bin/install").orThrow("bin/install");
    assertThat(herald.awaitPage(address)).startsWith("web-");
    assertThat(herald.addresses("web")).containsExactly(address);
  }

  /**
   * First deletes the applied manifests, as a user who knows no other way would, and then deletes
   * the rest deliberately.
   */
  @Test
  @Order(1)
  void appliedManifestsDeleted_poolsRemainUntilDeletedExplicitly() {
    herald.pool("192.168.1.210-192.168.1.219");

    // The API server enforces a new policy after about a second.
    TestCluster.poll(
        "the pools to be kept",
        () ->
            Optional.of(
                    herald
                        .cluster()
                        .kubectl("delete", "crd", "ipaddresspools.metallb.io", "--dry-run=server"))
                .filter(answer -> !answer.succeeded()));

    var said = herald.cluster().kubectl("delete", "-k", "manifests/base");

    assertThat(said.exit()).isEqualTo(1);
    assertThat(said.output())
        .contains("the pool lan and all other configuration would go with it")
        .contains("daemonset.apps \"speaker\" deleted");
    assertThat(herald.kubectl("-n herald-system get ipaddresspools,l2advertisements -o name"))
        .contains("ipaddresspool.metallb.io/lan", "l2advertisement.metallb.io/lan");

    // If a terminating namespace still has pods, Kubernetes checks it again only after half their
    // grace period.
    awaitNoPods();
    new Manual("docs/upgrade.md").kubectl("Deleting the pools too").forEach(herald::kubectl);

    assertThat(
            herald.kubectl(
                "get namespaces,customresourcedefinitions,clusterroles,clusterrolebindings,"
                    + "validatingadmissionpolicies,validatingadmissionpolicybindings -o name"))
        .doesNotContain("herald", "metallb");
  }

  private void awaitNoPods() {
    TestCluster.poll(
        "the speakers' pods to end",
        () ->
            Optional.of(herald.api().list("/api/v1/namespaces/herald-system/pods"))
                .filter(List::isEmpty));
  }
}
