package io.herald.model.nodes;

import io.herald.model.net.IpAddress;
import io.herald.model.report.SpeakerReport;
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
 * The state of all other nodes at one moment, as one speaker sees it. Times are values of {@link
 * System#nanoTime}.
 *
 * @param nodes the state of each node that runs a speaker, by name
 * @param watched the nodes whose heartbeats this speaker monitors closely. In a large cluster these
 *     are only some, and this speaker detects the failure of another node late or never
 * @param failures the failed health check of each node that fails one, including this node
 * @param speakerless the nodes that run no speaker. They can neither announce addresses nor be
 *     cluster members, so the only query that considers them is {@link #speakerless(Predicate)}
 * @param awaited the nodes that seem to be down but keep their addresses and pods for the time
 *     being, because this node may be the one that is cut off, or because the operator has
 *     configured a takeover delay
 * @param outages the outage of each node that is down or lacks its speaker
 */
public record NodeView(
    Map<String, Entry> nodes,
    Set<String> watched,
    Map<String, NodeFailure> failures,
    Map<String, SpeakerlessNode> speakerless,
    Set<String> awaited,
    Map<String, Outage> outages) {

  public static final NodeView EMPTY = new NodeView(Map.of(), Set.of(), Map.of());

  /**
   * Nodes that go down within this time of each other count as having failed together. If this node
   * is cut off from the network, it sees all other nodes go down within this time.
   */
  private static final Duration ISOLATION_WINDOW = Duration.ofSeconds(10);

  /**
   * The state of one other node, as this speaker sees it.
   *
   * @param since the value of {@link System#nanoTime} at which the node got this status
   * @param standIn whether the node's speaker is down, and this speaker answers ARP and NDP for the
   *     node as a stand-in
   * @param kernelAnswered whether the node's heartbeats have stopped but its kernel has responded
   *     to a probe. This speaker then has to check the node's health itself
   * @param host the IP address of the node's speaker, or an empty string if that speaker has
   *     published no report
   * @param kubeletMissed whether the node's speaker is down, and its kubelet has not answered this
   *     speaker's latest probe
   */
  public record Entry(
      NodeStatus status,
      long since,
      HeartbeatStatus heartbeat,
      boolean standIn,
      boolean kernelAnswered,
      String host,
      boolean kubeletMissed) {
    public static final Entry UNKNOWN =
        new Entry(NodeStatus.UNKNOWN, 0, HeartbeatStatus.UNKNOWN, false, false, "");

    /** Creates the state of a node whose kubelet has missed no probe. */
    public Entry(
        NodeStatus status,
        long since,
        HeartbeatStatus heartbeat,
        boolean standIn,
        boolean kernelAnswered,
        String host) {
      this(status, since, heartbeat, standIn, kernelAnswered, host, false);
    }
  }

  public NodeView {
    nodes = Map.copyOf(nodes);
    watched = Set.copyOf(watched);
    failures = Map.copyOf(failures);
    speakerless = Map.copyOf(speakerless);
    awaited = Set.copyOf(awaited);
    outages = Map.copyOf(outages);
  }

  /** Creates a view in which every node that is down has certainly failed. */
  public NodeView(
      Map<String, Entry> nodes,
      Set<String> watched,
      Map<String, NodeFailure> failures,
      Map<String, SpeakerlessNode> speakerless,
      Set<String> awaited) {
    this(nodes, watched, failures, speakerless, awaited, provenOutages(nodes));
  }

  private static Map<String, Outage> provenOutages(Map<String, Entry> nodes) {
    return nodes.keySet().stream()
        .filter(node -> nodes.get(node).status() == NodeStatus.NODE_DOWN)
        .collect(
            Collectors.toMap(
                node -> node, node -> new Outage(nodes.get(node).since(), false, Map.of(), true)));
  }

  /** Creates a view in which every node runs a speaker, and no takeover is being delayed. */
  public NodeView(
      Map<String, Entry> nodes, Set<String> watched, Map<String, NodeFailure> failures) {
    this(nodes, watched, failures, Map.of(), Set.of());
  }

  public NodeView withSpeakerless(Map<String, SpeakerlessNode> next) {
    return new NodeView(nodes, watched, failures, next, awaited, outages);
  }

  /** Returns whether a node or its speaker is down, but not yet for long enough to be proof. */
  public boolean isUnproven(String node) {
    Outage outage = outages.get(node);
    return outage != null && !outage.proven();
  }

  /** Returns whether it is proven that a node has failed, so that its sessions may be ended. */
  public boolean hasFailed(String node) {
    Outage outage = outages.get(node);
    return outage != null && outage.proven() && !outage.speakerOnly();
  }

  /** Returns the nodes for which {@link #hasFailed} is true. */
  public Set<String> failedNodes() {
    return outages.keySet().stream().filter(this::hasFailed).collect(Collectors.toSet());
  }

  /**
   * Returns the speakers' reports from before a node's outage, if it has one. Those from before its
   * speaker went down can be minutes old, so they count only until that outage is proven.
   */
  public Optional<Map<String, SpeakerReport>> reportsBeforeOutage(String node) {
    return Optional.ofNullable(outages.get(node))
        .filter(outage -> !outage.speakerOnly() || !outage.proven())
        .map(Outage::reportsBefore);
  }

  /** Returns the sorted names of the nodes that run no speaker and match the predicate. */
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

  /** Returns whether a node is not known to be down, so that it may have open connections. */
  public boolean mayRun(String node) {
    return status(node) != NodeStatus.NODE_DOWN;
  }

  /** Returns whether a node fails a health check for the IP family of this address. */
  public boolean fails(String node, IpAddress address) {
    NodeFailure failure = failures.get(node);
    return failure != null && failure.affects(address);
  }

  public boolean failsKubeletCheck(String node) {
    NodeFailure failure = failures.get(node);
    return failure != null && failure.check() == NodeFailure.Check.KUBELET;
  }

  /** Returns the names of the nodes whose status is {@link NodeStatus#NODE_DOWN}. */
  public Set<String> down() {
    return names(entry -> entry.status() == NodeStatus.NODE_DOWN);
  }

  /** Returns the nodes that are down, including those without a speaker that answer no probes. */
  public Set<String> silentNodes() {
    Set<String> silent = speakerless(node -> node.watched() && node.isSilent());
    silent.addAll(down());
    return silent;
  }

  public Set<String> names(Predicate<Entry> wanted) {
    return nodes.keySet().stream()
        .filter(node -> wanted.test(nodes.get(node)))
        .collect(Collectors.toSet());
  }

  /**
   * Returns the IP addresses of the speakers whose heartbeats have stopped. A node that was renamed
   * is in the view under both names, so its address is left out if heartbeats arrive under either
   * name.
   */
  public Set<String> silentHosts() {
    Set<String> silent = hosts(HeartbeatStatus::isMissed);
    silent.removeAll(hosts(HeartbeatStatus::isArriving));
    return silent;
  }

  /**
   * Returns the IP addresses of the cluster members whose speaker process is gone: its heartbeats
   * have stopped, or they come from a new process that has not joined the cluster yet.
   */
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
   * Returns the time at which this node was probably cut off from the network, if it was. That is
   * assumed if at least two of the nodes whose heartbeats it monitors went down within {@link
   * #ISOLATION_WINDOW}, and they outnumber those that are not down. Nodes that went down earlier do
   * not count.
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
