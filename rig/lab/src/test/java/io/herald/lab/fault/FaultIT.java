package io.herald.lab.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.herald.lab.Lab;
import io.herald.lab.LabOptions;
import io.herald.lab.cli.FaultOrders;
import io.herald.lab.cli.Orders;
import io.herald.lab.network.Pages;
import io.herald.lab.node.Node;
import io.herald.model.testing.NeedsRoot;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the effect of each fault on a lab node, from outside and without Herald. */
@NeedsRoot
class FaultIT {
  private static final int TIMEOUT_MILLIS = 300;
  private static final int NODE_PORT = 30080;
  private static final String WORKLOAD =
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: web, namespace: default, labels: {app: web}}
      spec: {nodeName: k8s-node, containers: [{name: web, image: nginx}]}
      ---
      apiVersion: v1
      kind: Service
      metadata: {name: web, namespace: default}
      spec: {type: NodePort, selector: {app: web}, ports: [{port: 80, nodePort: 30080}]}
      """;

  private static Lab lab;
  private static Node node;
  private static Orders orders;

  /**
   * Which checks get an answer. The probe comes from the other node, with one of Herald's source
   * ports.
   */
  private record Answers(boolean page, boolean probe, boolean kubelet, boolean proxy) {}

  private static int nextProbePort = 61000;

  @BeforeAll
  static void start() {
    lab =
        Lab.start(LabOptions.defaults().withoutSpeakers().withoutClient().withClusterNetwork(true));
    node = lab.node("k8s-node");
    orders = new FaultOrders(lab, words -> "passed on");
    lab.api().applyYaml(WORKLOAD);
  }

  @AfterAll
  static void stop() {
    lab.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # fault           | page  | probe | kubelet | kube-proxy
          stopped           | false | false | false   | false
          hung              | false | true  | false   | false
          no-rules          | false | false | true    | false
          dead-port         | false | false | true    | true
          cluster-unplugged | true  | true  | false   | false
          no-agents         | true  | true  | false   | false
          firewall          | true  | false | true    | true
          strict-firewall   | true  | false | false   | false
          deaf-pods         | false | false | true    | true
          """)
  void fault_hasItsDocumentedEffect_untilItIsRepaired(
      String fault, boolean page, boolean probe, boolean kubelet, boolean proxy) {
    var healthy = new Answers(true, true, true, true);
    await(healthy);
    order("fault", fault, node.name());
    try {
      await(new Answers(page, probe, kubelet, proxy));
    } finally {
      order("repair", fault, node.name());
    }
    await(healthy);
  }

  @Test
  void outputFilter_dropsWhatGoesToAServicesPort_butNotToAPod() {
    var healthy = new Answers(true, true, true, true);
    var other = "http://" + lab.node("k8s-master").host().addresses().ipv4();
    var undo = Fault.OUTPUT_FILTER.inject(lab, node);
    try {
      await(healthy);
      assertThat(curl(other)).contains("(28)");
      assertThat(curl("http://" + node.host().addresses().ipv4() + ":" + NODE_PORT))
          .contains("nginx");
    } finally {
      undo.run();
    }
    assertThat(curl(other)).as("the connection is refused").contains("(7)");
  }

  private static String curl(String url) {
    return node.namespace().run("curl", "-sS", "-m2", "--noproxy", "*", url).output();
  }

  @Test
  void aSaturatedLink_dropsPacketsInBothDirections() {
    var undo = Fault.SATURATED.inject(lab, node);
    try {
      Lab.poll(
          "both queues to overflow",
          Duration.ofSeconds(30),
          () ->
              Optional.of(
                      List.of(
                          node.namespace().run("tc", "-s", "qdisc", "show", "dev", "eth0"),
                          lab.lan()
                              .namespace()
                              .run("tc", "-s", "qdisc", "show", "dev", node.name())))
                  .filter(both -> both.stream().noneMatch(q -> q.output().contains("dropped 0,"))));
    } finally {
      undo.run();
    }
    assertThat(node.namespace().run("tc", "qdisc").output()).doesNotContain("tbf");
  }

  @Test
  void reset_repairsEveryFault_andLeavesThePeersConnectionsOpen() throws IOException {
    var working = new Answers(true, true, true, true);
    await(working);
    var kubelet = new InetSocketAddress(node.host().clusterAddresses().ipv4(), 10250);
    try (var peer = lab.node("k8s-master").namespace().call(() -> SocketChannel.open())) {
      order("fault", "hung", node.name());
      // The kernel of a hung node still accepts connections.
      peer.socket().connect(kubelet, 30_000);
      order("fault", "dead-port", node.name());

      order("reset", node.name());

      await(working);
      peer.configureBlocking(false);
      assertThat(peer.read(ByteBuffer.allocate(1))).as("neither FIN nor RST").isZero();
    }
    assertThatThrownBy(() -> order("repair", "hung", node.name()))
        .hasMessageContaining("does not have the fault");
  }

  @Test
  void invalidCommands_areRejected_andOtherCommandsAreDelegated() {
    assertThatThrownBy(() -> order("fault", "fire", "k8s-node")).hasMessageContaining("no-rules");
    assertThatThrownBy(() -> order("fault", "hung")).hasMessageContaining("--help");
    assertThatThrownBy(() -> order("repair", "hung", "k8s-node"))
        .hasMessage("k8s-node does not have the fault hung");
    assertThatThrownBy(() -> order("restart", "containerd", "k8s-node"))
        .hasMessage("the lab has no containerd");
    assertThat(order("status")).isEqualTo("passed on");
  }

  private static String order(String... words) {
    return orders.carryOut(List.of(words));
  }

  private static void await(Answers expected) {
    Lab.poll(
        expected.toString(),
        Duration.ofSeconds(30),
        () -> Optional.of(answers()).filter(expected::equals));
  }

  private static Answers answers() {
    var onLan = node.host().addresses().ipv4();
    var nodeIp = node.host().clusterAddresses().ipv4();
    var other = lab.node("k8s-master").namespace();
    var timeout = Duration.ofMillis(TIMEOUT_MILLIS);
    return new Answers(
        !Pages.get(lab.clientHost().namespace(), "http://" + onLan + ":" + NODE_PORT, timeout)
            .isEmpty(),
        other.call(() -> acceptsProbe(onLan)),
        other.call(() -> sendsTlsAlert(nodeIp)),
        !Pages.get(other, "http://" + nodeIp + ":10256/healthz", timeout).isEmpty());
  }

  private static boolean acceptsProbe(String address) {
    try (var socket = new Socket()) {
      socket.bind(new InetSocketAddress(nextProbePort++));
      socket.connect(new InetSocketAddress(address, NODE_PORT), TIMEOUT_MILLIS);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static boolean sendsTlsAlert(String address) {
    try (var socket = new Socket()) {
      socket.connect(new InetSocketAddress(address, 10250), TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.getOutputStream().write(0x16);
      return socket.getInputStream().read() == 0x15;
    } catch (IOException e) {
      return false;
    }
  }
}
