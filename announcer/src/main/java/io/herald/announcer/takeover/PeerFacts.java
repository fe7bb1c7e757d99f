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
import io.herald.model.plan.Claim;
import io.herald.model.plan.MemberId;
import io.herald.model.report.IpConnectivity;
import io.herald.model.report.SpeakerReport;
import io.herald.model.sessions.MoveEffects;
import io.herald.model.sessions.TakeoverHarm;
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
import java.util.stream.Stream;

/**
 * Combines the speakers' published reports, the nodes' health and the Akka cluster's connections,
 * to tell which other nodes can be reached and which can carry an address's traffic. Not
 * thread-safe.
 */
public final class PeerFacts {

  /**
   * How long a node keeps an address that it was handed, although its own plan names another owner.
   * The plan under which that owner has handed the address over arrives within this time.
   */
  static final Duration SETTLE_TIME = Duration.ofSeconds(15);

  /**
   * How long the Akka cluster may need to reconnect to a node after its heartbeats have resumed.
   */
  private static final Duration RECONNECT_TIME = Duration.ofSeconds(3);

  /**
   * How long this node must have been cut off before the other speakers can have declared it
   * failed.
   */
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

  /** Sets the {@code host:port} of the speakers that the Akka cluster reaches. */
  public void updateConnected(Set<String> hostPorts) {
    connected = hostPorts;
  }

  /**
   * Stores the failure detector's new view, and returns the nodes whose status or failed health
   * check has changed. The result may include this node.
   */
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
                && before.isUnproven(other) == next.isUnproven(other)
                && Objects.equals(before.failures().get(other), next.failures().get(other)));
    return changed;
  }

  Map<String, NodeStatus> statuses() {
    return statuses;
  }

  /**
   * Returns the node statuses by which this node decides on a takeover. Nodes that seem dead but
   * are to keep their addresses for now, for example because this node may be the one that is cut
   * off, are left out. So are the owner and the competitor while they {@linkplain #keeps keep} the
   * address. Their status is then unknown, and a node of unknown status is not replaced.
   *
   * <p>A standby that has come up during the owner's outage is left out too, and so is passed over.
   * It has seen less of the outage, and would wait longer for the proof than this node.
   */
  Map<String, NodeStatus> takeoverStatuses(Assignment planned, Optional<Claim> competitor) {
    List<String> keeping =
        Stream.concat(planned.lastOwner().stream(), competitor.map(Claim::node).stream())
            .filter(holder -> keeps(planned, holder))
            .toList();
    List<String> late =
        planned.lastOwner().stream()
            .flatMap(owner -> Stream.ofNullable(nodes.outages().get(owner)))
            .flatMap(outage -> upSince(outage.since(), planned))
            .toList();
    if (keeping.isEmpty() && late.isEmpty()) {
      return takeoverStatuses;
    }
    Map<String, NodeStatus> others = new HashMap<>(takeoverStatuses);
    keeping.forEach(others::remove);
    late.forEach(others::remove);
    return others;
  }

  /** Returns the standbys that have come up after the time {@code since}. */
  private Stream<String> upSince(long since, Assignment planned) {
    return planned.candidates().stream()
        .map(Candidate::node)
        .filter(other -> nodes.status(other) == NodeStatus.UP)
        .filter(other -> nodes.entry(other).since() - since > 0);
  }

  /** Returns whether a node is down, but may still keep its addresses. */
  boolean mayKeepAddresses(String other) {
    return nodes.isUnproven(other) || nodes.awaited().contains(other);
  }

  /**
   * Returns whether the node {@code holder}, which announced the address until its outage began,
   * keeps it for now. This node may be the one that is cut off, or may take over only with proof.
   */
  boolean keeps(Assignment planned, String holder) {
    if (nodes.awaited().contains(holder)) {
      return true;
    }
    return nodes.isUnproven(holder)
        && planned
            .candidate(node)
            .map(self -> MoveEffects.ofTakeover(planned, holder, self, Map.of(), nodes))
            .filter(TakeoverHarm::needsProof)
            .isPresent();
  }

  public NodeView nodes() {
    return nodes;
  }

  /**
   * Returns whether any speaker's report of its interfaces has arrived, even if only this
   * speaker's.
   */
  public boolean hasReports() {
    return !reports.isEmpty();
  }

  /** Returns the name of the other node that has an interface with this MAC address. */
  public Optional<String> nodeOf(MacAddress mac) {
    return reports.values().stream()
        .map(Reported::report)
        .filter(report -> report.links().stream().flatMap(Link::macs).anyMatch(mac::equals))
        .map(SpeakerReport::node)
        .filter(other -> !other.equals(node))
        .findFirst();
  }

  /**
   * Returns the cluster member ID of a node's speaker, or empty until that speaker has published a
   * report.
   */
  public Optional<MemberId> memberIdOf(String other) {
    return Optional.ofNullable(reports.get(other)).map(known -> known.report().memberId());
  }

  /**
   * Returns the nodes whose heartbeats arrive, but which the Akka cluster may not reach. They are
   * in another cluster or in none yet, or their heartbeats resumed within the last {@link
   * #RECONNECT_TIME}.
   */
  public Set<String> disconnected() {
    Set<String> disconnected = new HashSet<>();
    nodes
        .nodes()
        .forEach(
            (other, entry) -> {
              boolean member =
                  entry.status() != NodeStatus.RESTARTED && isUnchangedFor(other, RECONNECT_TIME);
              if (entry.status().hasHeartbeat() && !(member && isConnected(other))) {
                disconnected.add(other);
              }
            });
    return disconnected;
  }

  Optional<String> nodeAt(String hostPort) {
    return reports.entrySet().stream()
        .filter(known -> known.getValue().report().memberId().hostPort().equals(hostPort))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /**
   * Returns the MAC addresses of the interfaces on which an owner or standby answers, for unicast
   * probes. Each MAC address costs a probe. So if some of the interfaces share a subnet with this
   * node, the rest, such as private bridges and tunnels, are omitted.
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

  /**
   * Returns whether messages cannot reach a node's speaker: it is down, or it has never sent this
   * node a heartbeat and the Akka cluster does not reach it either.
   */
  boolean isOutOfReach(String other) {
    return isDown(other) || (nodes.status(other) == NodeStatus.UNKNOWN && !isConnected(other));
  }

  /**
   * Returns whether this node has been cut off for so long that the other speakers may have
   * declared it failed.
   */
  boolean isSelfCutOff() {
    long now = nanoTime.getAsLong();
    return nodes.isolatedSince().filter(since -> now - since > MIN_ISOLATION.toNanos()).isPresent();
  }

  /**
   * Returns whether it falls to this node to answer for an address, because its owner is dead and
   * no node that the plan lists ahead of this one can answer. The result is false while no other
   * node is up. Otherwise, a failure of only the heartbeats' network would make every node probe
   * for every address.
   */
  boolean isLeftToSelf(Assignment planned) {
    IpAddress address = planned.address();
    return planned
                .owner()
                .map(owner -> takeoverStatuses.get(owner.node()))
                .orElse(NodeStatus.UNKNOWN)
            == NodeStatus.NODE_DOWN
        && statuses.containsValue(NodeStatus.UP)
        && Stream.concat(planned.candidates().stream(), planned.fallbacks().stream())
            .filter(
                next ->
                    next.node().equals(node)
                        || (nodes.status(next.node()) == NodeStatus.UP
                            && couldAnswer(next, address)
                            && !nodes.fails(next.node(), address)))
            .findFirst()
            .filter(first -> first.node().equals(node))
            .isPresent();
  }

  boolean isSettledOwner(Candidate owner) {
    long now = nanoTime.getAsLong();
    Reported known = reports.get(owner.node());
    return nodes.status(owner.node()) == NodeStatus.UP
        && isUnchangedFor(owner.node(), SETTLE_TIME)
        && (known == null || now - known.since() > SETTLE_TIME.toNanos());
  }

  /**
   * Returns those of an address's owner and standbys that fail a health check. The result is empty
   * if none of the rest could take over, because a failing node is better than none.
   */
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

  /**
   * Returns whether another owner or standby is better connected for the address's traffic than
   * this node: it has an IP address or a route that this node lacks, and lacks nothing that this
   * node has. The comparison uses this node's published report, so it ignores a loss that is more
   * recent than {@link IpConnectivity#GRACE_PERIOD}.
   */
  boolean hasBetterCandidateByReports(Assignment assignment) {
    return assignment
        .candidate(node)
        .map(own -> connectivity(own, assignment.address()))
        .filter(own -> !own.equals(IpConnectivity.NONE))
        .filter(own -> !withBetterLinks(own, assignment).isEmpty())
        .isPresent();
  }

  /**
   * Returns the owner and standbys, other than this node, that cannot have the address because they
   * have no interface with a carrier for it or fail a health check.
   */
  Set<String> unable(Assignment planned) {
    Set<String> unable = new HashSet<>(candidatesWithoutCarrier(planned));
    unable.addAll(failed(planned));
    unable.remove(node);
    return unable;
  }

  /**
   * Returns the other owner or standbys that pass their health checks and could carry the address's
   * traffic better than this node, which lacks the IP addresses or routes in {@code own}.
   */
  Set<String> betterThan(IpConnectivity own, Assignment planned) {
    return withBetterLinks(own, planned).stream()
        .filter(name -> !nodes.fails(name, planned.address()))
        .collect(Collectors.toSet());
  }

  /**
   * Returns the owner and standbys, other than this node, that report no interface with a carrier
   * for the address.
   */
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

  /**
   * Returns the owner and standbys, other than this node, that have a carrier and are better
   * connected for the address's traffic. Such a node has an IP address or a route that is missing
   * in {@code own}, and lacks nothing that {@code own} has.
   */
  private Set<String> withBetterLinks(IpConnectivity own, Assignment assignment) {
    if (own.missing().isEmpty()) {
      return Set.of();
    }
    return assignment.candidates().stream()
        .filter(candidate -> !candidate.node().equals(node))
        .filter(candidate -> couldAnswer(candidate, assignment.address()))
        .filter(candidate -> connectivity(candidate, assignment.address()).isBetterThan(own))
        .map(Candidate::node)
        .collect(Collectors.toSet());
  }

  /**
   * Returns which IP addresses and routes an owner or standby lacks for the address's traffic,
   * according to its speaker's report. Without a report, it counts as lacking all of them.
   */
  private IpConnectivity connectivity(Candidate candidate, IpAddress address) {
    Reported known = reports.get(candidate.node());
    return known == null
        ? IpConnectivity.NONE
        : IpConnectivity.of(known.report().links(), candidate.links(), address);
  }

  /**
   * Returns whether an owner or standby reports an interface with a carrier for the address. A node
   * whose speaker has published no report is assumed to have one.
   */
  private boolean couldAnswer(Candidate candidate, IpAddress address) {
    Reported known = reports.get(candidate.node());
    return known == null || candidate.links().hasCarrier(known.report().links(), address);
  }

  private boolean isUnchangedFor(String other, Duration time) {
    return nanoTime.getAsLong() - nodes.entry(other).since() > time.toNanos();
  }

  private boolean isConnected(String other) {
    return memberIdOf(other).map(memberId -> connected.contains(memberId.hostPort())).orElse(false);
  }
}
