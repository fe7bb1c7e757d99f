package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Checkout;
import io.herald.lab.Lab;
import io.herald.lab.fault.Fault;
import io.herald.lab.router.BgpRouter;
import io.herald.model.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests Herald with FRR in both setups of docs/bgp.md, with routers next to the nodes. */
@OnCluster(installed = false, nodes = 2)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RoutedServicesIT {
  private static final Path EXAMPLE = Checkout.file("manifests/samples/bgp/configuration.yaml");

  private final TestCluster herald;

  /** Herald's BGP neighbor, through which the client's traffic is routed. */
  private BgpRouter router;

  RoutedServicesIT(TestCluster herald) {
    this.herald = herald;
  }

  @BeforeAll
  void plug() {
    router = herald.router(1);
    router.leads(herald.cluster().clientHost(), "10.99.0.0/24");
  }

  @AfterEach
  void withoutBgp() {
    unconfigure();
    herald.kubectl(
        "-n herald-system delete role,rolebinding herald-speaker-bgp --ignore-not-found");
    herald.kubectl(
        "-n herald-system delete daemonset herald-frr --ignore-not-found --cascade=foreground");
  }

  private void unconfigure() {
    herald.kubectl("-n herald-system delete bgppeers,bgpadvertisements --all --wait");
  }

  private void install(String manifests) {
    herald.kubectl("apply -k " + manifests);
    herald.replaceSpeakers();
  }

  @Test
  void example_isReachedThroughTheRouter_viaEveryNode() throws IOException {
    Prerequisites.require(Files.exists(TestCluster.FRR_IMAGE), "run bin/image frr first");
    herald.cluster().load(TestCluster.FRR_IMAGE);
    install("target/manifests/overlays/bgp");
    assertRouted();
    herald.awaitEvents("routed", "nodeAssigned");
    assertThat(vtysh("show bgp summary")).contains(router.host().addresses().ipv4());
    assertWithdrawnWithoutRules(herald.awaitAddress("routed") + "/32");
  }

  @Test
  @Tag("gate")
  void chart_withFrr_servesTheExample(@TempDir Path folder) throws IOException {
    Prerequisites.require(Files.exists(TestCluster.FRR_IMAGE), "run bin/image frr first");
    var terminal = Terminal.inCopy(herald.cluster(), folder).withHelm().onClient();
    herald.cluster().load(TestCluster.FRR_IMAGE);
    herald.uninstall();

    terminal.succeed(
        new Manual("docs/install.md").commands("With Helm").get(0).text()
            + " --set speaker.frr.enabled=true");
    try {
      herald.awaitSpeakers();
      assertRouted();
    } finally {
      terminal.succeed("helm uninstall herald -n herald-system --cascade foreground --wait");
    }
  }

  private void assertWithdrawnWithoutRules(String prefix) {
    var nodes = herald.cluster().nodes();
    var healthy = Set.of(nodes.get(1).host().addresses().ipv4());
    var undo = Fault.NO_RULES.inject(herald.cluster(), nodes.get(0));
    try {
      Lab.poll(
          "the route of the node without rules to be withdrawn",
          TestCluster.WAIT_TIMEOUT,
          () -> Optional.of(router.nextHops(prefix)).filter(healthy::equals));
    } finally {
      undo.run();
    }
    herald.awaitRoutes(router, prefix);
  }

  @Test
  void frrOfTheNodes_acceptsHeraldsConfiguration_andKeepsItsOwn() throws IOException {
    var theirs = herald.router(2);
    var own = new ArrayList<NodesFrr>();
    try {
      for (var node : herald.cluster().nodes()) {
        own.add(new NodesFrr(herald.cluster(), node, theirs.host().addresses().ipv4()));
      }
      herald.awaitRoutes(theirs, NodesFrr.PREFIX);
      var before = configurations(own);
      install("target/manifests/overlays/bgp-frr-on-node");
      assertRouted();
      assertThat(configurations(own))
          .allSatisfy((frr, now) -> assertThat(now).containsAll(before.get(frr)));
      herald.awaitRoutes(theirs, NodesFrr.PREFIX);
      new Manual("docs/upgrade.md").kubectl("Remove with kubectl").forEach(herald::kubectl);
      TestCluster.poll(
          "Herald's part to go, and nothing else",
          () -> Optional.of(configurations(own)).filter(before::equals));
    } finally {
      own.forEach(NodesFrr::close);
    }
  }

  /** Applies the manual's example and reaches its Service through every node. */
  private void assertRouted() throws IOException {
    herald.apply(
        Files.readString(EXAMPLE).replace("192.168.1.1", router.host().addresses().ipv4()));
    herald.web("routed", 2);
    var address = herald.awaitAddress("routed");
    assertThat(address).startsWith("10.99.0.");
    herald.awaitRoutes(router, address + "/32");
    assertThat(herald.awaitPage(address)).startsWith("routed-");
  }

  private static Map<NodesFrr, List<String>> configurations(List<NodesFrr> all) {
    var configurations = new HashMap<NodesFrr, List<String>>();
    all.forEach(frr -> configurations.put(frr, frr.configuration()));
    return configurations;
  }

  private String vtysh(String command) {
    return herald
        .cluster()
        .kubectl(
            "-n",
            "herald-system",
            "exec",
            "ds/herald-frr",
            "-c",
            "bgpd",
            "--",
            "vtysh",
            "-c",
            command)
        .orThrow("vtysh");
  }
}
