package io.herald.announcer.takeover;

import io.herald.health.neighbor.NeighborPath;
import io.herald.health.neighbor.NodeIdentity;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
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
import java.util.List;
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

  private record Reported(SpeakerReport report, long since) {}

  private final String node;
  private final LongSupplier nanoTime;
  private Map<String, Reported> reports = Map.of();
  private NodeView nodes = NodeView.EMPTY;
  private Map<String, NodeStatus> statuses = Map.of();
  private Map<String, NodeStatus> takeoverStatuses = Map.of();
  private Set<String> connected = Set.of();

  PeerFacts(String node, LongSupplier nanoTime) {
    this.node = node;
    this.nanoTime = nanoTime;
  }

  /**
   * Sets the reports of all speakers.
   *
   * @return the nodes whose interfaces have changed, this one included
   */
  public Set<String> updateReports(Map<String, SpeakerReport> next) {
    long now = nanoTime.getAsLong();
    Set<String> changed = new HashSet<>();
    Map<String, Reported> all = new HashMap<>();
    next.forEach(
        (name, report) -> {
          Reported before = reports.get(name);
          boolean same = before != null && before.report().links().equals(report.links());
          all.put(name, new Reported(report, same ? before.since() : now));
          if (!same) {
            changed.add(name);
          }
        });
    reports = all;
    return changed;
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
    return reports.values().stream()
        .map(Reported::report)
        .filter(report -> report.links().stream().flatMap(Link::macs).anyMatch(mac::equals))
        .map(SpeakerReport::node)
        .filter(other -> !other.equals(node))
        .findFirst();
  }

  /** The lane of a node's speaker, once it has reported. */
  public Optional<Lane> laneOf(String other) {
    return Optional.ofNullable(reports.get(other)).map(known -> known.report().lane());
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

  /** The node whose speaker is the cluster's member at {@code host:port}. */
  Optional<String> nodeAt(String hostPort) {
    return reports.entrySet().stream()
        .filter(known -> known.getValue().report().lane().hostPort().equals(hostPort))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /**
   * The MAC addresses of the interfaces on which a candidate answers. Each costs a probe, so those
   * of private bridges and tunnels are omitted if another interface is on this node's subnet.
   */
  Set<MacAddress> macsOf(Candidate candidate) {
    Reported known = reports.get(candidate.node());
    if (known == null) {
      return Set.of();
    }
    List<Link> selected =
        known.report().links().stream()
            .filter(link -> candidate.links().includes(link.name()))
            .toList();
    List<Link> near =
        selected.size() < 2
            ? selected
            : selected.stream().filter(nearLinks(known.report())::contains).toList();
    return (near.isEmpty() ? selected : near)
        .stream().flatMap(Link::macs).collect(Collectors.toSet());
  }

  private List<Link> nearLinks(SpeakerReport other) {
    Reported own = reports.get(node);
    return own == null
        ? List.of()
        : NodeIdentity.of(other, List.of(other, own.report())).paths(own.report().links()).stream()
            .filter(NeighborPath::sharesSubnet)
            .flatMap(path -> path.remote().stream())
            .toList();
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
    Reported known = reports.get(owner.node());
    return nodes.status(owner.node()) == NodeStatus.UP
        && isUnchangedFor(owner.node(), SETTLE_TIME)
        && (known == null || now - known.since() > SETTLE_TIME.toNanos());
  }

  /** Returns the candidates that fail a check, or none if no other candidate can take over. */
  Set<String> failed(Assignment planned) {
    if (nodes.failures().isEmpty()) {
      return Set.of();
    }
    Set<String> unableCandidates = candidatesWithoutCarrier(planned);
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
        .map(own -> fitness(own, assignment.address()))
        .filter(own -> !own.equals(Fitness.NONE))
        .filter(own -> !withBetterLinks(own, assignment).isEmpty())
        .isPresent();
  }

  /** Returns the other candidates that have no carrier or have to give way after a failed check. */
  Set<String> unable(Assignment planned) {
    Set<String> unable = new HashSet<>(candidatesWithoutCarrier(planned));
    unable.addAll(failed(planned));
    unable.remove(node);
    return unable;
  }

  /** Returns the candidates that pass their checks and have better interfaces than {@code own}. */
  Set<String> betterThan(Fitness own, Assignment planned) {
    return withBetterLinks(own, planned).stream()
        .filter(name -> !nodes.fails(name, planned.address()))
        .collect(Collectors.toSet());
  }

  /** The other candidates of an address that have no interface with a carrier for it. */
  private Set<String> candidatesWithoutCarrier(Assignment assignment) {
    Set<String> unable = Set.of();
    for (Candidate candidate : assignment.candidates()) {
      if (!candidate.node().equals(node) && !couldAnswer(candidate, assignment.address())) {
        unable = unable.isEmpty() ? new HashSet<>() : unable;
        unable.add(candidate.node());
      }
    }
    return unable;
  }

  /** Returns the other candidates that can carry the address's traffic better than {@code own}. */
  private Set<String> withBetterLinks(Fitness own, Assignment assignment) {
    if (own.missing().isEmpty()) {
      return Set.of();
    }
    return assignment.candidates().stream()
        .filter(candidate -> !candidate.node().equals(node))
        .filter(candidate -> couldAnswer(candidate, assignment.address()))
        .filter(candidate -> fitness(candidate, assignment.address()).isBetterThan(own))
        .map(Candidate::node)
        .collect(Collectors.toSet());
  }

  /** Returns a candidate's fitness according to its report, or the lowest without a report. */
  private Fitness fitness(Candidate candidate, IpAddress address) {
    Reported known = reports.get(candidate.node());
    return known == null
        ? Fitness.NONE
        : Fitness.of(known.report().links(), candidate.links(), address);
  }

  /** A node without a report is assumed to have a usable interface. */
  private boolean couldAnswer(Candidate candidate, IpAddress address) {
    Reported known = reports.get(candidate.node());
    return known == null || OwnLinks.carries(known.report().links(), address, candidate.links());
  }

  private boolean isUnchangedFor(String other, Duration time) {
    return nanoTime.getAsLong() - nodes.entry(other).since() > time.toNanos();
  }

  private boolean isConnected(String other) {
    return laneOf(other).map(lane -> connected.contains(lane.hostPort())).orElse(false);
  }
}
