package io.herald.lab.spread;

import static io.herald.lab.spread.SpreadNetwork.servers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.jna.Function;
import com.sun.jna.Memory;
import com.sun.jna.Platform;
import com.sun.jna.Pointer;
import io.herald.datapath.connections.ConnectionRules;
import io.herald.datapath.connections.routing.PathProbe;
import io.herald.datapath.connections.script.ProgramMaps;
import io.herald.datapath.kernel.BpfMap;
import io.herald.datapath.kernel.IngressProgram;
import io.herald.datapath.kernel.Nft;
import io.herald.datapath.kernel.host.ProbeSource;
import io.herald.datapath.kernel.script.BpfAssembler;
import io.herald.lab.network.Namespace;
import io.herald.lab.network.Sleep;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.noderules.NodeRulesAddress.OtherPods;
import io.herald.model.noderules.NodeRulesAddress.PodNodes;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.SpeakerReport;
import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.TestProcess;
import io.herald.packets.frame.Endpoint;
import io.herald.packets.frame.TcpSegment;
import io.herald.runtime.libc.Libc;
import java.io.IOException;
import java.net.NetworkInterface;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the eBPF program in a real kernel, on nodes whose {@code nft} lacks {@code dup}. Each test
 * after the first breaks one assumption under which the program keeps connections.
 */
@NeedsRoot
class RingProgramIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final IpFamily IPV4 = IpFamily.IPV4;
  private static final int PROG_LOAD = 5;
  private static final int LINK_CREATE = 28;

  /** Runs nft, but fails on the statement dup as a kernel without that module does. */
  private static final String WITHOUT_DUP =
      """
      script=$(cat)
      case $script in *"dup to"*) echo "Error: Could not process rule: No such file or directory" >&2; exit 1;; esac
      echo "$script" | nft "$@"
      """;

  private final SpreadNetwork network = new SpreadNetwork();
  private final Map<String, ConnectionRules> rules = new TreeMap<>();
  private final Path fileSystem = network.programFolder("a").getParent();

  @BeforeEach
  void mount() throws Exception {
    Files.createDirectories(fileSystem);
    TestProcess.of("mount", "-t", "bpf", "bpf", fileSystem.toString()).run().orThrow();
    network.announce("a");
  }

  @AfterEach
  void stop() throws Exception {
    try (network) {
      rules.values().forEach(ConnectionRules::stopAndDelete);
      TestProcess.of("umount", "--lazy", fileSystem.toString()).run().orThrow();
    }
  }

  private void startAll() {
    network.names().forEach(node -> start(node, false));
    awaitRings(2);
  }

  private void start(String node, boolean hasDup) {
    start(node, hasDup, network.programFolder(node));
  }

  private void start(String node, boolean hasDup, Path folder) {
    start(node, hasDup, folder, true);
  }

  private void start(String node, boolean hasDup, Path folder, boolean mayLoad) {
    Namespace host = network.node(node);
    var nft =
        new Nft(host.inside(hasDup ? List.of("nft") : List.of("sh", "-c", WITHOUT_DUP, "nft")));
    var started =
        host.call(
            () -> {
              keepOnlyTheSpeakersCapabilities(mayLoad);
              return ConnectionRules.start(
                  node, nft, folder, () -> probes -> send(node, probes), TIMEOUT);
            });
    started.updateReports(
        network.names().stream().collect(Collectors.toMap(name -> name, this::report)));
    started.updatePlan(planWithOwner("a"));
    started.updateTable(List.of());
    rules.put(node, started);
  }

  private static Plan planWithOwner(String node) {
    var owner = List.of(new Candidate(node, LinkSelection.ALL));
    var assignments =
        Stream.of(IpFamily.values())
            .map(SpreadNetwork::address)
            .map(
                each ->
                    new Assignment(each, new TreeSet<>(), owner, 1, false, List.of(), List.of()))
            .toList();
    return Plan.of(new PlanVersion(1, 1), assignments, List.of());
  }

  /**
   * Leaves this thread, and those that it starts, NET_ADMIN, NET_RAW and optionally BPF. The
   * verifier is stricter with these than with all of root's. A program that the thread runs gets
   * all again.
   */
  private static void keepOnlyTheSpeakersCapabilities(boolean withBpf) {
    int capset = Platform.isARM() ? 91 : 126;
    int[] version3ForThisThread = {0x20080522, 0};
    int bpf = withBpf ? 0x80 : 0;
    int[] effectivePermittedAndInheritable = {0x3000, 0x3000, 0, bpf, bpf, 0};
    var syscall = Function.getFunction(Platform.C_LIBRARY_NAME, "syscall");
    assertThat(
            syscall.invokeInt(
                new Object[] {capset, version3ForThisThread, effectivePermittedAndInheritable}))
        .isZero();
  }

  private void send(String node, List<PathProbe> probes) {
    SpreadNetwork.send(
        network.node(node), "eth0", probes.stream().map(probe -> segment(node, probe)));
  }

  private static TcpSegment segment(String node, PathProbe probe) {
    var from =
        new Endpoint(SpreadNetwork.mac(node), ProbeSource.of(probe.address().family()), 50_000);
    var to = new Endpoint(probe.via(), probe.address(), probe.port().port());
    return new TcpSegment(from, to, 1, 0, TcpSegment.ACK, probe.ttl());
  }

  private int index(String node) {
    return network.node(node).call(() -> NetworkInterface.getByName("eth0").getIndex());
  }

  private SpeakerReport report(String node) {
    var subnets =
        List.of(
            new Cidr(SpreadNetwork.nextHop(node, IpFamily.IPV4), 24),
            new Cidr(SpreadNetwork.nextHop(node, IpFamily.IPV6), 64));
    var link = new Link("eth0", index(node), SpreadNetwork.mac(node), true, true, subnets);
    return new SpeakerReport(node, new MemberId(node + ":7946#1"), List.of(link), false)
        .withNodeRules(Optional.of(NodeRulesStatus.STARTING));
  }

  /**
   * Waits until these speakers, or else all, reach a number of nodes and have told their kernel.
   */
  private void awaitRings(int nodes, String... speakers) {
    for (String node : speakers.length == 0 ? rules.keySet() : List.of(speakers)) {
      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(rules.get(node).ringStatus().rings())
                      .as("%s: %s", node, rules.get(node).ringStatus())
                      .hasSize(2)
                      .allMatch(ring -> ring.nodes().size() == nodes));
    }
    Sleep.during(Duration.ofMillis(500));
  }

  /** Uses the connections without a pause until a node reaches another one. */
  private void assertServedUntilVerified(List<Socket> connections, String node, String other) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(1))
        .until(
            () -> {
              assertThat(servers(connections)).as("while %s starts", node).containsOnly("a");
              return rules.get(node).ringStatus().reaches(other, IPV4);
            });
  }

  private void assertSurviveEveryMove(List<Socket> connections, String owner) {
    for (String next : List.of("b", "c", "a")) {
      network.announce(next);
      assertThat(servers(connections)).as("through %s", next).containsOnly(owner);
    }
  }

  @ParameterizedTest
  @EnumSource(IpFamily.class)
  @Tag("gate")
  void connections_surviveEveryMove_andAPacketOfNoConnectionMakesOneLap(IpFamily family)
      throws IOException {
    startAll();
    var connections = network.connect(family, 10);
    assertSurviveEveryMove(connections, "a");

    network.announce("b");
    assertThat(SpreadNetwork.request(connections.get(0), ".".repeat(100_000) + "?", 1))
        .isEqualTo("a");
    Socket halfClosed = connections.get(1);
    halfClosed.getOutputStream().write('d');
    halfClosed.shutdownOutput();
    assertThat(halfClosed.getInputStream().readNBytes(SpreadNetwork.DOWNLOAD).length)
        .isEqualTo(SpreadNetwork.DOWNLOAD);
    assertThat(network.framesPerSegment(family, 80, TcpSegment.ACK)).isEqualTo(1 + 3);
  }

  @Test
  void nodeWithNftablesIsInTheRing_connectionsOfBothKindsSurvive() {
    network.names().forEach(node -> start(node, node.equals("b")));
    awaitRings(2);
    assertThat(network.programFolder("b")).doesNotExist();
    for (IpFamily family : IpFamily.values()) {
      for (String owner : network.names()) {
        network.announce(owner);
        assertSurviveEveryMove(network.connect(family, 5), owner);
      }
    }
  }

  @Test
  void connectionsAreOlderThanTheProgram_theyEndOnTheirNode_andAreLearnedThere() {
    var busy = network.connect(IPV4, 5);
    var idle = network.connect(IPV4, 5);
    var idleForLonger = network.connect(IpFamily.IPV6, 5);
    start("a", false);
    start("b", false);
    assertServedUntilVerified(busy, "a", "b");
    awaitRings(1);
    assertThat(servers(idle)).as("while c has no program").containsOnly("a");
    start("c", false);
    awaitRings(2);
    assertThat(servers(idleForLonger)).containsOnly("a");

    List.of(busy, idle, idleForLonger).forEach(each -> assertSurviveEveryMove(each, "a"));
  }

  /** The connections fill more than one of the batches in which the speaker reads them. */
  @ParameterizedTest
  @CsvSource({"IPV4, false", "IPV6, false", "IPV4, true", "IPV6, true"})
  void lastLocalPodEnds_onlyThenAreItsConnectionsReset(IpFamily family, boolean staysListed) {
    startAll();
    var untracked = network.connect(family, 1);
    var connections = network.connect(family, 300);
    var a = rules.get("a");
    network.announce("b");
    a.updatePlan(planWithOwner("b"));
    network.nft("a", dropInput("tcp sport " + untracked.get(0).getLocalPort()));
    network
        .node("a")
        .run("conntrack", "-D", "-p", "tcp", "--sport", "" + untracked.get(0).getLocalPort())
        .orThrow("conntrack");
    a.updateAnnounced(tableWithUnreadyPods(family, Set.of()));
    assertThat(servers(untracked).get(0)).contains("reset");
    assertThat(servers(connections)).as("while conntrack knows them").containsOnly("a");

    var pod = family == IPV4 ? IpAddress.parse("10.0.0.3") : IpAddress.parse("fd00::3");
    network.nft(
        "c",
        "table inet pings { chain count { type filter hook input priority 0; icmp type echo-request counter; icmpv6 type echo-request counter; }; }\n");
    a.updateAnnounced(tableWithUnreadyPods(family, Set.of(pod)));
    network.node("a").run("conntrack", "-F").orThrow("conntrack");
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                network
                    .node("c")
                    .run("nft", "list table inet pings")
                    .output()
                    .matches("(?s).*packets [2-9].*"));
    assertThat(servers(connections)).as("while the pod answers pings").containsOnly("a");

    network.nft("a", dropInput("tcp dport 80"));
    network.node("a").run("conntrack", "-F").orThrow("conntrack");
    if (staysListed) {
      network.nft("c", dropInput("icmp type echo-request") + dropInput("icmpv6 type echo-request"));
    } else {
      a.updateAnnounced(tableWithUnreadyPods(family, Set.of()));
    }
    for (Socket connection : connections) {
      assertThat(SpreadNetwork.request(connection, "?", 1)).contains("reset");
    }
  }

  private static String dropInput(String match) {
    return "table inet test { chain test { type filter hook input priority 0; %s drop; }; }\n"
        .formatted(match);
  }

  /** Returns a table in which node b has a ready pod, and node a has only these. */
  private static List<NodeRulesAddress> tableWithUnreadyPods(IpFamily family, Set<IpAddress> pods) {
    return List.of(
        new NodeRulesAddress(
            SpreadNetwork.address(family),
            false,
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.of(new OtherPods(Set.of(), pods, Set.of())),
            true,
            List.of(),
            Optional.of(new PodNodes(Set.of("b"), pods.isEmpty() ? Set.of() : Set.of("a")))));
  }

  @Test
  void speakersAreReplaced_idleAndMovedConnectionsSurvive() {
    startAll();
    var busy = network.connect(IPV4, 5);
    var idle = network.connect(IPV4, 5);
    network.announce("b");
    for (String node : network.names()) {
      rules.get(node).close();
      assertThat(servers(busy)).as("without the speaker of %s", node).containsOnly("a");
      start(node, false);
      assertServedUntilVerified(busy, node, node.equals("a") ? "b" : "a");
    }
    assertSurviveEveryMove(idle, "a");
  }

  @Test
  void nextSpeakerCannotLoadTheProgram_thatOfItsPredecessorKeepsTheMovedConnections() {
    startAll();
    var connections = network.connect(IPV4, 5);
    network.announce("b");
    rules.get("b").close();
    start("b", false, network.programFolder("b"), false);
    await()
        .atMost(TIMEOUT)
        .until(() -> rules.get("b").ringStatus().problem().contains("eBPF program"));

    assertThat(servers(connections)).containsOnly("a");
    assertThat(rules.get("b").ringStatus().rings()).isEmpty();
  }

  @Test
  void clientReusesThePortOfAConnectionThatNeverClosed_theOldEntryTakesNoPacket() {
    startAll();
    // Node b learns the first connection, because no other node knows it.
    network.send(Stream.of(SpreadNetwork.segment(IPV4, "b", 20_000, 80, TcpSegment.ACK)));
    network.send(Stream.of(SpreadNetwork.segment(IPV4, "b", 20_001, 80, TcpSegment.SYN)));
    var connections = new ArrayList<>(network.connect(IPV4, 1, 20_000));
    connections.addAll(network.connect(IPV4, 1, 20_001));

    assertSurviveEveryMove(connections, "a");
  }

  @Test
  void floodsFillTheTables_theAnnouncingNodesConnectionsContinue() {
    startAll();
    var own = network.connect(IPV4, 5);
    network.node("a").sysctl("ipv4/ip_forward", "0");
    network.send(flood(TcpSegment.SYN));
    assertSurviveEveryMove(own, "a");

    long before = sentFrames("b");
    network.send(flood(TcpSegment.ACK));
    assertThat(sentFrames("b") - before)
        .as("of 200,000 packets, those passed on")
        .isLessThan(150_000);
    assertThat(servers(own)).containsOnly("a");
    assertThat(servers(network.connect(IPV4, 5))).containsOnly("a");
    await().atMost(TIMEOUT).until(() -> network.framesPerSegment(IPV4, 80, TcpSegment.ACK) > 1);
    assertSurviveEveryMove(own, "a");
  }

  private long sentFrames(String node) {
    var counter = network.node(node).run("cat", "/sys/class/net/eth0/statistics/tx_packets");
    return Long.parseLong(counter.orThrow("cat").strip());
  }

  /** Returns more segments than both maps of connections hold, for ports that nothing serves. */
  private static Stream<TcpSegment> flood(int flags) {
    return IntStream.range(0, 200_000)
        .mapToObj(n -> SpreadNetwork.segment(IPV4, "a", 1 + n % 10_000, 1000 + n / 10_000, flags));
  }

  @Test
  void anotherProgramAttachesInFront_heraldsReturnsToTheFront() throws IOException {
    startAll();
    var connections = network.connect(IPV4, 5);
    // The result 0 skips the programs after this one, as Cilium's does.
    byte[] skipping = new BpfAssembler().set(BpfAssembler.Register.R0, 0).exit().encode();
    int index = index("b");
    try (var other = IngressProgram.load("other", skipping)) {
      network
          .node("b")
          .call(
              () -> {
                other.attachInFront(index, fileSystem.resolve("other"));
                return true;
              });
    }
    Sleep.during(Duration.ofSeconds(4));
    awaitRings(2);
    assertSurviveEveryMove(connections, "a");
  }

  @Test
  void interfaceGetsAnXdpProgram_itsNodeSaysSo_andLeavesTheRing() {
    startAll();
    var connections = network.connect(IPV4, 5);
    int index = index("b");
    int link = network.node("b").call(() -> attachXdpProgram(index));
    try {
      await().atMost(TIMEOUT).until(() -> rules.get("b").ringStatus().problem().contains("XDP"));
      assertThat(servers(connections)).containsOnly("a");
      await().atMost(TIMEOUT).until(() -> !rules.get("c").ringStatus().reaches("b", IPV4));

      network.announce("c");
      assertThat(servers(connections)).containsOnly("a");
    } finally {
      Libc.close(link);
    }
  }

  /** Attaches an XDP program that lets every packet in, and returns the descriptor of its link. */
  private static int attachXdpProgram(int interfaceIndex) {
    byte[] passing = new BpfAssembler().set(BpfAssembler.Register.R0, 2).exit().encode();
    try (var text = new Memory(passing.length + 1L)) {
      text.clear();
      text.write(0, passing, 0, passing.length);
      long code = Pointer.nativeValue(text);
      long typeXdp = 6;
      long genericXdpHook = 37 | 2L << 32;
      long count = passing.length / Long.BYTES;
      int program = bpf(PROG_LOAD, typeXdp | count << 32, code, code + passing.length);
      try {
        return bpf(LINK_CREATE, program | (long) interfaceIndex << 32, genericXdpHook);
      } finally {
        Libc.close(program);
      }
    }
  }

  private static int bpf(int command, long... attributes) {
    try (var memory = new Memory((long) attributes.length * Long.BYTES)) {
      memory.write(0, attributes, 0, attributes.length);
      int number = Platform.isARM() ? 280 : 321;
      return (int) Libc.syscall(number, command, Pointer.nativeValue(memory), memory.size());
    }
  }

  @Test
  void noSpeakerRenewsTheProgram_itPassesNothing_andRemovalLeavesNothing() throws IOException {
    startAll();
    var connections = network.connect(IPV4, 5);
    rules.get("a").close();
    Sleep.during(Duration.ofMillis(500));
    try (var lease = BpfMap.open(network.programFolder("a"), ProgramMaps.LEASE)) {
      lease.put(
          ProgramMaps.key(ProgramMaps.LEASE),
          ProgramMaps.renewed(Optional.empty(), System.nanoTime()));
    }
    assertThat(network.framesPerSegment(IPV4, 80, TcpSegment.ACK)).isEqualTo(1);
    await().atMost(TIMEOUT).until(() -> !rules.get("b").ringStatus().reaches("a", IPV4));

    rules.values().forEach(ConnectionRules::stopAndDelete);
    assertThat(network.names())
        .allSatisfy(node -> assertThat(network.programFolder(node)).doesNotExist());
    assertThat(servers(connections)).containsOnly("a");
    network.announce("b");
    assertThat(servers(connections)).allMatch(result -> result.contains("reset"));
  }

  @Test
  void nodeHasNoBpfFileSystem_itSaysSo_andGetsNoPackets() {
    var older = network.connect(IPV4, 5);
    start("a", false);
    start("b", false, fileSystem.resolveSibling("herald"));
    start("c", false);
    awaitRings(1, "a", "c");

    assertThat(rules.get("b").ringStatus().problem())
        .contains("; the eBPF program needs the capability BPF");
    assertThat(rules.get("b").status().settled()).isFalse();
    assertThat(servers(older)).containsOnly("a");
  }
}
