package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.cluster.spread.Greeting;
import io.herald.cluster.spread.OpenConnections.Outcome;
import io.herald.cluster.spread.SecondNetwork;
import io.herald.cluster.spread.Target;
import io.herald.lab.Checkout;
import io.herald.lab.Opened;
import io.herald.lab.probe.HeldConnections;
import io.herald.lab.probe.ProbeSpec;
import io.herald.model.testing.LongRunning;
import io.herald.model.testing.Prerequisites;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests Herald with the real Cilium, on one cluster for each mode of docs/cilium.md. */
@Tag("cluster")
@LongRunning
class CiliumIT {
  private static TestCluster current;
  private static Set<String> hostBefore;

  private static void start(Network network) {
    SharedCluster.requirePrerequisites();
    Prerequisites.require(Cilium.isBuilt(), "run rig/real-cluster/cilium/build first");
    hostBefore = HostKernel.state();
    current = TestCluster.start(ClusterOptions.usual().withNetwork(network));
  }

  private static void stop(String name) throws IOException {
    try (var herald = current) {
      if (herald != null) {
        herald.cluster().keepLogs(Checkout.file("rig/real-cluster/target/logs/CiliumIT/" + name));
        assertThat(HostKernel.state()).as("the machine's own kernel").isEqualTo(hostBefore);
      }
    } finally {
      current = null;
    }
  }

  @Nested
  class WithoutKubeProxy extends CiliumProgramCases {
    WithoutKubeProxy(@TempDir Path folder) {
      super(current, folder);
    }

    @BeforeAll
    static void start() {
      CiliumIT.start(Network.CILIUM);
    }

    @AfterAll
    static void stop() throws IOException {
      CiliumIT.stop("without-kube-proxy");
    }

    @Test
    @Order(1)
    void migration_keepsEveryAddress() {
      cilium.set("l2announcements.enabled=true");
      herald.apply(
          """
          apiVersion: cilium.io/v2
          kind: CiliumLoadBalancerIPPool
          metadata: {name: lan}
          spec: {blocks: [{start: 192.168.1.210, stop: 192.168.1.220}]}
          ---
          apiVersion: cilium.io/v2alpha1
          kind: CiliumL2AnnouncementPolicy
          metadata: {name: lan}
          spec: {loadBalancerIPs: true, interfaces: [eth0]}
          """);
      herald.web("first", 3);
      var services = List.of("second", "third", "fourth");
      services.forEach(name -> herald.service(name, "first"));
      services.forEach(name -> herald.awaitPage(herald.awaitAddress(name)));
      // The gap shows whether Herald keeps the addresses, or merely assigns them in the same order.
      herald.kubectl("delete service first");
      var before = services.stream().map(herald::addresses).toList();

      try (var requests =
          cluster.client().start(ProbeSpec.tcp(before.get(0).get(0), 80).every(25).timeout(950))) {
        List.of("1. ", "2. ", "4. ").forEach(this::follow);
        Figures.timeUntil(
            "doctor passes after the migration",
            System.nanoTime(),
            Duration.ofMinutes(2),
            () -> terminal.run("bin/herald doctor --strict").succeeded());
        follow("5. ");
        var result = requests.stop();
        Figures.print(
            "the migration", "%d of %d requests failed".formatted(result.lost(), result.sent()));
      }

      assertThat(services).map(herald::addresses).isEqualTo(before);
      assertThat(services).allMatch(herald::answers);
    }

    @Test
    @Order(5)
    void agentIsDead_itsNodeGetsNoNewAddresses_andLosesThoseWhosePodsChange() {
      installAndServe();
      removeUdpPorts();

      withoutProxy(
          Cilium.AGENT,
          () -> {
            assertThat(terminal.run("bin/herald doctor").output())
                .contains("its Cilium agent is not healthy");
            assertThat(FiringAlerts.check(cluster.nodes(), terminal.programs()).output())
                .contains("alertname=\"HeraldKubeProxyDown\"", "failed_node=\"" + a + "\"");
            var names = IntStream.range(0, 6).mapToObj(i -> "new-" + i).toList();
            names.forEach(name -> herald.service(name, "server"));
            names.forEach(name -> herald.awaitPage(herald.awaitAddress(name)));
            assertThat(names)
                .map(name -> herald.awaitAnnouncer(herald.awaitAddress(name)))
                .doesNotContain(a);
            assertAddressLeavesWhenItsPodsAreReplaced(true);
          });
      cilium.awaitHealthy(a);
    }

    /** The ordinary week relies on this. No address is involved. */
    @Test
    @Order(5)
    void ciliumItself_cutsTheConnectionsOfAPodThatLeavesItsService() throws IOException {
      installAndServe();
      herald.web("blue", 1, "externalTrafficPolicy: Cluster");
      herald.awaitPage(herald.awaitAddress("blue"));
      int port = Integer.parseInt(herald.kubectl("get service blue -o jsonpath={..nodePort}"));

      var node = b.host().addresses().ipv4();
      herald.awaitPage(node, port);

      try (var held = HeldConnections.open(cluster.clientHost(), node, port)) {
        herald.kubectl("patch service blue -p {\"spec\":{\"selector\":{\"app\":\"server\"}}}");
        pause(3000);

        assertThat(held.cut()).isEqualTo(HeldConnections.NUMBER);
      }
    }

    /** The ordinary week has separate source addresses for sessions because of this. */
    @Test
    @Order(5)
    void ciliumItself_rewritesAClientsAffinityWithEachPacket() throws IOException {
      installAndServe();
      herald.kubectl(
          "patch service cluster -p {\"spec\":{\"allocateLoadBalancerNodePorts\":true}}");
      // The second port is the echo port.
      var port = herald.kubectl("get service cluster -o jsonpath={.spec.ports[1].nodePort}");
      pause(3000);
      var server = new InetSocketAddress(b.host().addresses().ipv4(), Integer.parseInt(port));

      try (var opened = new Opened()) {
        var byPod = new HashMap<String, Socket>();
        for (int i = 0; i < 30; i++) {
          var socket = opened.add(connect(server, 0));
          byPod.put(podOf(socket), socket);
        }
        assertThat(byPod).hasSizeGreaterThan(1);
        herald.kubectl("patch service cluster -p {\"spec\":{\"sessionAffinity\":\"ClientIP\"}}");

        for (var held : byPod.entrySet()) {
          pause(3000);
          held.getValue().getOutputStream().write('?');
          assertThat(held.getValue().getInputStream().read()).isEqualTo('?');
          assertThat(podOf(opened.add(connect(server, 0)))).isEqualTo(held.getKey());
        }
      }
    }

    private static String podOf(Socket socket) throws IOException {
      var text = new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII);
      return Greeting.parse(new BufferedReader(text).readLine()).pod();
    }

    @Test
    @Order(7)
    void virtualMacAddress_movesWithItsAddress() {
      herald.uninstall();
      terminal.succeed("bin/install --spread");
      herald.cluster().allowVirtualMacs();
      herald.clean();
      serve();
      settle();

      workload.useVirtualMacs(targets, true);
      workload.awaitServing(targets, Set.of());
      for (var address : List.of(ADDRESS, CLUSTER_ADDRESS)) {
        command("move " + address + " --to " + b);
      }

      try (var connections = open(Target.Policy.Local)) {
        assertThat(connections.end())
            .allMatch(outcome -> outcome.greeting().node().equals(b.name()) && !outcome.broken());
      }
      workload.awaitServing(targets, Set.of());
      assertHealthy();
    }

    /** An agent reports that it is healthy before it has attached its programs. */
    @Test
    @Order(6)
    void preferredNodeReboots_itsAddressReturnsOnlyWhenItCanServe() {
      installAndServe();
      herald.kubectl("annotate service cluster herald.io/preferred-node=" + a);
      a.powerOff();
      workload.awaitServing(CLUSTER, Set.of());

      try (var requests = request(CLUSTER_ADDRESS)) {
        a.powerOn();
        await()
            .atMost(Duration.ofMinutes(3))
            .until(() -> herald.awaitAnnouncer(CLUSTER_ADDRESS) == a);
        cilium.awaitHealthy(a);
        workload.awaitHealthy(CLUSTER);
        var result = requests.stop();
        Figures.print(
            "the preferred node returns",
            "%d of %d requests failed".formatted(result.lost(), result.sent()));
        assertThat(result.lost()).as("requests lost, of 40 in each second").isLessThan(40);
      }
    }
  }

  @Nested
  class WithDsrAndMaglev extends CiliumProgramCases {
    WithDsrAndMaglev(@TempDir Path folder) {
      super(current, folder);
    }

    @BeforeAll
    static void start() {
      CiliumIT.start(Network.CILIUM_DSR);
    }

    @AfterAll
    static void stop() throws IOException {
      CiliumIT.stop("dsr");
    }
  }

  @Nested
  class BesideKubeProxy extends CiliumFixture {
    BesideKubeProxy(@TempDir Path folder) {
      super(current, folder);
    }

    @BeforeAll
    static void start() {
      CiliumIT.start(Network.CILIUM_KUBE_PROXY);
    }

    @AfterAll
    static void stop() throws IOException {
      CiliumIT.stop("beside-kube-proxy");
    }

    @Test
    @Order(1)
    void healthyCluster_hasNoNote_andACordonBreaksNoConnection() {
      installAndServe();
      assertThat(assertHealthy()).doesNotContain("Cilium");
      removeUdpPorts();

      assertSurvive(
          "a cordon",
          () -> {
            herald.kubectl("cordon " + a);
            await().until(() -> !announcers().contains(a));
          });
    }

    @Test
    @Order(2)
    void drainWithWait_countsTheConnections() {
      installAndServe();
      removeUdpPorts();

      try {
        CompletableFuture<String> drain;
        try (var connections = open()) {
          drain =
              CompletableFuture.supplyAsync(
                  () -> command("drain --wait=2m " + a), task -> new Thread(task).start());
          await().until(() -> !announcers().contains(a));
          await().during(Duration.ofSeconds(5)).until(() -> !drain.isDone());
          assertThat(connections.end()).noneMatch(Outcome::broken);
        }
        assertThat(drain.join())
            .contains("announces nothing")
            .doesNotContain("may still pass", "cannot be counted");
      } finally {
        command("drain --undo " + a);
      }
    }

    @Test
    @Order(3)
    void gateway_makesRepliesPassTheFirewall() {
      terminal.succeed("bin/install --spread");
      targets = Target.ON_LAN;
      herald.clean();
      serve();

      try (var network = new SecondNetwork(workload)) {
        assertThat(network.ask(network.outside()).answered()).isEmpty();
        network.annotate(SecondNetwork.GATEWAYS);
        network.awaitServing();
      }
    }

    @Test
    @Order(4)
    void ciliumTakesOverWhileKubeProxyStillRuns_theProgramKeepsTheConnections() {
      herald.clean();
      herald.uninstall();
      cilium.set("kubeProxyReplacement=true");
      installAndServe();
      workload.awaitRings();
      assertThat(assertHealthy())
          .containsOnlyOnce("Note:")
          .contains("Cilium")
          .doesNotContain("firewall");
      settle();
      try (var connections = open(Target.Policy.Cluster)) {
        assertThat(move(CLUSTER_ADDRESS, b, connections))
            .startsWith("none broke")
            .contains("connections survive");
      }
    }
  }
}
