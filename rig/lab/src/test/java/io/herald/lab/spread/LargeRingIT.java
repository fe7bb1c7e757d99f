package io.herald.lab.spread;

import static io.herald.lab.spread.SpreadNetwork.servers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.datapath.connections.ConnectionRules;
import io.herald.datapath.kernel.Nft;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.SpeakerReport;
import io.herald.model.testing.NeedsRoot;
import io.herald.packets.frame.TcpSegment;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the ring of one address in a real kernel, on a segment of 26 nodes. Only six of them exist,
 * so a packet that went around all nodes would be lost.
 */
@NeedsRoot
class LargeRingIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final SpreadNetwork network = new SpreadNetwork();
  private final Map<String, ConnectionRules> rules = new TreeMap<>();
  private int version;

  @BeforeEach
  void start() {
    List.of("d", "e", "f").forEach(network::addNode);
    var reports =
        Stream.of("abcdefghijklmnopqrstuvwxyz".split(""))
            .collect(Collectors.toMap(node -> node, LargeRingIT::report));
    for (String node : network.names()) {
      var nft = new Nft(network.node(node).inside(List.of("nft")));
      var started =
          network
              .node(node)
              .call(
                  () ->
                      ConnectionRules.start(
                          node, nft, network.programFolder(node), () -> probes -> {}, TIMEOUT));
      started.updateReports(reports);
      started.updateTable(List.of());
      rules.put(node, started);
    }
  }

  @AfterEach
  void stop() throws Exception {
    rules.values().forEach(ConnectionRules::close);
    network.close();
  }

  private static SpeakerReport report(String node) {
    var subnets =
        List.of(
            new Cidr(SpreadNetwork.nextHop(node, IpFamily.IPV4), 24),
            new Cidr(SpreadNetwork.nextHop(node, IpFamily.IPV6), 64));
    var link = new Link("eth0", 2, SpreadNetwork.mac(node), true, true, subnets);
    return new SpeakerReport(node, new MemberId(node + ":7946#1"), List.of(link), false)
        .withNodeRules(Optional.of(NodeRulesStatus.STARTING));
  }

  /**
   * Gives a plan to some nodes. The plan also has a new address, whose appearance in the kernel
   * shows that a node has loaded it.
   */
  private void load(IpFamily family, String owner, String former, String nodes) {
    var marker = IpAddress.parse((family == IpFamily.IPV4 ? "10.250.0." : "fdff::") + ++version);
    var candidates = List.of(new Candidate(owner, LinkSelection.ALL));
    var formerOwners = former.chars().mapToObj(Character::toString).toList();
    var assignments =
        Stream.of(SpreadNetwork.address(family), marker)
            .map(
                address ->
                    new Assignment(
                        address, new TreeSet<>(), candidates, 1, false, List.of(), formerOwners))
            .toList();
    for (String node : nodes.split("")) {
      rules.get(node).updatePlan(Plan.of(new PlanVersion(1, version), assignments, List.of()));
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(network.nft(node, "list ruleset"))
                      .contains(marker.toString(), "goto search_ordinary"));
    }
  }

  @ParameterizedTest
  @EnumSource(IpFamily.class)
  void connections_surviveSeveralMoves_whileTheNodesLoadEachPlanOneByOne(IpFamily family) {
    String owner = "c";
    String former = "";
    load(family, owner, former, "abcdef");
    network.announce(owner);
    List<Socket> connections = new ArrayList<>();
    for (String next : List.of("f", "a", "e")) {
      connections.addAll(network.connect(family, 5));
      List<String> before = servers(connections);
      assertThat(before).endsWith(owner);
      network.announce(next);
      assertThat(servers(connections)).as("before any node has the plan").isEqualTo(before);
      former = owner + former;
      owner = next;
      for (String node : "dafbec".split("")) {
        load(family, owner, former, node);
        assertThat(servers(connections)).as("after %s has the plan", node).isEqualTo(before);
      }
    }

    assertThat(network.framesPerSegment(family, 80, TcpSegment.ACK))
        .as("a packet of no connection reaches node a, and goes twice around four nodes")
        .isEqualTo(1 + 2 * 4);
    network.node("c").run("conntrack", "--flush");
    network.nft("c", "insert rule inet proxy services tcp dport 80 redirect to :81");
    assertThat(servers(connections.subList(0, 5))).allMatch(result -> result.contains("reset"));
  }
}
