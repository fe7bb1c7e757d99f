package io.herald.announcer.standin;

import io.herald.health.liveness.NodeState;
import io.herald.health.neighbor.NodeIdentity;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.report.CheckReport;
import io.herald.model.report.SpeakerReport;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Computes from the plan and the states of the other nodes for which nodes and addresses this
 * speaker answers ARP and NDP as a stand-in. An address is left out once another node is known to
 * have taken it over. Not thread-safe.
 */
public final class StandInTargets {

  private final String self;
  private final Supplier<Map<String, NodeState>> nodes;
  private final LongSupplier nanoTime;
  private final Consumer<List<StandInTarget>> wire;
  private Optional<List<StandInTarget>> current = Optional.empty();

  /**
   * Creates an instance for the speaker on the node named {@code self}.
   *
   * @param nodes supplies the current state of every other node, by name
   * @param wire called with the complete list of nodes to stand in for, whenever that list changes
   */
  public StandInTargets(
      String self,
      Supplier<Map<String, NodeState>> nodes,
      LongSupplier nanoTime,
      Consumer<List<StandInTarget>> wire) {
    this.self = self;
    this.nodes = nodes;
    this.nanoTime = nanoTime;
    this.wire = wire;
  }

  /**
   * Returns one claim, a message that a node announces an address, on behalf of each node whose
   * speaker is down. The claim is for the node's lowest address. From such a claim, a speaker that
   * has just started can tell that the node still works, so it does not take the node's addresses
   * over.
   */
  public List<Claim> claims(Plan plan) {
    Map<String, NodeState> states = nodes.get();
    long now = nanoTime.getAsLong();
    return current.stream()
        .flatMap(List::stream)
        .filter(target -> states.get(target.node()).status(now) == NodeStatus.SPEAKER_DOWN)
        .flatMap(target -> target.addresses().keySet().stream().sorted().limit(1))
        .flatMap(address -> plan.assignment(address).stream())
        .flatMap(
            planned ->
                planned.owner().stream()
                    .map(
                        owner ->
                            new Claim(planned.address(), owner.node(), planned.epoch(), false)))
        .toList();
  }

  /**
   * Recomputes the nodes and addresses to stand in for, and passes them to the packet I/O if they
   * have changed. Call this method after every change of the plan, of the speakers' reports or of a
   * node's state.
   *
   * @param reports the latest report of each speaker, by node name
   * @param isWithItsOwner tests that no node other than the planned owner is known to answer for an
   *     address
   */
  public void update(
      Plan plan, Map<String, SpeakerReport> reports, Predicate<Assignment> isWithItsOwner) {
    long now = nanoTime.getAsLong();
    Map<String, NodeState> states = nodes.get();
    List<StandInTarget> next =
        states.keySet().stream()
            .filter(node -> states.get(node).standsIn(now) && reports.containsKey(node))
            .map(node -> target(node, states, reports, plan, isWithItsOwner))
            .toList();
    if (!current.equals(Optional.of(next))) {
      current = Optional.of(next);
      wire.accept(next);
    }
  }

  private StandInTarget target(
      String node,
      Map<String, NodeState> states,
      Map<String, SpeakerReport> reports,
      Plan plan,
      Predicate<Assignment> isWithItsOwner) {
    Map<IpAddress, LinkSelection> addresses = new HashMap<>();
    Set<List<String>> candidates = new HashSet<>();
    Predicate<IpAddress> isNew = newSinceReturn(node, states.get(node));
    for (Assignment planned : plan.assignments().values()) {
      if (planned.isOwnedBy(node)
          && !isNew.test(planned.address())
          && isWithItsOwner.test(planned)) {
        planned.owner().ifPresent(owner -> addresses.put(planned.address(), owner.links()));
        candidates.add(planned.candidates().stream().map(Candidate::node).toList());
      }
    }
    SortedSet<String> running = new TreeSet<>(reports.keySet());
    running.removeIf(
        other ->
            other.equals(node) || (states.containsKey(other) && states.get(other).isSpeakerDown()));
    running.add(self);
    List<String> standbys = ProbeTurn.standbys(running, candidates);
    HeartbeatStatus heartbeat = states.get(node).heartbeat();
    ProbeTurn turn =
        ProbeTurn.of(
            self, running, standbys, !heartbeat.isMissed() && heartbeat != HeartbeatStatus.UNKNOWN);
    // Every standby tests whether the network delivers stand-in replies, because each needs the
    // result for its own takeovers. It asks the next standby first, so that each responds to one.
    // The test waits while a takeover is under way, whose probes would take its replies for the
    // owner's.
    NodeStatus status = states.get(node).status(nanoTime.getAsLong());
    boolean tests =
        turn.standby() && (status == NodeStatus.SPEAKER_DOWN || status == NodeStatus.LEAVING);
    List<Link> others =
        IntStream.range(1, standbys.size())
            .mapToObj(step -> standbys.get(Math.floorMod(turn.rank() + step, standbys.size())))
            .flatMap(other -> Optional.ofNullable(reports.get(other)).stream())
            .flatMap(report -> report.links().stream())
            .toList();
    SpeakerReport report = reports.get(node);
    return new StandInTarget(
        node,
        NodeIdentity.of(report, reports.values()),
        addresses,
        newClients(node, states, plan, isWithItsOwner),
        tests ? others : List.of(),
        report.memberId().port(),
        turn,
        turn.standby() && states.get(node).kernelAnswers() && wasReached(report, reports.values()));
  }

  /**
   * Returns whether the forwarding check has reached the node at the MAC addresses that it reports.
   * A working IP connection does not show that, because a Wi-Fi extender presents the node to the
   * LAN under another MAC address.
   */
  private static boolean wasReached(SpeakerReport node, Collection<SpeakerReport> all) {
    return node.checks().result() == CheckReport.Result.WORKS
        && all.stream()
            .flatMap(report -> report.checks().silentPaths().stream())
            .noneMatch(path -> path.node().equals(node.node()));
  }

  /**
   * Returns a predicate for the addresses that the plan has given to {@code node} since its speaker
   * came back. Stand-ins keep answering for the node for {@code NodeState.RETURN} after that, but
   * not for these addresses. Another host may be using a new address, so the returned speaker must
   * probe for it before anyone answers.
   *
   * <p>A node that counts as dead gains no addresses either. A stand-in would otherwise announce
   * them in a dead node's name, and the standbys would wait for that node instead of taking over.
   */
  private Predicate<IpAddress> newSinceReturn(String node, NodeState state) {
    Optional<StandInTarget> before =
        current.stream()
            .flatMap(List::stream)
            .filter(target -> target.node().equals(node))
            .findAny();
    boolean gainsNone =
        state.heartbeat() == HeartbeatStatus.HEARD
            || state.status(nanoTime.getAsLong()) == NodeStatus.NODE_DOWN;
    return address ->
        gainsNone && before.isPresent() && !before.get().addresses().containsKey(address);
  }

  /**
   * Returns the addresses for which this speaker, as a stand-in for {@code node}, directs new
   * clients to that node. These are the addresses that {@code node} will get from an owner that is
   * being drained. The result is empty if {@code node} is dead.
   *
   * <p>An address is left out if its owner's speaker is down too. The owner's node still forwards
   * traffic, and stand-ins then give all clients the owner's MAC address.
   */
  private Map<IpAddress, LinkSelection> newClients(
      String node, Map<String, NodeState> states, Plan plan, Predicate<Assignment> isWithItsOwner) {
    if (states.get(node).status(nanoTime.getAsLong()) == NodeStatus.NODE_DOWN) {
      return Map.of();
    }
    Map<IpAddress, LinkSelection> addresses = new HashMap<>();
    for (Assignment planned : plan.assignments().values()) {
      planned
          .successor()
          .filter(successor -> successor.node().equals(node))
          .filter(successor -> planned.isOwnedBy(self) || isWithItsOwner.test(planned))
          .filter(
              successor ->
                  planned
                      .owner()
                      .map(owner -> states.get(owner.node()))
                      .filter(NodeState::isSpeakerDown)
                      .isEmpty())
          .ifPresent(successor -> addresses.put(planned.address(), successor.links()));
    }
    return addresses;
  }
}
