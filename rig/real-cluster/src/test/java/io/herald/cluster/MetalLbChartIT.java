package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Checkout;
import io.herald.lab.Opened;
import io.herald.lab.probe.HeldConnections;
import io.herald.lab.probe.ProbeSpec;
import io.herald.model.testing.LongRunning;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replaces the real MetalLB, installed from its chart, as docs/migrating.md says, and goes back.
 * The property {@code herald.metallb} names a folder with that chart in {@code chart}, and with its
 * images in {@code controller.tar} and {@code speaker.tar}.
 */
@Tag("cluster")
@LongRunning
class MetalLbChartIT {
  private static final Manual PAGE = new Manual(Manual.MIGRATION.toString());
  private static final List<String> SERVICES = List.of("web", "local", "c", "d", "e", "f");

  /** The API server of the test cluster cannot reach a webhook in a pod. */
  private static final String VALUES =
      """
      crds: {validationFailurePolicy: Ignore}
      speaker: {logLevel: info, frr: {enabled: false}}
      """;

  private static final String POOL =
      """
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: {name: lan, namespace: metallb-system}
      spec: {addresses: [192.168.1.210-192.168.1.219]}
      ---
      apiVersion: metallb.io/v1beta1
      kind: L2Advertisement
      metadata: {name: lan, namespace: metallb-system}
      """;

  @AutoClose private TestCluster herald;

  @AfterEach
  void keepLogs() throws IOException {
    if (herald != null) {
      herald.cluster().keepLogs(Checkout.file("rig/real-cluster/target/logs/MetalLbChartIT"));
    }
  }

  @Test
  void helmUpgrade_andRollback_keepEveryAddressOnItsNode(@TempDir Path folder) throws IOException {
    SharedCluster.requirePrerequisites();
    var built = Optional.ofNullable(System.getProperty("herald.metallb")).map(Path::of);
    Assumptions.assumeTrue(
        built.isPresent(),
        "no chart and images of MetalLB: name their folder with -Dherald.metallb=FOLDER");
    herald = TestCluster.start(3);
    var terminal = Terminal.inCopy(herald.cluster(), folder).withHelm();
    Files.writeString(folder.resolve("values.yaml"), VALUES);
    installMetalLb(terminal, built.orElseThrow());
    var owners = announcers();
    assertThat(owners.values().stream().distinct()).hasSizeGreaterThan(1);

    assertUndisturbed(
        "helm upgrade from MetalLB",
        owners,
        () -> {
          var commands =
              PAGE.commands("With Helm").stream().map(command -> command.text()).toList();
          terminal.succeed(commands.get(0));
          TestCluster.poll(
              "MetalLB's speakers to end",
              () ->
                  Optional.of(herald.kubectl("-n metallb-system get pods -o name"))
                      .filter(pods -> !pods.contains("metallb-speaker")));
          long ended = System.nanoTime();
          terminal.succeed(commands.get(1));
          assertThat(announcers()).isEqualTo(owners);
          assertThat(claimedByOthers(owners, ended)).as("moved by Herald").isEmpty();
        });
    assertThat(herald.kubectl("-n metallb-system get serviceaccounts -o name").lines())
        .containsExactly("serviceaccount/default", "serviceaccount/speaker");
    assertThat(
            herald.kubectl(
                "get roles,clusterroles,validatingwebhookconfigurations,deployments -A -o name"))
        .doesNotContain("metallb");
    herald.service("later", "web");
    herald.awaitPage(herald.awaitAddress("later"));

    assertUndisturbed(
        "helm rollback to MetalLB",
        owners,
        () -> {
          terminal.succeed(PAGE.script("Going back"));
          herald.kubectl(
              "-n metallb-system rollout status daemonset/metallb-speaker --timeout=240s");
          assertThat(announcers()).isEqualTo(owners);
        });
    herald.service("last", "web");
    herald.awaitPage(herald.awaitAddress("last"));
  }

  private void installMetalLb(Terminal terminal, Path built) {
    herald.cluster().load(built.resolve("controller.tar"));
    herald.cluster().load(built.resolve("speaker.tar"));
    terminal.succeed(
        "helm install metallb '%s/chart' -n metallb-system --create-namespace -f values.yaml --wait"
            .formatted(built));
    herald.apply(POOL);
    herald.web("web", 3);
    herald.service("local", "web", "externalTrafficPolicy: Local");
    SERVICES.stream().skip(2).forEach(name -> herald.service(name, "web"));
    SERVICES.forEach(name -> herald.awaitPage(herald.awaitAddress(name)));
    TestCluster.poll(
        "MetalLB's statuses",
        () ->
            Optional.of(herald.api().list("/apis/metallb.io/v1beta1/servicel2statuses"))
                .filter(statuses -> statuses.size() == SERVICES.size()));
  }

  private Map<String, String> announcers() {
    var nodes = new TreeMap<String, String>();
    for (var name : SERVICES) {
      var address = herald.awaitAddress(name);
      nodes.put(address, herald.awaitAnnouncer(address).name());
    }
    return nodes;
  }

  /** Returns the addresses that the client has seen another node than their owner announce. */
  private List<String> claimedByOthers(Map<String, String> owners, long since) {
    return herald.cluster().client().firstClaims(since).stream()
        .filter(claim -> owners.containsKey(claim.address()))
        .filter(
            claim ->
                !claim
                    .mac()
                    .equals(
                        herald
                            .cluster()
                            .node(owners.get(claim.address()))
                            .host()
                            .addresses()
                            .mac()))
        .map(claim -> claim.address())
        .distinct()
        .toList();
  }

  /**
   * MetalLB's speakers stop and start at slightly different times, and those that run meanwhile
   * take the others' addresses. That can cut connections, as each update of MetalLB does.
   */
  private void assertUndisturbed(String what, Map<String, String> owners, Runnable change)
      throws IOException {
    var held = new TreeMap<String, HeldConnections>();
    try (var opened = new Opened()) {
      for (var address : owners.keySet()) {
        var client = herald.cluster().clientHost();
        held.put(address, opened.add(HeldConnections.open(client, address, 80)));
      }
      var requests =
          opened.add(
              herald
                  .cluster()
                  .client()
                  .start(ProbeSpec.tcp(herald.awaitAddress("web"), 80).every(100).timeout(950)));

      long begun = System.nanoTime();
      change.run();

      var result = requests.stop();
      var moved = claimedByOthers(owners, begun);
      var cut = held.keySet().stream().filter(address -> held.get(address).cut() > 0).toList();
      Figures.print(
          what,
          "%d of %d requests failed; other nodes announced %s; connections to %s were cut"
              .formatted(result.lost(), result.sent(), moved, cut));
      assertThat(cut).isSubsetOf(moved);
    }
  }
}
