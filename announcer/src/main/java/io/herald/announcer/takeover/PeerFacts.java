package io.herald.announcer.takeover;

import io.herald.model.net.MacAddress;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Lane;
import io.herald.model.report.Fitness;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Says which other nodes can be reached, and which can carry an address. Not thread-safe. */
public final class PeerFacts {

  /**
   * An owner that has been back for this long gets its address again if the plan still names it. An
   * allocator that comes back is quicker, and changes the plan instead.
   */
  private static final Duration SETTLE_TIME = Duration.ofSeconds(15);

  /** The time that the cluster needs to reconnect to a node that was silent. */
  private static final Duration RECONNECT_TIME = Duration.ofSeconds(3);

  /** The minimum time after which other nodes can declare an isolated node failed. */
  private static final Duration MIN_ISOLATION = Duration.ofMillis(1500);

  private final String node;
  private final LongSupplier nanoTime;
  private final Reports reports;
  private NodeView nodes = NodeView.EMPTY;
  private Map<String, NodeStatus> statuses = Map.of();
  private Map<String, NodeStatus> takeoverStatuses = Map.of();
  private Set<String> connected = Set.of();

  PeerFacts(String node, LongSupplier nanoTime) {
    this.node = node;
    this.nanoTime = nanoTime;
    this.reports = new Reports(node);
  }

  /**
   * Sets the reports of all speakers.
   *
   * @return the nodes whose interfaces have changed, this one included
   */
  public Set<String> updateReports(Map<String, SpeakerReport> next) {
    return reports.update(next, nanoTime.getAsLong());
  }

  /** Sets the {@code host:port} of the speakers that the cluster reaches. */
  public void updateConnected(Set<String> hostPorts) {
    connected = hostPorts;
  }

  /** Returns the nodes whose status or failure has changed, this one included. */
  Set<String> updateNodes(NodeView next) {
    NodeView before = nodes;
    nodes = next;
    statuses = new HashMap<>();
    next.nodes().forEach((other, entry) -> statuses.put(other, entry.status()));
    takeoverStatuses = new HashMap<>(statuses);
    takeoverStatuses.keySet().removeAll(next.awaited());
    Set<String> changed = new TreeSet<>(statuses.keySet());
    changed.add(node);
    changed.removeIf(
        other ->
            before.status(other) == next.status(other)
                && before.awaited().contains(other) == next.awaited().contains(other)
                && Objects.equals(before.failures().get(other), next.failures().get(other)));
    return changed;
  }

  Map<String, NodeStatus> statuses() {
    return statuses;
  }

  /** Omits the awaited nodes, since an owner of unknown status keeps its address. */
  Map<String, NodeStatus> takeoverStatuses() {
    return takeoverStatuses;
  }

  public NodeView nodes() {
    return nodes;
  }

  /** Whether any speaker, this one at least, has reported. */
  public boolean hasReports() {
    return !reports.isEmpty();
  }

  /** The other node that has an interface with this hardware address. */
  public Optional<String> nodeOf(MacAddress mac) {
    return reports.nodeOf(mac);
  }

  /** The lane of a node's speaker, once it has reported. */
  public Optional<Lane> laneOf(String other) {
    return reports.laneOf(other);
  }

  /**
   * The nodes that are heard but that the cluster may not reach: they are in another cluster or in
   * none yet, or were silent a moment ago.
   */
  public Set<String> disconnected() {
    Set<String> disconnected = new HashSet<>();
    nodes
        .nodes()
        .forEach(
            (other, entry) -> {
              boolean member =
                  entry.status() != NodeStatus.RESTARTED && isUnchangedFor(other, RECONNECT_TIME);
              if (entry.status().isHeard() && !(member && isConnected(other))) {
                disconnected.add(other);
              }
            });
    return disconnected;
  }

  Optional<String> nodeAt(String hostPort) {
    return reports.nodeAt(hostPort);
  }

  Set<MacAddress> macsOf(Candidate candidate) {
    return reports.macsOf(candidate);
  }

  boolean isDown(String other) {
    NodeStatus status = nodes.status(other);
    return status == NodeStatus.NODE_DOWN || status == NodeStatus.SPEAKER_DOWN;
  }

  /** Returns whether a node is down, or was never heard and is not reachable in the cluster. */
  boolean isOutOfReach(String other) {
    return isDown(other) || (nodes.status(other) == NodeStatus.UNKNOWN && !isConnected(other));
  }

  /**
   * Whether this node has been isolated for so long that the others may have declared it failed.
   */
  boolean areCutOff() {
    long now = nanoTime.getAsLong();
    return nodes.isolatedSince().filter(since -> now - since > MIN_ISOLATION.toNanos()).isPresent();
  }

  boolean isSettledOwner(Candidate owner) {
    long now = nanoTime.getAsLong();
    return nodes.status(owner.node()) == NodeStatus.UP
        && isUnchangedFor(owner.node(), SETTLE_TIME)
        && reports.areOlderThan(owner.node(), SETTLE_TIME.toNanos(), now);
  }

  /** Returns the candidates that fail a check, or none if no other candidate can take over. */
  Set<String> failed(Assignment planned) {
    if (nodes.failures().isEmpty()) {
      return Set.of();
    }
    Set<String> unableCandidates = reports.candidatesWithoutCarrier(planned);
    Set<String> failed = new HashSet<>();
    boolean replaceable = false;
    for (Candidate candidate : planned.candidates()) {
      String name = candidate.node();
      if (nodes.fails(name, planned.address())) {
        failed.add(name);
      } else {
        replaceable |=
            name.equals(node)
                || (nodes.status(name) == NodeStatus.UP && !unableCandidates.contains(name));
      }
    }
    return replaceable ? failed : Set.of();
  }

  /** Uses this node's published report, which ignores short outages. */
  boolean isOutdone(Assignment assignment) {
    return assignment
        .candidate(node)
        .map(own -> reports.fitness(own, assignment.address()))
        .filter(own -> !own.equals(Fitness.NONE))
        .filter(own -> !reports.betterThan(own, assignment).isEmpty())
        .isPresent();
  }

  /** Returns the other candidates that have no carrier or have to give way after a failed check. */
  Set<String> unable(Assignment planned) {
    Set<String> unable = new HashSet<>(reports.candidatesWithoutCarrier(planned));
    unable.addAll(failed(planned));
    unable.remove(node);
    return unable;
  }

  /** Returns the candidates that pass their checks and have better interfaces than {@code own}. */
  Set<String> betterThan(Fitness own, Assignment planned) {
    return reports.betterThan(own, planned).stream()
        .filter(name -> !nodes.fails(name, planned.address()))
        .collect(Collectors.toSet());
  }

  private boolean isUnchangedFor(String other, Duration time) {
    return nanoTime.getAsLong() - nodes.entry(other).since() > time.toNanos();
  }

  private boolean isConnected(String other) {
    return laneOf(other).map(lane -> connected.contains(lane.hostPort())).orElse(false);
  }
}
