package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.lab.Checkout;
import io.herald.lab.Expectations;
import io.herald.lab.KeptLogs;
import io.herald.lab.Lab;
import io.herald.lab.LabOptions;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.bgp.RoutedLab;
import io.herald.lab.fault.Fault;
import io.herald.lab.node.Node;
import io.herald.lab.probe.ProbeResult;
import io.herald.lab.probe.ProbeSpec;
import io.herald.lab.router.BgpRouter;
import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.TimeBounds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Tests Services behind routers. The routes are read from the routers' kernels, and the client's
 * traffic follows them. The last tests power nodes off.
 */
@NeedsRoot
@Tag("timed")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class BgpIT {
  private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(60);

  /** Allows for delays on a busy machine, in addition to the 300 ms of BFD. */
  private static final double POWER_OFF_BOUND = 3000;

  private static final String EXCLUDED = "node.kubernetes.io/exclude-from-external-load-balancers";

  private static RoutedLab routed;
  private static Lab lab;
  private static List<Node> nodes;
  private static List<String> addresses;

  @BeforeAll
  static void start() {
    routed = RoutedLab.start(LabOptions.defaults().withNodes(3));
    lab = routed.lab();
    nodes = lab.nodes();
    new Expectations(lab, WAIT_TIMEOUT).awaitMembers(3);
    lab.kubectl(
            "apply",
            "-f",
            Checkout.file("manifests/samples/article/nginx-deployment.yaml").toString())
        .orThrow("kubectl apply");
    lab.api().applyYaml(Cluster.service("web", "ipFamilyPolicy: RequireDualStack"));
    addresses = lab.awaitAddresses("default", "web", 2, WAIT_TIMEOUT);
  }

  @AfterAll
  static void stop() throws IOException {
    if (lab != null) {
      KeptLogs.copy(lab.folder(), Checkout.file("rig/lab/target/e2e-logs").resolve("BgpIT"));
      routed.close();
    }
  }

  private static void await(List<Node> wanted, BgpRouter... routers) {
    for (var router : routers) {
      addresses.forEach(address -> routed.awaitNextHops(router, address, wanted, WAIT_TIMEOUT));
    }
  }

  @Test
  @Order(1)
  void service_isReachedThroughTheRouter_overBothFamilies_viaEveryNode() {
    await(nodes, routed.frr(), routed.bird());
    for (var address : addresses) {
      // The routes can arrive before the nodes have their rules.
      new Expectations(lab, WAIT_TIMEOUT).awaitPage(address, Cluster.PORT);
      var result = asked(address, Duration.ofSeconds(1));
      assertThat(result.answered()).as("answers from %s", address).isGreaterThan(50);
      assertThat(result.lost()).as("requests lost at %s", address).isZero();
    }
    new Expectations(lab, WAIT_TIMEOUT).awaitEvent("default", "web", "nodeAssigned");
    assertThat(announced()).isEqualTo("True");
    Lab.poll(
        "a ServiceBGPStatus for each node",
        WAIT_TIMEOUT,
        () ->
            Optional.of(lab.api().list("metallb.io/v1beta1", "ServiceBGPStatus", Cluster.HERALD))
                .filter(statuses -> statuses.size() == 3));
  }

  private static ProbeResult asked(String address, Duration duration) {
    try (var probe = lab.client().start(ProbeSpec.tcp(address, Cluster.PORT))) {
      Thread.sleep(duration.toMillis());
      return probe.stop();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  private static String announced() {
    var service = lab.api().get("v1", "Service", "default", "web").orElseThrow();
    for (var condition : Json.at(service, "status", "conditions")) {
      if (condition.path("type").asText().equals("Announced")) {
        return condition.path("status").asText();
      }
    }
    return "";
  }

  @Test
  @Order(2)
  void excludedNode_isNotANextHop_untilTheLabelIsRemoved() {
    var node = nodes.get(2);
    lab.kubectl("label", "node", node.name(), EXCLUDED + "=").orThrow("kubectl label");
    await(nodes.subList(0, 2), routed.frr(), routed.bird());
    lab.kubectl("label", "node", node.name(), EXCLUDED + "-").orThrow("kubectl label");
    await(nodes, routed.frr(), routed.bird());
  }

  @Test
  @Order(3)
  void localTraffic_onlyNodesWithAPod_areNextHops() {
    patch("Local");
    var serving = nodes.stream().filter(node -> podNodes().contains(node.name())).toList();
    assertThat(serving).as("two pods on three nodes").hasSize(2);
    await(serving, routed.frr(), routed.bird());
    assertThat(asked(addresses.get(0), Duration.ofSeconds(1)).lost()).isZero();
    patch("Cluster");
    await(nodes, routed.frr(), routed.bird());
  }

  private static void patch(String policy) {
    lab.kubectl(
            "patch",
            "service",
            "web",
            "-p",
            "{\"spec\":{\"externalTrafficPolicy\":\"" + policy + "\"}}")
        .orThrow("kubectl patch");
  }

  private static List<String> podNodes() {
    var names = new ArrayList<String>();
    lab.api()
        .list("v1", "Pod", "default")
        .forEach(pod -> names.add(Json.text(pod, "spec", "nodeName")));
    return names;
  }

  @Test
  @Order(4)
  void speakerIsKilledAndStartsAgain_noRequestIsLost() {
    var probe = lab.client().start(ProbeSpec.tcp(addresses.get(0), Cluster.PORT));
    lab.speaker(nodes.get(1)).kill();
    lab.speaker(nodes.get(1)).start();
    new Expectations(lab, WAIT_TIMEOUT).awaitMembers(3);
    new Expectations(lab, WAIT_TIMEOUT).awaitReady();
    await(nodes, routed.frr());
    assertThat(probe.stop().lost()).isZero();
  }

  @Test
  @Order(5)
  void poolAnnouncedByLayer2AndBgp_isAnsweredOnTheLan_andStillRouted() {
    lab.api()
        .applyYaml(
            """
            apiVersion: metallb.io/v1beta1
            kind: L2Advertisement
            metadata: {name: both, namespace: herald-system}
            spec: {ipAddressPools: [routed]}
            """);
    addresses.forEach(address -> lab.awaitAnnouncer(address, WAIT_TIMEOUT));
    await(nodes, routed.frr(), routed.bird());
    assertThat(announced()).isEqualTo("True");
    lab.kubectl("-n", "herald-system", "delete", "l2advertisement", "both").orThrow("kubectl");
    Lab.poll(
        "nobody to answer on the LAN",
        WAIT_TIMEOUT,
        () -> Optional.of(addresses).filter(all -> lab.announcers(all).isEmpty()));
    await(nodes, routed.frr(), routed.bird());
  }

  @Test
  @Order(6)
  void extras_reachEveryNode_andABadLineIsReportedOnTheConfigMap() {
    lab.api()
        .applyYaml(
            """
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: bgpextras, namespace: herald-system}
            data:
              extras: |
                no such thing
                ip prefix-list extras seq 5 permit 203.0.113.0/24
            """);
    awaitExtras(true);
    new Expectations(lab, WAIT_TIMEOUT)
        .awaitEvent(Cluster.HERALD, "bgpextras", "InvalidConfiguration");
    await(nodes, routed.frr(), routed.bird());
    lab.kubectl("-n", Cluster.HERALD, "delete", "configmap", "bgpextras").orThrow("kubectl");
    awaitExtras(false);
    await(nodes, routed.frr(), routed.bird());
  }

  private static void awaitExtras(boolean there) {
    for (var node : nodes) {
      Lab.poll(
          "the extra line in the FRR of " + node + ": " + there,
          WAIT_TIMEOUT,
          () ->
              Optional.of(routed.configuration(node))
                  .filter(text -> text.contains("ip prefix-list extras") == there));
    }
  }

  @Test
  @Order(7)
  void badPassword_isReportedOnTheBgpPeer_andTheSessionStaysUp() {
    changePassword("has a space");
    new Expectations(lab, WAIT_TIMEOUT).awaitEvent(Cluster.HERALD, "bird4", "ConfigurationWarning");
    // The route of this Service is advertised over the session that the BGPPeer describes.
    lab.api().applyYaml(Cluster.service("later"));
    var address = lab.awaitAddress("default", "later", WAIT_TIMEOUT);
    routed.awaitNextHops(routed.bird(), address, nodes, WAIT_TIMEOUT);
    changePassword("");
  }

  private static void changePassword(String password) {
    var patch = "{\"spec\":{\"password\":\"" + password + "\"}}";
    lab.kubectl("-n", Cluster.HERALD, "patch", "bgppeer", "bird4", "--type=merge", "-p", patch)
        .orThrow("kubectl");
  }

  @Test
  @Order(8)
  void nodeLosesItsRules_itsRoutesAreWithdrawn_untilItForwardsAgain() {
    var undo = Fault.NO_RULES.inject(lab, nodes.get(0));
    try {
      await(nodes.subList(1, 3), routed.frr(), routed.bird());
    } finally {
      undo.run();
    }

    await(nodes, routed.frr(), routed.bird());
  }

  @Test
  @Order(9)
  void nodePowersOff_routerRemovesItsRoute_andRestoresItAfterPowerOn() {
    var victim = nodes.get(2);
    var address = addresses.get(1);
    routed.awaitBfd(WAIT_TIMEOUT);
    var probe = lab.client().start(ProbeSpec.tcp(address, Cluster.PORT));
    long off = lab.powerOff(victim);
    long gone = routed.awaitNextHops(routed.frr(), address, nodes.subList(0, 2), WAIT_TIMEOUT);
    TimeBounds.assertOutageBelow((gone - off) / 1e6, POWER_OFF_BOUND, "until the route is gone");
    probe.stop();
    await(nodes.subList(0, 2), routed.bird());
    lab.powerOn(victim);
    await(nodes, routed.frr(), routed.bird());
  }

  @Test
  @Order(10)
  void bfdIsTurnedOff_theRoutersAlwaysHaveARoute() {
    routed.awaitBfd(WAIT_TIMEOUT);
    for (var peer : List.of("frr4", "frr6", "bird4", "bird6")) {
      lab.kubectl(
              "-n",
              Cluster.HERALD,
              "patch",
              "bgppeer",
              peer,
              "--type=merge",
              "-p",
              "{\"spec\":{\"bfdProfile\":null}}")
          .orThrow("kubectl");
    }

    Awaitility.await()
        .atMost(WAIT_TIMEOUT.multipliedBy(2))
        .during(Duration.ofSeconds(3))
        .until(
            () -> {
              for (var router : List.of(routed.frr(), routed.bird())) {
                assertThat(
                        router
                            .host()
                            .namespace()
                            .run("ip", "route", "show", addresses.get(0))
                            .output())
                    .as(router.host().name())
                    .contains("via");
              }
              return nodes.stream().noneMatch(node -> routed.configuration(node).contains(" bfd"));
            });
  }

  /** The sessions have graceful restart, and no BFD any more. */
  @Test
  @Order(11)
  void nodeShutsDownInOrder_withdrawsItsRoutesFirst() {
    await(nodes, routed.frr(), routed.bird());
    // Without its DaemonSet, a speaker concludes that Herald is being removed.
    lab.kubectl(
            "-n",
            Cluster.HERALD,
            "apply",
            "--validate=false",
            "-f",
            Checkout.file("manifests/base/daemonset.yaml").toString())
        .orThrow("kubectl");

    lab.speaker(nodes.get(1)).terminate(WAIT_TIMEOUT);
    lab.powerOff(nodes.get(1));

    for (var router : List.of(routed.frr(), routed.bird())) {
      routed.awaitNextHops(
          router, addresses.get(0), Duration.ofSeconds(3), nodes.get(0), nodes.get(2));
    }
  }
}
