package io.herald.announcer.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.health.heartbeat.WatchPlan;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Node 1 is the standby for node 0. It takes the address over when node 0 has died, or when its own
 * cable is briefly unplugged. It can distinguish the two cases at any cluster size.
 */
class CutOffTest {
  private static final int CANDIDATES = 6;

  @ParameterizedTest(name = "{0} nodes, {1} addresses: doubtful {2}")
  @CsvSource({
    "2, 2, false",
    "3, 1, true",
    "3, 3, true",
    "5, 1, true",
    "5, 5, true",
    "20, 1, true",
    "20, 20, true",
    "100, 1, true",
    "100, 100, true"
  })
  void cableUnplugged_everyWatchedNodeFallsSilent(int nodes, int addresses, boolean doubtful) {
    assertThat(takeover(nodes, addresses, watched(nodes, addresses)).inDoubt()).isEqualTo(doubtful);
  }

  @ParameterizedTest(name = "{0} nodes, {1} addresses")
  @CsvSource({"2, 2", "3, 1", "3, 3", "5, 1", "5, 5", "20, 1", "20, 20", "100, 1", "100, 100"})
  void ownerDies_claimIsNotDoubted(int nodes, int addresses) {
    assertThat(takeover(nodes, addresses, Set.of("0")).inDoubt()).isFalse();
  }

  /** Returns the claim of node 1 when these other nodes fall silent. */
  private static Claim takeover(int nodes, int addresses, Set<String> silent) {
    Map<IpAddress, AnnouncedAddress> wire = new HashMap<>();
    SituationTracker tracker = new SituationTracker("1", wire, () -> 0);
    Plan plan = plan(nodes, addresses);
    tracker.applyPlan(plan);
    Views.watch(tracker, watched(nodes, addresses));
    IntStream.range(0, nodes)
        .filter(node -> node != 1)
        .forEach(node -> Views.set(tracker, "" + node, NodeStatus.UP, 0));
    silent.forEach(node -> Views.set(tracker, node, NodeStatus.NODE_DOWN, 0));
    Assignment taken = plan.assignments().get(address(0));
    Claim claim = new Claim(taken.address(), "1", taken.epoch() + 1, true);
    wire.put(taken.address(), new AnnouncedAddress(claim, taken, 0));
    return tracker.own().claim(taken.address()).orElseThrow();
  }

  private static Set<String> watched(int nodes, int addresses) {
    List<InetSocketAddress> members = IntStream.range(0, nodes).mapToObj(CutOffTest::host).toList();
    List<List<InetSocketAddress>> candidates =
        plan(nodes, addresses).assignments().values().stream()
            .map(assignment -> hosts(assignment, members))
            .toList();
    return WatchPlan.DEFAULTS
        .peersOf(members.get(1), members, Set.of(), candidates)
        .watched()
        .stream()
        .map(peer -> "" + members.indexOf(peer))
        .collect(Collectors.toSet());
  }

  private static List<InetSocketAddress> hosts(
      Assignment assignment, List<InetSocketAddress> members) {
    return assignment.candidates().stream()
        .map(candidate -> members.get(Integer.parseInt(candidate.node())))
        .toList();
  }

  /** Each address has the following nodes as standbys. */
  private static Plan plan(int nodes, int addresses) {
    List<Assignment> assignments = new ArrayList<>();
    for (int owner = 0; owner < addresses; owner++) {
      List<Candidate> candidates =
          IntStream.range(owner, owner + Math.min(CANDIDATES, nodes))
              .mapToObj(node -> new Candidate("" + node % nodes, LinkSelection.ALL))
              .toList();
      assignments.add(new Assignment(address(owner), new TreeSet<>(), candidates, 1));
    }
    return Plan.of(new PlanVersion(1, 1), assignments, List.of());
  }

  private static IpAddress address(int number) {
    return IpAddress.parse("192.0.2." + number);
  }

  private static InetSocketAddress host(int node) {
    return new InetSocketAddress("10.0.0." + (node + 1), 7946);
  }
}
