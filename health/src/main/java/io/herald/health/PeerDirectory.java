package io.herald.health;

import io.herald.health.heartbeat.PeerSet;
import io.herald.health.heartbeat.WatchPlan;
import io.herald.health.neighbor.NodeIdentity;
import io.herald.model.plan.AddressMap;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.model.spread.Backend;
import io.herald.model.spread.SpreadAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Translates between node names and the socket addresses that the heartbeat protocol uses, and
 * selects the speakers with which this one exchanges heartbeats. The inputs are the speakers'
 * reports, the plan and the cluster members. It does no I/O. Not thread-safe.
 */
final class PeerDirectory {
  private final InetSocketAddress local;
  private Map<String, SpeakerReport> reports = Map.of();
  private final Map<InetSocketAddress, String> nodesByAddress = new HashMap<>();

  /**
   * The node names of each Service address's owner and standbys, in takeover order. A speaker
   * watches the heartbeats of the nodes that precede it in a list, as {@link WatchPlan} describes.
   */
  private Set<List<String>> candidateLists = Set.of();

  private AddressMap<Assignment> planned = AddressMap.empty();

  /** For each list of an owner and standbys in {@link #planned}, how many addresses have it. */
  private final Map<List<String>, Integer> plannedLists = new HashMap<>();

  /**
   * The heartbeat addresses of the cluster members, oldest first. The allocator usually runs on the
   * oldest member, so the members that are next in age watch its heartbeats.
   */
  private List<InetSocketAddress> membersByAge = List.of();

  /**
   * The heartbeat addresses of the joining speakers. They get heartbeats, so that they do not mark
   * members as unreachable while the TLS handshakes are under way.
   */
  private List<InetSocketAddress> joining = List.of();

  PeerDirectory(InetSocketAddress local) {
    this.local = local;
  }

  /**
   * Replaces the speakers' reports, and returns the heartbeat addresses of the speakers whose
   * reports are new or have changed.
   */
  Set<InetSocketAddress> updateReports(Map<String, SpeakerReport> next) {
    Set<InetSocketAddress> changed =
        next.values().stream()
            .filter(report -> !report.equals(reports.get(report.node())))
            .map(report -> addressOfHost(report.memberId().host()))
            .collect(Collectors.toSet());
    reports = next;
    nodesByAddress.clear();
    next.values()
        .forEach(
            report -> nodesByAddress.put(addressOfHost(report.memberId().host()), report.node()));
    return changed;
  }

  /**
   * Derives from the plan and the spread addresses which nodes have to watch each other's
   * heartbeats, and returns whether that has changed.
   */
  boolean updateCandidates(Plan plan, List<SpreadAddress> spread) {
    for (AddressMap.Change<Assignment> change : plan.byAddress().changesSince(planned)) {
      count(change.before(), -1);
      count(change.after(), 1);
    }
    planned = plan.byAddress();
    Set<List<String>> lists = new HashSet<>(plannedLists.keySet());
    for (SpreadAddress entry : spread) {
      // The owner of a spread address passes its connections on to other nodes, and has to notice
      // when one of them fails. Add a list with each such node before the owner, because a speaker
      // watches the heartbeats of the nodes that precede it in a list.
      plan.assignment(entry.address())
          .flatMap(Assignment::owner)
          .ifPresent(
              owner ->
                  entry.backends().stream()
                      .filter(Backend::mayHaveConnections)
                      .forEach(backend -> lists.add(List.of(backend.node(), owner.node()))));
    }
    boolean changed = !lists.equals(candidateLists);
    candidateLists = lists;
    return changed;
  }

  private void count(@Nullable Assignment assignment, int change) {
    if (assignment != null) {
      plannedLists.merge(
          assignment.candidates().stream().map(Candidate::node).toList(),
          change,
          (before, added) -> before + added == 0 ? null : before + added);
    }
  }

  /**
   * Replaces the lists of full and of joining cluster members, and returns whether they have
   * changed.
   */
  boolean updateMembers(List<String> hostsByAge, List<String> joiningHosts) {
    var before = List.of(membersByAge, joining);
    membersByAge = hostsByAge.stream().map(this::addressOfHost).toList();
    joining = joiningHosts.stream().map(this::addressOfHost).toList();
    return !before.equals(List.of(membersByAge, joining));
  }

  /**
   * Returns the speakers to which this one sends heartbeats, and those among them that it watches
   * for failure.
   *
   * <p>A cluster member without a report is on the other side of a partition, and gets heartbeats
   * too. If both sides keep sending, they reconnect sooner after the partition, because each kernel
   * tries to resolve an unreachable neighbor only once a second.
   */
  PeerSet peers() {
    List<List<InetSocketAddress>> candidates =
        candidateLists.stream()
            .map(list -> list.stream().filter(reports::containsKey).map(this::addressOf).toList())
            .collect(Collectors.toList());
    candidates.add(membersByAge);
    List<InetSocketAddress> members =
        Stream.concat(membersByAge.stream(), joining.stream()).toList();
    return WatchPlan.DEFAULTS.peersOf(local, nodesByAddress.keySet(), members, candidates);
  }

  /**
   * Returns the names of the other nodes whose IP address matches {@code isLost}. It considers only
   * the nodes that announce a Service address, may take one over, or receive connections from the
   * node that announces one.
   */
  Set<String> lostCandidates(Predicate<String> isLost) {
    return candidateLists.stream()
        .flatMap(List::stream)
        .distinct()
        .filter(node -> reports.containsKey(node) && !addressOf(node).equals(local))
        .filter(node -> isLost.test(addressOf(node).getAddress().getHostAddress()))
        .collect(Collectors.toSet());
  }

  /** Returns the name of the node with this heartbeat address, if a speaker's report names it. */
  Optional<String> nodeAt(InetSocketAddress peer) {
    return Optional.ofNullable(nodesByAddress.get(peer));
  }

  Map<String, InetSocketAddress> addressesByNode() {
    Map<String, InetSocketAddress> addresses = new HashMap<>();
    nodesByAddress.forEach((address, node) -> addresses.put(node, address));
    return addresses;
  }

  NodeIdentity identityOf(String node) {
    return NodeIdentity.of(reports.get(node), reports.values());
  }

  private InetSocketAddress addressOf(String node) {
    return addressOfHost(reports.get(node).memberId().host());
  }

  private InetSocketAddress addressOfHost(String host) {
    return new InetSocketAddress(host, local.getPort());
  }
}
