package io.herald.announcer.standin;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.announcer.arpndp.PacketCeiling;
import io.herald.announcer.neighbor.NeighborChecks;
import io.herald.announcer.neighbor.NeighborFrames;
import io.herald.announcer.neighbor.ProbeBudget;
import io.herald.announcer.neighbor.Rates;
import io.herald.health.liveness.NodeStates;
import io.herald.health.neighbor.LanHostProbes;
import io.herald.health.neighbor.NodeIdentity;
import io.herald.health.probe.TcpProbe;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ServiceKey;
import io.herald.packets.frame.ArpPacket;
import io.herald.packets.frame.EthernetFrame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the ARP packets at every port of a simulated LAN while speakers are down. */
@Tag("slow")
class ArpRateTest {
  private static final long MS = 1_000_000;
  private static final MacAddress CLIENT = MacAddress.parse("02:00:00:00:ff:ff");

  private final List<Node> nodes = new ArrayList<>();
  private final Map<String, SpeakerReport> reports = new HashMap<>();
  private final List<Assignment> assignments = new ArrayList<>();
  private final List<EthernetFrame> toClient = new ArrayList<>();
  private Predicate<EthernetFrame> dropped = frame -> false;
  private long now;

  /** A node's kernel and its speaker. */
  private final class Node implements Port, StandIn.Events {
    final String name;
    final IpAddress address;
    final Link link;
    final List<Long> sentAt = new ArrayList<>();
    final ProbeBudget budget = new ProbeBudget(new PacketCeiling(0, 0).forNodeProbes());
    final NeighborChecks checks = new NeighborChecks(budget, (on, frame) -> send(frame.encode()));
    final StandIn standIn =
        new StandIn(
            mac -> !mac.equals(CLIENT),
            address -> false,
            to -> () -> TcpProbe.Result.NONE,
            budget,
            Runnable::run,
            this,
            () -> now);
    final NodeStates states;
    final StandInTargets targets;
    boolean powered = true;
    boolean runs = true;
    Optional<Long> foundSilentAt = Optional.empty();
    final List<Boolean> testResults = new ArrayList<>();

    Node(int number) {
      name = "n%03d".formatted(number);
      address = IpAddress.parse("192.0.2." + (number + 1));
      MacAddress mac = MacAddress.parse("02:00:00:00:00:%02x".formatted(number + 1));
      link = new Link("eth0", 2, mac, true, true, List.of(new Cidr(address, 24)));
      states = new NodeStates(name, true, () -> now);
      targets =
          new StandInTargets(name, states::states, () -> now, all -> standIn.update(all, now));
      reports.put(
          name, new SpeakerReport(name, new MemberId(address + ":7946#1"), List.of(link), false));
    }

    @Override
    public Link link() {
      return link;
    }

    @Override
    public boolean send(byte[] frame) {
      sentAt.add(now);
      deliver(EthernetFrame.decode(frame));
      return true;
    }

    void receive(EthernetFrame frame) {
      if (frame.payload() instanceof ArpPacket arp
          && arp.operation() == ArpPacket.Operation.REQUEST
          && arp.targetProtocol().equals(address)) {
        send(ArpPacket.reply(link.mac(), arp).encode());
      } else if (runs) {
        standIn.onFrame(this, frame.encode());
        NeighborFrames.reply(name(), frame)
            .ifPresent(
                reply -> {
                  checks.onReply(reply);
                  budget.onReply(reply);
                });
      }
    }

    @Override
    public void nodeAnswers(String node, boolean answers) {
      foundSilentAt = answers ? foundSilentAt : Optional.of(now);
    }

    @Override
    public void announcedElsewhere(IpAddress address, MacAddress mac, String link) {}

    @Override
    public void selfTestFinished(String node, String link, boolean passed) {
      testResults.add(passed);
    }

    CompletableFuture<LanHostProbes.Result> check(Node other) {
      CompletableFuture<LanHostProbes.Result> result = new CompletableFuture<>();
      NodeIdentity identity = NodeIdentity.of(reports.get(other.name), reports.values());
      checks.start(identity.paths(List.of(link)), Duration.ofMillis(200), result, now);
      return result;
    }
  }

  private void deliver(EthernetFrame frame) {
    if (dropped.test(frame)) {
      return;
    }
    if (frame.destination().equals(CLIENT)) {
      toClient.add(frame);
    }
    for (Node node : nodes) {
      boolean addressed =
          frame.destination().isMulticast() || frame.destination().equals(node.mac());
      if (node.powered && addressed && !frame.source().equals(node.mac())) {
        node.receive(frame);
      }
    }
  }

  private void start(int count) {
    IntStream.range(0, count).forEach(number -> nodes.add(new Node(number)));
    heartbeat(nodes, HeartbeatStatus.HEARD);
    now += Duration.ofMinutes(1).toNanos();
  }

  /** Adds an address with these candidates to the plan. */
  private void assign(int owner, int... standbys) {
    IpAddress address = IpAddress.parse("198.51.100." + (assignments.size() + 1));
    List<Candidate> candidates =
        IntStream.concat(IntStream.of(owner), IntStream.of(standbys))
            .mapToObj(number -> new Candidate(nodes.get(number).name, LinkSelection.ALL))
            .toList();
    ServiceKey service = new ServiceKey("default", address.toString());
    assignments.add(new Assignment(address, new TreeSet<>(List.of(service)), candidates, 1));
  }

  private void heartbeat(List<Node> changed, HeartbeatStatus status) {
    changed.forEach(
        node -> node.runs = status == HeartbeatStatus.HEARD || status == HeartbeatStatus.LEAVING);
    Plan plan = Plan.of(new PlanVersion(1, 1), assignments, List.of());
    for (Node node : nodes) {
      changed.stream()
          .filter(other -> other != node)
          .forEach(other -> node.states.heartbeat(other.name, status, 0));
      if (node.runs) {
        node.targets.update(plan, reports, assignment -> true);
      }
    }
  }

  private void pass(long millis) {
    for (long end = now + millis * MS; now < end; now += 5 * MS) {
      for (Node node : nodes) {
        if (node.runs) {
          node.standIn.pump(List.of(node), now);
          node.checks.pump(now);
        }
      }
    }
  }

  private void assertEveryPortSendsAtMost(int packets) {
    assertThat(nodes)
        .allSatisfy(
            node -> assertThat(Rates.peak(node.sentAt)).as(node.name).isLessThanOrEqualTo(packets));
  }

  @ParameterizedTest(name = "{0} nodes, {1} first standbys")
  @CsvSource({"2, 1", "3, 1", "6, 1", "6, 5", "12, 3", "100, 1", "100, 99"})
  @Tag("scale")
  void speakerIsUpdated_repliesOfItsNodeDoNotGrowWithTheCluster(int count, int standbys) {
    start(count);
    IntStream.rangeClosed(1, standbys).forEach(standby -> assign(0, count - standby));
    List<Node> updated = nodes.subList(0, 1);
    heartbeat(updated, HeartbeatStatus.LEAVING);
    pass(1_000);
    heartbeat(updated, HeartbeatStatus.NO_PROCESS);
    pass(8_000);
    assertEveryPortSendsAtMost(9);
    assertThat(nodes.get(0).sentAt).hasSizeGreaterThan(20);

    // The returning speaker needs nine packets to announce its addresses.
    nodes.get(0).sentAt.clear();
    heartbeat(updated, HeartbeatStatus.RESTARTED);
    pass(3_000);
    assertThat(Rates.peak(nodes.get(0).sentAt)).isLessThanOrEqualTo(Rates.SWITCH_LIMIT - 10);
    assertThat(nodes).allMatch(node -> node.foundSilentAt.isEmpty());
    assertThat(nodes).noneMatch(node -> node.testResults.contains(false));
  }

  private static boolean isOnBehalf(EthernetFrame frame) {
    return frame.payload() instanceof ArpPacket arp && !arp.senderHardware().equals(frame.source());
  }

  @ParameterizedTest(name = "{0} first standbys, speaker {1}")
  @CsvSource({"1, NO_PROCESS", "1, LEAVING", "7, NO_PROCESS", "7, LEAVING"})
  void switchDropsRepliesOnBehalf_everyFirstStandbyKnowsWithinTwoSeconds(
      int standbys, HeartbeatStatus status) {
    start(9);
    IntStream.rangeClosed(1, standbys).forEach(standby -> assign(0, standby));
    dropped = ArpRateTest::isOnBehalf;
    heartbeat(nodes.subList(0, 1), status);
    pass(2_000);

    assertThat(nodes.subList(1, 1 + standbys))
        .allSatisfy(node -> assertThat(node.testResults).containsExactly(false));
    assertEveryPortSendsAtMost(9);
  }

  @ParameterizedTest
  @CsvSource({"0, true", "1, true", "3, true", "4, false"})
  void someRepliesOnBehalfAreLost_testFailsOnlyAtTheFourth(int lost, boolean passed) {
    start(3);
    assign(0, 1, 2);
    int[] left = {lost};
    dropped =
        frame ->
            isOnBehalf(frame) && frame.destination().equals(nodes.get(1).mac()) && left[0]-- > 0;
    heartbeat(nodes.subList(0, 1), HeartbeatStatus.NO_PROCESS);
    pass(10_000);

    assertThat(nodes.get(1).testResults).containsExactly(passed);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void otherStandInHangs_testHasNoResultUntilItResponds(boolean switchDrops) {
    start(3);
    assign(0, 1, 2);
    dropped = frame -> switchDrops && isOnBehalf(frame);
    heartbeat(nodes.subList(0, 1), HeartbeatStatus.NO_PROCESS);
    nodes.get(2).runs = false;
    pass(60_000);
    assertThat(nodes.get(1).testResults).isEmpty();

    nodes.get(2).runs = true;
    pass(8_000);
    assertThat(nodes.get(1).testResults).containsExactly(!switchDrops);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 100})
  void nodeDiesWhileItsSpeakerIsDown_firstStandbyNoticesWithinHalfASecond(int count) {
    start(count);
    assign(0, count - 1, 1);
    heartbeat(nodes.subList(0, 1), HeartbeatStatus.NO_PROCESS);
    pass(1_025);
    nodes.get(0).powered = false;
    nodes.forEach(node -> node.sentAt.clear());
    long diedAt = now;
    List<CompletableFuture<LanHostProbes.Result>> votes =
        nodes.stream().skip(1).map(node -> node.check(nodes.get(0))).toList();
    pass(2_000);

    assertThat(nodes.get(count - 1).foundSilentAt.orElseThrow() - diedAt)
        .isLessThanOrEqualTo(510 * MS);
    assertThat(votes).allMatch(vote -> vote.getNow(null) == LanHostProbes.Result.SILENT);
    assertThat(nodes.subList(1, count))
        .allMatch(node -> Rates.peak(node.sentAt) <= ProbeBudget.MAX_PER_SECOND);
  }

  @Test
  void allSpeakersButOneAreDown_itAnswersForAllAtOnceWithinTheLimit() {
    start(100);
    IntStream.range(1, 100).forEach(owner -> assign(owner, owner % 99 + 1));
    heartbeat(nodes.subList(1, 100), HeartbeatStatus.NO_PROCESS);
    pass(5);
    deliver(
        ArpPacket.request(
            CLIENT, IpAddress.parse("198.51.100.250"), IpAddress.parse("198.51.100.99")));
    pass(2_000);

    assertThat(toClient)
        .singleElement()
        .satisfies(
            reply ->
                assertThat(((ArpPacket) reply.payload()).senderHardware())
                    .isEqualTo(nodes.get(99).mac()));
    assertEveryPortSendsAtMost(ProbeBudget.MAX_PER_SECOND);
  }

  @Test
  void manyNodesAreCheckedAtOnce_thoseThatCouldNotBeProbedAreNotReportedSilent() {
    start(9);
    List<Node> dead = nodes.subList(1, 9);
    dead.forEach(node -> node.powered = false);
    List<CompletableFuture<LanHostProbes.Result>> votes =
        dead.stream().map(nodes.get(0)::check).toList();
    pass(300);

    assertThat(votes)
        .filteredOn(vote -> vote.getNow(null) == LanHostProbes.Result.SILENT)
        .hasSize(5);
    assertThat(votes)
        .filteredOn(vote -> vote.getNow(null) == LanHostProbes.Result.NOT_PROBED)
        .hasSize(3);
    assertEveryPortSendsAtMost(ProbeBudget.MAX_PER_SECOND);
  }
}
