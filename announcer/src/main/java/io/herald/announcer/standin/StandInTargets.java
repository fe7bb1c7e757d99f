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
import io.herald.model.report.SpeakerReport;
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

/** Chooses the nodes and addresses for which {@link StandIn} answers. Not thread-safe. */
public final class StandInTargets {

  private final String self;
  private final Supplier<Map<String, NodeState>> nodes;
  private final LongSupplier nanoTime;
  private final Consumer<List<StandInTarget>> wire;
  private Optional<List<StandInTarget>> current = Optional.empty();

  /** {@code wire} answers for the given nodes from then on, and for no others. */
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

  /** One claim for each node whose speaker is down, to inform a speaker that has just started. */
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
   * Updates the wire. Call it after every change.
   *
   * @param isWithItsOwner whether no other node is known to answer for an address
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
    // Once the speaker is back, the other stand-ins stop at slightly different times.
    boolean othersStandIn = states.get(node).isSpeakerDown();
    Predicate<IpAddress> isNew = newSinceReturn(node, states.get(node));
    for (Assignment planned : plan.assignments().values()) {
      if (planned.isOwnedBy(node) && !isNew.test(planned.address())) {
        if (isWithItsOwner.test(planned)) {
          planned.owner().ifPresent(owner -> addresses.put(planned.address(), owner.links()));
          candidates.add(planned.candidates().stream().map(Candidate::node).toList());
        } else {
          // Another speaker considers the node dead and has taken the address over.
          othersStandIn = false;
        }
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
    // Every stand-in replies to a self-test, so only two speakers run one.
    boolean tests = othersStandIn && turn.standby() && turn.rank() < ProbeTurn.MIN_STANDBYS;
    long now = nanoTime.getAsLong();
    List<Link> others =
        standbys.stream()
            .filter(other -> candidates.stream().anyMatch(list -> list.contains(other)))
            .filter(other -> states.containsKey(other) && states.get(other).isSteady(now))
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
        report.lane().port(),
        turn,
        turn.standby() && states.get(node).kernelAnswers());
  }

  /**
   * A speaker that is back must first probe a new address itself, because another host may hold it.
   */
  private Predicate<IpAddress> newSinceReturn(String node, NodeState state) {
    Optional<StandInTarget> before =
        current.stream()
            .flatMap(List::stream)
            .filter(target -> target.node().equals(node))
            .findAny();
    return address ->
        state.heartbeat() == HeartbeatStatus.HEARD
            && before.isPresent()
            && !before.get().addresses().containsKey(address);
  }

  /**
   * The addresses whose new clients {@code node} gets as the successor of a retiring owner. If the
   * owner's speaker or the successor's node is down, all clients go to the owner instead.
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
