package io.herald.model.nodes;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.NodeFailure;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The state of all other nodes at one moment, as one speaker sees it. Times are those of {@link
 * System#nanoTime}.
 *
 * @param watched the nodes whose hello is watched; failures of others are detected late or never
 * @param failures the failed check of each node that has one, this node included
 * @param speakerless the nodes that run no speaker. They can neither announce nor be members, so
 *     only {@link #speakerless(Predicate)} considers them
 * @param awaited the nodes that seem down but keep their addresses and pods for now, because this
 *     node may be the one that is cut off, or because takeovers are delayed
 */
public record NodeView(
    Map<String, Entry> nodes,
    Set<String> watched,
    Map<String, NodeFailure> failures,
    Map<String, SpeakerlessNode> speakerless,
    Set<String> awaited) {

  public static final NodeView EMPTY = new NodeView(Map.of(), Set.of(), Map.of());

  /** A node that is cut off loses all others within this time. */
  private static final Duration ISOLATION_WINDOW = Duration.ofSeconds(10);

  /**
   * One node.
   *
   * @param since when it got this status
   * @param standIn whether its speaker is down and this speaker answers ARP and NDP for it
   * @param kernelAnswered whether its hello has stopped although its kernel has answered, so that
   *     this speaker has to check the node itself
   * @param host its speaker's address; empty without a report
   */
  public record Entry(
      NodeStatus status,
      long since,
      HeartbeatStatus heartbeat,
      boolean standIn,
      boolean kernelAnswered,
      String host) {
    public static final Entry UNKNOWN =
        new Entry(NodeStatus.UNKNOWN, 0, HeartbeatStatus.UNKNOWN, false, false, "");
  }

  public NodeView {
    nodes = Map.copyOf(nodes);
    watched = Set.copyOf(watched);
    failures = Map.copyOf(failures);
    speakerless = Map.copyOf(speakerless);
    awaited = Set.copyOf(awaited);
  }

  /** Creates a view of the nodes that run a speaker. */
  public NodeView(
      Map<String, Entry> nodes, Set<String> watched, Map<String, NodeFailure> failures) {
    this(nodes, watched, failures, Map.of(), Set.of());
  }

  public NodeView withSpeakerless(Map<String, SpeakerlessNode> next) {
    return new NodeView(nodes, watched, failures, next, awaited);
  }

  /** Returns the sorted names of the matching nodes without a speaker. */
  public Set<String> speakerless(Predicate<SpeakerlessNode> wanted) {
    return speakerless.keySet().stream()
        .filter(node -> wanted.test(speakerless.get(node)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  public Entry entry(String node) {
    return nodes.getOrDefault(node, Entry.UNKNOWN);
  }

  public NodeStatus status(String node) {
    return entry(node).status();
  }

  /** Whether a node fails a check that affects this address. */
  public boolean fails(String node, IpAddress address) {
    NodeFailure failure = failures.get(node);
    return failure != null && failure.affects(address);
  }

  /** The nodes that are dead or unreachable. */
  public Set<String> down() {
    return names(entry -> entry.status() == NodeStatus.NODE_DOWN);
  }

  public Set<String> names(Predicate<Entry> wanted) {
    return nodes.keySet().stream()
        .filter(node -> wanted.test(nodes.get(node)))
        .collect(Collectors.toSet());
  }

  /** Returns the hosts whose hello has stopped. A renamed node has two entries for one host. */
  public Set<String> silentHosts() {
    Set<String> silent = hosts(HeartbeatStatus::isMissed);
    silent.removeAll(hosts(HeartbeatStatus::isHeard));
    return silent;
  }

  /** Returns the hosts from which the process that joined the cluster sends no more hellos. */
  public Set<String> lostHosts() {
    Set<String> lost = silentHosts();
    lost.addAll(hosts(HeartbeatStatus.RESTARTED::equals));
    lost.removeAll(hosts(HeartbeatStatus.HEARD::equals));
    return lost;
  }

  private Set<String> hosts(Predicate<HeartbeatStatus> wanted) {
    return nodes.values().stream()
        .filter(entry -> wanted.test(entry.heartbeat()) && !entry.host().isEmpty())
        .map(Entry::host)
        .collect(Collectors.toCollection(HashSet::new));
  }

  /**
   * Returns the time at which most watched nodes, and at least two, went down together, if they
   * did. Then this node is more likely the one that is cut off. Earlier failures do not count.
   */
  public Optional<Long> isolatedSince() {
    List<Long> deaths =
        watched.stream()
            .map(this::entry)
            .filter(entry -> entry.status() == NodeStatus.NODE_DOWN)
            .map(Entry::since)
            .sorted(Comparator.reverseOrder())
            .toList();
    long together =
        deaths.stream().filter(at -> deaths.get(0) - at < ISOLATION_WINDOW.toNanos()).count();
    int alive = watched.size() - deaths.size();
    return together > 1 && together > alive ? Optional.of(deaths.get(0)) : Optional.empty();
  }
}
