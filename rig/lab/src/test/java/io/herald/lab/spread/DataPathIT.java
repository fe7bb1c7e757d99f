package io.herald.lab.spread;

import static io.herald.lab.spread.SpreadNetwork.NODES;
import static io.herald.lab.spread.SpreadNetwork.query;
import static io.herald.lab.spread.SpreadNetwork.request;
import static io.herald.lab.spread.SpreadNetwork.servers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.datapath.connections.ConnectionRules;
import io.herald.datapath.kernel.Nft;
import io.herald.datapath.kernel.script.Template;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.MemberId;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Backend;
import io.herald.model.spread.Backend.Share;
import io.herald.model.spread.Ports;
import io.herald.model.spread.SpreadAddress;
import io.herald.model.testing.NeedsRoot;
import io.herald.packets.frame.TcpSegment;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the nftables rules in a real kernel, with tables written by the test. */
@NeedsRoot
class DataPathIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final SpreadNetwork network = new SpreadNetwork();
  private final Map<String, ConnectionRules> paths = new TreeMap<>();
  private List<SpreadAddress> table = List.of();
  private int marker;

  @BeforeEach
  void start() {
    NODES.forEach(this::startSpeaker);
    network.announce("a");
  }

  @AfterEach
  void stop() throws Exception {
    paths.values().forEach(ConnectionRules::close);
    network.close();
  }

  private void startSpeaker(String node) {
    ConnectionRules path =
        ConnectionRules.start(
            node,
            new Nft(network.node(node).inside(List.of("nft"))),
            network.programFolder(node),
            () -> probe -> {},
            TIMEOUT);
    path.updateReports(
        network.names().stream().collect(Collectors.toMap(name -> name, DataPathIT::report)));
    paths.put(node, path);
  }

  private static SpeakerReport report(String node) {
    Link link = new Link("eth0", 2, SpreadNetwork.mac(node), true, true, List.of());
    return new SpeakerReport(node, new MemberId(node + ":7946#1"), List.of(link), false)
        .withNodeRules(Optional.of(new NodeRulesStatus("", true, Set.of(), Set.of(), Map.of())));
  }

  /** Each string, such as "ba", is the node list for an equal share of the buckets. */
  private SpreadAddress entry(IpAddress address, boolean byClient, String... lists) {
    List<List<String>> buckets =
        IntStream.range(0, SpreadAddress.BUCKETS)
            .mapToObj(
                bucket ->
                    lists[bucket % lists.length].chars().mapToObj(Character::toString).toList())
            .toList();
    List<Backend> backends =
        network.names().stream()
            .map(
                node ->
                    new Backend(
                        node,
                        "eth0",
                        SpreadNetwork.nextHop(node, address.family()),
                        Backend.Verification.VERIFIED,
                        Stream.of(lists).anyMatch(list -> list.startsWith(node))
                            ? Share.ACTIVE
                            : Share.DRAINING))
            .toList();
    return new SpreadAddress(
        address,
        true,
        byClient,
        80,
        Ports.of(List.of(new ServicePort("TCP", 80), new ServicePort("UDP", 53))),
        false,
        backends,
        buckets);
  }

  private void spread(IpFamily family, String... lists) {
    table = List.of(entry(SpreadNetwork.address(family), false, lists));
    load(network.names());
  }

  /** A new address at the end of the table shows when the nodes have loaded all of it. */
  private void load(List<String> nodes) {
    IpAddress last =
        IpAddress.parse((table.get(0).address().isIpv4() ? "10.250.0." : "fdff::") + ++marker);
    List<SpreadAddress> marked =
        Stream.concat(table.stream(), Stream.of(entry(last, false, "a"))).toList();
    nodes.forEach(node -> paths.get(node).updateTable(marked));
    for (String node : nodes) {
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(paths.get(node).traffic())
                      .as(paths.get(node).status().problem())
                      .containsKey(last));
    }
  }

  @ParameterizedTest
  @EnumSource(IpFamily.class)
  void connections_stayWithTheirNodesThroughEveryChange(IpFamily family) {
    List<Socket> connections = new ArrayList<>(network.connect(family, 20));
    spread(family, "a", "ba", "ca");
    connections.addAll(network.connect(family, 60));
    List<String> before = servers(connections);
    assertThat(before.subList(0, 20)).containsOnly("a");
    assertThat(before.subList(20, 80)).containsOnly("a", "b", "c");

    for (List<String> lists :
        List.of(List.of("ba", "cba", "ac"), List.of("cba", "acb", "bac"), List.of("c"))) {
      spread(family, lists.toArray(String[]::new));
      for (String announcer : NODES) {
        network.announce(announcer);
        assertThat(servers(connections)).as("%s through %s", lists, announcer).isEqualTo(before);
      }
    }
    network.announce("a");
    assertThat(servers(network.connect(family, 20))).containsOnly("c");
    assertThat(paths.get("c").traffic().get(SpreadNetwork.address(family)).packets())
        .isGreaterThan(100);
  }

  /** A transaction can take effect while a packet is between two hooks. */
  @Test
  void busyConnections_surviveTheMomentOfEachChange() {
    spread(IpFamily.IPV4, "c");
    List<Socket> connections = network.connect(IpFamily.IPV4, 10);

    var changes =
        CompletableFuture.runAsync(
            () -> {
              for (int i = 0; i < 20; i++) {
                spread(IpFamily.IPV4, "abc");
                spread(IpFamily.IPV4, "acb");
              }
            });

    while (!changes.isDone()) {
      assertThat(servers(connections)).containsOnly("c");
    }
    assertThat(changes).isCompleted();
  }

  @ParameterizedTest
  @EnumSource(IpFamily.class)
  void largePackets_passANarrowPathAndFragmentation(IpFamily family) throws IOException {
    spread(family, "b", "c");
    network.narrowPath();
    for (Socket socket : network.connect(family, 10)) {
      assertThat(request(socket, "d", SpreadNetwork.DOWNLOAD).length())
          .isEqualTo(SpreadNetwork.DOWNLOAD);
      assertThat(request(socket, ".".repeat(100_000) + "?", 1)).isIn("b", "c");
    }
    DatagramSocket flow = network.flow(family);
    assertThat(query(flow, 5000)).isIn("b", "c").isEqualTo(query(flow, 10));
  }

  @ParameterizedTest
  @EnumSource(IpFamily.class)
  void udpFlow_staysWithItsNode_andANewOneGoesToTheOwner(IpFamily family) throws IOException {
    DatagramSocket first = network.flow(family);
    assertThat(query(first, 10)).isEqualTo("a");
    spread(family, "ba");
    DatagramSocket second = network.flow(family);
    assertThat(query(second, 10)).isEqualTo("b");
    spread(family, "cba");

    assertThat(List.of(query(first, 5000), query(second, 10), query(network.flow(family), 5000)))
        .containsExactly("a", "b", "c");
  }

  @Test
  void clientAffinity_sendsAllConnectionsOfAClientToOneNode() {
    table = List.of(entry(SpreadNetwork.address(IpFamily.IPV4), true, "a", "b", "c"));
    load(NODES);

    assertThat(Set.copyOf(servers(network.connect(IpFamily.IPV4, 30)))).hasSize(1);
  }

  @Test
  void deadNode_isSkippedWithoutANewTable_andItsConnectionsSurviveAFalseAlarm() {
    spread(IpFamily.IPV4, "a", "b", "c");
    List<Socket> connections = new ArrayList<>(network.connect(IpFamily.IPV4, 40));
    List<String> before = new ArrayList<>(servers(connections));

    // The nodes do not detect the failure at the same moment.
    setStatusOfB(NodeStatus.NODE_DOWN, "a");
    connections.forEach(socket -> request(socket, ".", 0));
    setStatusOfB(NodeStatus.NODE_DOWN, "c");
    List<Socket> meanwhile = network.connect(IpFamily.IPV4, 40);
    assertThat(servers(meanwhile)).containsOnly("a", "c");
    connections.forEach(socket -> request(socket, ".", 0));
    connections.addAll(meanwhile);
    before.addAll(servers(meanwhile));
    setStatusOfB(NodeStatus.UP, "a", "c");

    assertThat(servers(connections)).contains("b").isEqualTo(before);
  }

  private void setStatusOfB(NodeStatus status, String... observers) {
    NodeView view =
        new NodeView(
            Map.of("b", new NodeView.Entry(status, 0, HeartbeatStatus.UNKNOWN, false, false, "")),
            Set.of("b"),
            Map.of());
    Stream.of(observers).forEach(node -> paths.get(node).updateNodes(view));
    load(NODES);
  }

  @Test
  void nodeWithAStaleTable_forwardsUnknownTraffic_andAnUnknownConnectionIsReset() {
    spread(IpFamily.IPV4, "c");
    List<Socket> connections = network.connect(IpFamily.IPV4, 10);
    table = List.of(entry(SpreadNetwork.address(IpFamily.IPV4), false, "bc"));
    load(List.of("a", "c"));
    assertThat(servers(connections)).containsOnly("c");
    assertThat(servers(network.connect(IpFamily.IPV4, 10))).containsOnly("b");

    network.node("c").run("conntrack", "--flush");
    network.nft("c", "insert rule inet proxy services tcp dport 80 redirect to :81");
    assertThat(servers(connections)).allMatch(result -> result.contains("reset"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void rules_outliveTheSpeaker_returnAfterDeletion_andAreRemovedOnLeaving(boolean newerNft)
      throws Exception {
    if (newerNft) {
      NODES.forEach(network::addSetOfANewerNft);
      assertThat(tables()).contains("inet host");
    }
    spread(IpFamily.IPV4, "b", "c");
    List<Socket> connections = network.connect(IpFamily.IPV4, 20);
    List<String> before = servers(connections);

    paths.get("a").close();
    assertThat(servers(connections)).isEqualTo(before);
    startSpeaker("a");
    load(NODES);
    assertThat(servers(connections)).isEqualTo(before);
    assertThat(tables()).contains("herald-spread-2").doesNotContain("herald-spread-1");

    new Nft(network.node("a").inside(List.of("nft")))
        .apply(Template.deletion(Set.of("netdev herald-spread-2", "ip herald-spread-2")));
    await()
        .atMost(TIMEOUT)
        .until(() -> !paths.get("a").traffic().isEmpty() && tables().contains("herald-spread-1"));
    assertThat(servers(connections)).isEqualTo(before);

    paths.get("a").stopAndDelete();
    assertThat(tables()).doesNotContain("herald");
  }

  private void growToTenNodes() {
    List.of("defghij".split("")).forEach(network::addNode);
    paths.values().forEach(ConnectionRules::close);
    network.names().forEach(this::startSpeaker);
  }

  @ParameterizedTest
  @EnumSource(IpFamily.class)
  void strayPacket_causesAtMostFourFrames_andOneIfItsPortIsClosed(IpFamily family) {
    growToTenNodes();
    spread(family, "a", "ba", "ca", "da", "ea", "fa", "ga", "ha", "ia", "ja");
    assertThat(Set.copyOf(servers(network.connect(family, 200)))).hasSize(10);

    for (int flags : List.of(TcpSegment.ACK, TcpSegment.RST, TcpSegment.SYN | TcpSegment.ACK)) {
      assertThat(network.framesPerSegment(family, 80, flags))
          .as("flags %d", flags)
          .isBetween(2L, 4L);
    }
    assertThat(network.framesPerSegment(family, 81, TcpSegment.SYN)).isEqualTo(1);
    assertThat(network.framesPerSegment(family, 81, TcpSegment.ACK)).isEqualTo(1);
  }

  @Test
  void tenNodes_loadAChangeOneByOne_andNoConnectionBreaks() {
    growToTenNodes();
    spread(IpFamily.IPV4, "abcdefghij".split(""));
    List<Socket> connections = new ArrayList<>(network.connect(IpFamily.IPV4, 100));
    List<String> before = new ArrayList<>(servers(connections));
    var changed =
        entry(
            SpreadNetwork.address(IpFamily.IPV4),
            false,
            "ca",
            "db",
            "ec",
            "fd",
            "ge",
            "hf",
            "ig",
            "jh",
            "ai",
            "bj");

    for (boolean wide : List.of(true, false)) {
      table = List.of(changed.withWideSearch(wide));
      for (String node : "ehabjcgdif".split("")) {
        load(List.of(node));
        assertThat(servers(connections)).as("after %s", node).isEqualTo(before);
      }
    }
  }

  private String tables() {
    return network.node("a").run("nft", "list", "flowtables").output();
  }

  @Test
  void missingCapability_isReportedWithItsRemedy() {
    List<String> unprivileged =
        List.of("setpriv", "--bounding-set", "-net_admin", "--inh-caps", "-net_admin", "nft");
    try (ConnectionRules path =
        ConnectionRules.start(
            "a",
            new Nft(network.node("a").inside(unprivileged)),
            network.programFolder("a"),
            () -> probe -> {},
            TIMEOUT)) {
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> assertThat(path.status().problem()).contains("lacks the capability NET_ADMIN"));
    }
  }
}
