package io.herald.lab.spread;

import static io.herald.lab.spread.SpreadNetwork.servers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.herald.datapath.kernel.Nft;
import io.herald.datapath.pods.LinuxPodKernel;
import io.herald.datapath.pods.PodKernel;
import io.herald.datapath.pods.ledger.Detour;
import io.herald.datapath.pods.ledger.PodDecisions.HeldPort;
import io.herald.datapath.pods.script.SampleRules;
import io.herald.model.net.Flow;
import io.herald.model.net.Flow.TcpState;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.TcpConnection;
import io.herald.model.noderules.NodeRulesAddress.Pod;
import io.herald.model.plan.AddressSet;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.testing.NeedsRoot;
import io.herald.packets.frame.TcpSegment;
import io.herald.packets.link.RawSyns;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Checks against the real kernel what the simulation assumes about conntrack, forwarding and the
 * rules for pods; see its {@code KernelRule}. Node a announces the address, and its stand-in for
 * kube-proxy sends the clients to the server on node b.
 */
@NeedsRoot
class KernelModelIT {
  private static final IpFamily V4 = IpFamily.IPV4;
  private static final IpAddress ADDRESS = SpreadNetwork.address(V4);
  private static final ServicePort WEB = new ServicePort("TCP", 80);
  private static final int SILENCE_MILLIS = 700;

  private final SpreadNetwork network = new SpreadNetwork();
  private final PodKernel kernel =
      new LinuxPodKernel(new Nft(network.node("a").inside(List.of("nft"))), new RawSyns()::send);

  @BeforeEach
  void start() {
    network.announce("a");
    network.nft(
        "a",
        """
        insert rule inet proxy services ip daddr 10.9.0.1 th dport { 53, 80, 81 } dnat ip to 10.0.0.2
        add chain inet proxy source { type nat hook postrouting priority srcnat; }
        add rule inet proxy source ct status dnat masquerade fully-random
        """);
  }

  @AfterEach
  void stop() throws Exception {
    network.close();
  }

  @Test
  void entry_showsWhetherItsConnectionWorks_idles_waitsOrStalls() throws IOException {
    Socket socket = network.connect(V4, 1).get(0);
    TcpConnection tuple = tuple(socket.getLocalPort(), 80);
    assertThat(servers(List.of(socket))).containsExactly("b");
    assertThat(entry(tuple).orElseThrow())
        .matches(
            flow -> flow.answered() && flow.assured() && flow.pod().equals(pod("b").address()));
    awaitState(tuple, TcpState.WORKING);
    awaitState(tuple, TcpState.IDLE);

    silence("b");
    socket.getOutputStream().write('?');
    awaitState(tuple, TcpState.WAITING);
    awaitState(tuple, TcpState.STALLED);
  }

  @Test
  void entries_haveTheDefaultTimeouts() {
    assertThat(
            List.of(
                "tcp_timeout_syn_sent",
                "tcp_timeout_unacknowledged",
                "tcp_timeout_close",
                "udp_timeout",
                "udp_timeout_stream",
                "tcp_loose"))
        .map(name -> network.node("a").run("sysctl", "-n", "net.netfilter.nf_conntrack_" + name))
        .map(result -> result.output().strip())
        .containsExactly("120", "300", "10", "30", "120", "1");
  }

  @Test
  void refusedSynOrBareAck_leavesNoEntry_andAnUnansweredOneDoes() throws IOException {
    IpAddress b = pod("b").address();
    assertThat(probe(b, 80, false)).get().matches(Flow::answered);
    assertThat(probe(b, 81, false)).isEmpty();
    assertThat(probe(b, 80, true)).isEmpty();

    ServerSocket hung = network.node("b").call(() -> new ServerSocket(81));
    try (hung) {
      assertThat(probe(b, 81, false))
          .as("a server that never accepts")
          .get()
          .matches(Flow::answered);
    }
    silence("b");
    assertThat(probe(b, 80, false)).get().matches(flow -> !flow.answered());
    assertThat(probe(b, 80, true)).get().matches(flow -> !flow.answered());
  }

  @Test
  void nodeThatDoesNotForward_recordsArrivals_createsNoEntry_andConnectsItself() throws Exception {
    Socket older = network.connect(V4, 1).get(0);
    loadSampling();
    network.node("a").sysctl("ipv4/ip_forward", "0");

    sendSyns(1);

    assertThat(onA(kernel::arrivals)).containsExactly(tuple(20_000, 80));
    assertThat(onA(kernel::samples)).isEmpty();
    assertThat(entry(tuple(20_000, 80))).isEmpty();
    assertThat(probe(pod("b").address(), 80, false)).get().matches(Flow::answered);
    assertUnanswered(older);
    network.node("a").sysctl("ipv4/ip_forward", "1");
    assertThat(nextByte(older)).isEqualTo('b');
  }

  @Test
  void sampling_recordsOneSynOfABurst_forAFewSeconds() throws Exception {
    loadSampling();

    sendSyns(20);

    assertThat(onA(kernel::arrivals)).containsExactly(tuple(20_000, 80));
    assertThat(onA(kernel::samples).keySet())
        .map(SampleRules.Sample::connection)
        .containsExactly(tuple(20_000, 80));
    await()
        .atMost(SampleRules.LIFETIME.plusSeconds(2))
        .until(() -> onA(kernel::arrivals).isEmpty() && onA(kernel::samples).isEmpty());
  }

  @Test
  void detour_takesOnlyNewConnections_andASelectiveOneDropsTheFirstSyn() throws Exception {
    List<Socket> older = network.connect(V4, 1);

    kernel.loadDetours(List.of(detour(false)));
    assertThat(servers(network.connect(V4, 3))).containsOnly("c");
    assertThat(servers(older)).containsOnly("b");

    kernel.loadDetours(List.of(detour(true)));
    sendSyns(2);
    assertThat(entry(tuple(20_000, 80))).isEmpty();
    assertThat(servers(network.connect(V4, 3))).containsOnly("c");

    kernel.loadDetours(List.of());
    assertThat(servers(network.connect(V4, 3))).containsOnly("b");
  }

  @Test
  void detour_endsWithItsLease() throws Exception {
    kernel.loadDetours(List.of(detour(false)));

    await()
        .atLeast(PodKernel.LEASE.minusSeconds(2))
        .atMost(PodKernel.LEASE.plusSeconds(10))
        .pollInterval(Duration.ofMillis(500))
        .until(() -> servers(network.connect(V4, 1)), List.of("b")::equals);
  }

  @Test
  void hold_dropsOnlyThePacketsOfUnknownConnections_whichAreOtherwiseReset() throws Exception {
    List<Socket> sockets = network.connect(V4, 2);
    Socket forgotten = sockets.get(0);
    kernel.loadHolds(Set.of(new HeldPort(ADDRESS, 80)));
    onA(() -> kernel.sweep(Set.of(), flow -> flow.clientPort() == forgotten.getLocalPort()));

    assertUnanswered(forgotten);
    assertThat(servers(sockets.subList(1, 2))).containsOnly("b");
    assertThat(servers(network.connect(V4, 1))).containsOnly("b");

    kernel.loadHolds(Set.of());
    assertThatThrownBy(() -> nextByte(forgotten)).hasMessageContaining("reset");
  }

  private <T> T onA(Callable<T> task) {
    return network.node("a").call(task);
  }

  private static Pod pod(String node) {
    return new Pod(SpreadNetwork.nextHop(node, V4), 80, node);
  }

  private static Detour detour(boolean selective) {
    return new Detour(ADDRESS, WEB, selective, selective, List.of(pod("c")), List.of(pod("b")));
  }

  private static TcpConnection tuple(int from, int to) {
    return new TcpConnection(IpAddress.parse("10.1.0.1"), from, ADDRESS, to);
  }

  private Optional<Flow> entry(TcpConnection tuple) {
    return Optional.ofNullable(onA(() -> kernel.find(List.of(tuple))).get(tuple));
  }

  private void awaitState(TcpConnection tuple, TcpState state) {
    await()
        .pollInterval(Duration.ofMillis(50))
        .until(() -> entry(tuple).orElseThrow().state(), state::equals);
  }

  /**
   * Sends a probe from node a, and returns its entry. A veth delivers the reply during the call.
   */
  private Optional<Flow> probe(IpAddress pod, int port, boolean bareAck) {
    return entry(onA(() -> kernel.send(pod, port, bareAck)).orElseThrow());
  }

  private void silence(String node) {
    network.nft(
        node,
        "table inet silent { chain in { type filter hook input priority 0; ip protocol tcp drop; }; }");
  }

  private void loadSampling() throws IOException, InterruptedException {
    String index = network.node("a").run("cat", "/sys/class/net/eth0/ifindex").output().strip();
    var link =
        new Link("eth0", Integer.parseInt(index), SpreadNetwork.mac("a"), true, true, List.of());
    kernel.loadSampling(AddressSet.copyOf(List.of(ADDRESS)), List.of(link));
  }

  /** Sends SYNs to node a, from port 20,000 upwards. */
  private void sendSyns(int count) {
    network.send(
        IntStream.range(20_000, 20_000 + count)
            .mapToObj(from -> SpreadNetwork.segment(V4, "a", from, 80, TcpSegment.SYN)));
  }

  private static void assertUnanswered(Socket socket) throws IOException {
    int timeout = socket.getSoTimeout();
    socket.setSoTimeout(SILENCE_MILLIS);
    socket.getOutputStream().write('?');
    assertThatThrownBy(() -> nextByte(socket)).isInstanceOf(SocketTimeoutException.class);
    socket.setSoTimeout(timeout);
  }

  private static char nextByte(Socket socket) throws IOException {
    return (char) socket.getInputStream().read();
  }
}
