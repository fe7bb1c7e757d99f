package io.herald.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.herald.cluster.spread.Greeting;
import io.herald.cluster.spread.Target;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.Namespace;
import io.herald.lab.node.Node;
import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks against the real kube-proxy what the simulation assumes about it; see its {@code
 * KernelRule}. The tests write the EndpointSlice themselves, and use node ports to choose the node.
 */
@OnCluster(installed = false)
class KubeProxyModelIT extends TrafficFixture {
  private static final int NODE_PORT = 30_707;
  private static final int TIMEOUT_MILLIS = 1000;

  /** Enough connections to reach each of three pods nearly always. */
  private static final int ATTEMPTS = 30;

  /** The time after a change of its rules within which kube-proxy has cleaned conntrack. */
  private static final int CLEANUP_MILLIS = 2000;

  private static final String READY = "{ready: true, serving: true, terminating: false}";
  private static final String TERMINATING = "{ready: false, serving: true, terminating: true}";
  private static final String UNREADY = "{ready: false, serving: false, terminating: false}";
  private static final String REFUSED = "refused";
  private static final String DROPPED = "dropped";

  private final Map<String, String> pods = new HashMap<>();
  private final Namespace client;

  KubeProxyModelIT(TestCluster herald, @TempDir Path folder) {
    super(herald, folder);
    targets = List.of();
    client = cluster.clientHost().namespace();
  }

  @BeforeEach
  void start() {
    herald.installAnew();
    serve();
    herald.kubectl("delete endpointslice model --ignore-not-found");
    for (var pod : herald.api().list("/api/v1/namespaces/default/pods")) {
      pods.put(Json.text(pod, "spec", "nodeName"), Json.text(pod, "status", "podIP"));
    }
  }

  @Test
  void newConnections_followThePolicy_andUseTerminatingPodsOnlyWithoutReadyOnes()
      throws IOException {
    service("externalTrafficPolicy: Cluster");
    endpoints(READY, READY, TERMINATING);
    awaitResults(a, a.name(), b.name());
    endpoints(UNREADY, UNREADY, TERMINATING);
    awaitResults(a, c.name());
    try (var socket = connect(a)) {
      assertThat(greeting(socket).isFrom(a.host())).as("masqueraded").isTrue();
    }
    endpoints(UNREADY, UNREADY, UNREADY);
    awaitResults(a, REFUSED);

    service("externalTrafficPolicy: Local");
    endpoints(UNREADY, READY, TERMINATING);
    awaitResults(a, DROPPED);
    awaitResults(b, b.name());
    awaitResults(c, c.name());
    try (var socket = connect(b)) {
      assertThat(greeting(socket).isFrom(cluster.clientHost())).as("not masqueraded").isTrue();
    }
    assertThat(result(a.namespace(), a)).as("the node's own connection").isEqualTo(b.name());
  }

  @Test
  void affinity_keepsAPod_untilThatStopsBeingReady() {
    service("sessionAffinity: ClientIP");
    endpoints(UNREADY, READY, UNREADY);
    awaitResults(a, b.name());
    endpoints(READY, READY, READY);
    pause(CLEANUP_MILLIS);
    assertThat(results(a)).containsOnly(b.name());

    Set<String> afterwards = new HashSet<>();
    for (int i = 0; i < 12 && Set.of(b.name()).containsAll(afterwards); i++) {
      endpoints(UNREADY, UNREADY, UNREADY);
      awaitResults(a, REFUSED);
      endpoints(READY, READY, READY);
      afterwards.add(await().until(() -> result(client, a), pods::containsKey));
    }
    assertThat(afterwards)
        .as("the pods after all have been unready")
        .containsAnyOf(a.name(), c.name());
  }

  @Test
  void udpFlow_losesItsEntryOnlyWhenAnotherPodServesAndItsOwnDoesNot_andTcpKeepsIt()
      throws IOException {
    service("externalTrafficPolicy: Cluster");
    endpoints(UNREADY, READY, UNREADY);
    awaitResults(a, b.name());
    try (var flow = client.call(DatagramSocket::new);
        var connection = connect(a)) {
      greeting(connection);
      assertThat(query(flow)).isEqualTo(b.name());

      endpoints(UNREADY, TERMINATING, READY);
      awaitResults(a, c.name());
      pause(CLEANUP_MILLIS);
      assertThat(query(flow)).as("while its pod terminates").isEqualTo(b.name());

      endpoints(UNREADY, UNREADY, UNREADY);
      awaitResults(a, REFUSED);
      pause(CLEANUP_MILLIS);
      assertThat(query(flow)).as("while no pod serves").isEqualTo(b.name());

      endpoints(UNREADY, UNREADY, READY);
      await().until(() -> query(flow), c.name()::equals);
      assertThat(echo(connection)).isEqualTo('?');
    }
  }

  @Test
  void connectionWithoutAnEntry_isResetIfItIsMasqueraded_andOtherwiseContinues()
      throws IOException {
    service("externalTrafficPolicy: Cluster");
    endpoints(UNREADY, READY, UNREADY);
    awaitResults(a, b.name());
    try (var socket = connect(a)) {
      greeting(socket);
      forget(a);
      assertThatThrownBy(() -> echo(socket)).hasMessageContaining("reset");
    }

    service("externalTrafficPolicy: Local");
    awaitResults(a, DROPPED);
    awaitResults(c, DROPPED);
    awaitResults(b, b.name());
    try (var socket = connect(b)) {
      greeting(socket);
      forget(b);
      assertThat(echo(socket)).isEqualTo('?');
    }
  }

  @Test
  void stoppedProxy_keepsItsRules_untilItStartsAgain() {
    service("externalTrafficPolicy: Cluster");
    endpoints(UNREADY, READY, UNREADY);
    awaitResults(a, b.name());
    cluster.machine(a).stop(Machine.KUBE_PROXY);
    try {
      endpoints(UNREADY, UNREADY, READY);
      awaitResults(b, c.name());
      assertThat(results(a)).containsOnly(b.name());
    } finally {
      cluster.machine(a).start(Machine.KUBE_PROXY);
    }
    awaitResults(a, c.name());
  }

  private void service(String field) {
    herald.apply(
        """
        apiVersion: v1
        kind: Service
        metadata: {name: model}
        spec:
          type: NodePort
          ipFamilies: [IPv4]
          %1$s
          ports:
          - {name: tcp, port: %2$d, nodePort: %3$d}
          - {name: udp, port: %2$d, nodePort: %3$d, protocol: UDP}
        """
            .formatted(field, Target.ECHO_PORT, NODE_PORT));
  }

  /** Sets the conditions of the pods on the nodes a, b and c. */
  private void endpoints(String... conditions) {
    var slice =
        new StringBuilder(
            """
            apiVersion: discovery.k8s.io/v1
            kind: EndpointSlice
            metadata: {name: model, labels: {kubernetes.io/service-name: model}}
            addressType: IPv4
            ports: [{name: tcp, port: %1$d}, {name: udp, port: %1$d, protocol: UDP}]
            endpoints:
            """
                .formatted(Target.ECHO_PORT));
    var nodes = List.of(a.name(), b.name(), c.name());
    for (int i = 0; i < conditions.length; i++) {
      slice.append(
          "- {addresses: [%s], nodeName: %s, conditions: %s}\n"
              .formatted(pods.get(nodes.get(i)), nodes.get(i), conditions[i]));
    }
    herald.apply(slice.toString());
  }

  private void forget(Node node) {
    node.namespace()
        .run("conntrack", "--delete", "-p", "tcp", "--orig-port-dst", "" + NODE_PORT)
        .orThrow("conntrack");
  }

  private void awaitResults(Node node, String... expected) {
    await().untilAsserted(() -> assertThat(results(node)).containsOnly(expected));
  }

  /** Returns what new connections to a node's port get. It stops at the first failure. */
  private Set<String> results(Node node) {
    Set<String> results = new HashSet<>();
    for (int i = 0; i < ATTEMPTS && pods.keySet().containsAll(results); i++) {
      results.add(result(client, node));
    }
    return results;
  }

  /** Returns the node of the pod that answers a new connection, or how the connection fails. */
  private static String result(Namespace from, Node node) {
    try (var socket = connect(from, node)) {
      return greeting(socket).node();
    } catch (SocketTimeoutException e) {
      return DROPPED;
    } catch (ConnectException e) {
      return REFUSED;
    } catch (IOException e) {
      return e.toString();
    }
  }

  private Socket connect(Node node) throws IOException {
    return connect(client, node);
  }

  private static Socket connect(Namespace from, Node node) throws IOException {
    Socket socket =
        from.call(
            () -> {
              var bound = new Socket();
              bound.bind(null);
              return bound;
            });
    try {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.connect(nodePort(node), TIMEOUT_MILLIS);
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  private static InetSocketAddress nodePort(Node node) {
    return new InetSocketAddress(node.host().addresses().ipv4(), NODE_PORT);
  }

  private static Greeting greeting(Socket socket) throws IOException {
    var line = new byte[200];
    return Greeting.parse(
        new String(line, 0, Math.max(0, socket.getInputStream().read(line)), US_ASCII));
  }

  private static int echo(Socket socket) throws IOException {
    socket.getOutputStream().write('?');
    return socket.getInputStream().read();
  }

  /** Returns the node of the pod that answers a datagram through node a. */
  private String query(DatagramSocket flow) throws IOException {
    flow.setSoTimeout(TIMEOUT_MILLIS);
    flow.send(new DatagramPacket(new byte[1], 1, nodePort(a)));
    var answer = new DatagramPacket(new byte[200], 200);
    try {
      flow.receive(answer);
    } catch (SocketTimeoutException e) {
      return DROPPED;
    }
    return Greeting.parse(new String(answer.getData(), 0, answer.getLength(), US_ASCII)).node();
  }
}
