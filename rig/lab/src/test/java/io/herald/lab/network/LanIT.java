package io.herald.lab.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.herald.lab.node.Node;
import io.herald.lab.node.PodServer;
import io.herald.lab.node.RealisticNetwork;
import io.herald.model.testing.NeedsRoot;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@NeedsRoot
class LanIT {
  private final AddressPlan plan = AddressPlan.of("192.168.1.0/24", "fd00:192:168:1::/64");
  private final LabDirectory directory = LabDirectory.create();
  private final Namespaces namespaces = new Namespaces(directory.prefix());
  private Lan lan;
  private Node first;
  private Node second;

  @BeforeEach
  void build() {
    var hosts = new LinkedHashMap<String, HostAddresses>();
    hosts.put("client", plan.client());
    hosts.put("k8s-master", plan.node(1));
    hosts.put("k8s-node", plan.node(2));
    lan = Lan.create(namespaces, Lan.Multicast.STRICT, plan.router(), hosts);
    first = new Node(lan.host("k8s-master"), 1, directory.path().resolve("logs"));
    second = new Node(lan.host("k8s-node"), 2, directory.path().resolve("logs"));
    first.boot(List.of(first, second));
    second.boot(List.of(first, second));
  }

  @AfterEach
  void tearDown() {
    namespaces.close();
    directory.close();
  }

  @Test
  void pod_onAnotherNode_answersThroughTheNodesRoutes() {
    PodServer.start(second, "web", AddressPlan.pod(2, 1), List.of(80), List.of(7));
    assertThat(get(first.namespace(), "http://10.244.2.2/")).contains("pod web on node k8s-node");
    assertThat(get(first.namespace(), "http://[fd00:10:244:2::2]/")).contains("pod web");
  }

  @Test
  void powerOff_killsEverythingAndPowerOnBringsItBack() {
    var pod = PodServer.start(second, "web", AddressPlan.pod(2, 1), List.of(80), List.of(7));
    assertThat(second.namespace().processes()).hasSize(1);

    second.powerOff();
    assertThat(second.namespace().processes()).isEmpty();
    await().until(() -> !pod.alive());
    assertThat(reachable(plan.node(2).ipv4())).isFalse();

    second.powerOn();
    assertThat(reachable(plan.node(2).ipv4())).isTrue();
    assertThat(reachable(plan.node(2).ipv6())).isTrue();
    assertThat(pod.alive()).isTrue();
  }

  @Test
  void powerOn_whileAnotherHostHasTheAddress_reportsThatDetectionFailed() {
    var address = plan.node(2).ipv6();
    second.powerOff();
    first.host().addCheckedAddress(address);

    assertThatThrownBy(second::powerOn).hasMessageContaining("detection failed for [" + address);
    assertThat(second.host().failedAddresses()).containsExactly(address);
    assertThat(first.host().failedAddresses()).isEmpty();
  }

  @Test
  void realisticNetwork_comesBackAfterPowerOn_andItsFloatingAddressMoves() {
    RealisticNetwork.install(List.of(first, second), plan.floating());
    var floating = new String[] {plan.floating().ipv4() + "/32", plan.floating().ipv6() + "/128"};
    var everywhere = new String[] {"cilium_vxlan", "172.18.0.1/16", "169.254.0.2/17"};
    assertThat(addresses(first)).contains(everywhere).contains(floating);
    assertThat(addresses(second)).contains(everywhere).doesNotContain(floating);
    await().untilAsserted(() -> assertThat(addresses(second)).containsPattern("br-\\w+ +UP "));

    first.powerOff();
    assertThat(addresses(second)).contains(floating);
    first.powerOn();
    assertThat(addresses(first)).contains(everywhere).doesNotContain(floating);
  }

  private static String addresses(Node node) {
    return node.namespace().run("ip", "-brief", "address").output();
  }

  @Test
  void unplug_dropsTheCarrier_isolateDoesNot() {
    second.host().isolate();
    assertThat(reachable(plan.node(2).ipv4())).isFalse();
    assertThat(carrier(second)).isEqualTo("1");
    second.host().join();
    assertThat(reachable(plan.node(2).ipv4())).isTrue();

    second.host().unplug();
    assertThat(carrier(second)).isEqualTo("0");
    second.host().plugIn();
    assertThat(reachable(plan.node(2).ipv4())).isTrue();
  }

  @Test
  void upload_arrivesInSingleFrames_whichTheNodeMerges() throws IOException {
    var counter =
        """
        table ip merged {
          chain prerouting {
            type filter hook prerouting priority 0;
            meta length > 1500 counter
          }
        }
        """;
    first.namespace().runWithInput(counter, "nft", "-f", "-").orThrow("counting");
    var data = new byte[1 << 20];
    try (var server = first.namespace().call(() -> new ServerSocket(4711));
        var client =
            lan.host("client").namespace().call(() -> new Socket(plan.node(1).ipv4(), 4711));
        var accepted = server.accept()) {
      var received = new FutureTask<>(() -> accepted.getInputStream().readNBytes(data.length));
      new Thread(received).start();
      client.getOutputStream().write(data);
      assertThat(received).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(data);
    }

    var frames = first.namespace().run("cat", "/sys/class/net/eth0/statistics/rx_packets");
    assertThat(Integer.parseInt(frames.output().strip())).isGreaterThan(data.length / 1500);
    assertThat(first.namespace().run("nft", "list", "table", "ip", "merged").output())
        .containsPattern("counter packets [1-9]");
  }

  @Test
  void socket_openedInANamespace_staysThere() throws IOException {
    try (var server = first.namespace().call(() -> new ServerSocket(4711))) {
      var listening = first.namespace().run("ss", "-Hltn").output();
      assertThat(listening).contains(":4711");
      assertThat(Files.readString(Path.of("/proc/net/tcp6"))).doesNotContain(":1267 ");
      assertThat(server.isBound()).isTrue();
    }
  }

  @Test
  void guard_foreignNamespace_isRefused() {
    var foreign = new Namespace(namespaces, "somebody-elses");
    assertThatThrownBy(() -> foreign.run("true"))
        .isInstanceOf(LabException.class)
        .hasMessageContaining("refused");
    var made = new Namespaces(directory.prefix()).create("other");
    var otherHost = new Namespace(namespaces, made.name());
    assertThatThrownBy(() -> otherHost.ip("link set lo up")).hasMessageContaining("refused");
    Namespaces.removeAll(made.name());
  }

  @Test
  void sweep_ignoresRunningLabs() {
    assertThat(LabDirectory.running()).contains(directory.path());
    assertThat(LabDirectory.sweep()).doesNotContain(directory.id());
    assertThat(LabDirectory.running()).contains(directory.path());
    assertThat(reachable(plan.node(1).ipv4())).isTrue();
  }

  /** Whether the host's kernel answers: a refused connection is an answer too. */
  private boolean reachable(String address) {
    return lan.host("client")
        .namespace()
        .call(
            () -> {
              try (var socket = new Socket()) {
                socket.connect(new InetSocketAddress(address, 9), 1500);
                return true;
              } catch (ConnectException e) {
                return e.getMessage().contains("refused");
              } catch (SocketTimeoutException e) {
                return false;
              }
            });
  }

  private static String carrier(Node node) {
    return node.namespace().run("cat", "/sys/class/net/eth0/carrier").output().strip();
  }

  private static String get(Namespace from, String url) {
    return from.call(
        () -> {
          try (var in = URI.create(url).toURL().openStream()) {
            return new String(in.readAllBytes());
          }
        });
  }
}
