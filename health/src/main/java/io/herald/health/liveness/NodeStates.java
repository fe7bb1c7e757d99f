package io.herald.health.liveness;

import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeList;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.nodes.SpeakerlessNode;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.NodeFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** Collects the evidence about all other nodes and derives their state. Not thread-safe. */
public final class NodeStates {

  /** The time between successful kubelet probes of a node whose speaker is down. */
  private static final Duration KUBELET_INTERVAL = Duration.ofSeconds(1);

  /** The time between attempts to reach a healthy node's kubelet for the first time. */
  private static final Duration FIRST_CONTACT_INTERVAL = Duration.ofSeconds(30);

  /** One failed probe counts for this long at most, in case this process was paused. */
  private static final Duration MAX_PROBE_WEIGHT = Duration.ofMillis(1600);

  private static final class Tracked {
    NodeState state = NodeState.UNKNOWN;
    HeartbeatStatus heartbeat = HeartbeatStatus.UNKNOWN;
    CheckResults checks = CheckResults.NONE;
    Optional<NodeFailure.Check> failed = Optional.empty();

    /** Whether its kernel answered after its speaker was lost, which rules out a power failure. */
    boolean kernelAlive;

    /** Whether only the cluster's failure detector declares it down. */
    boolean unreachable;

    boolean probing;
    Optional<Long> probedAt = Optional.empty();
  }

  private final String self;
  private final boolean canStandIn;
  private final Duration takeoverDelay;
  private final LongSupplier nanoTime;
  private final OwnConnectivity connectivity = new OwnConnectivity();
  private final Map<String, Long> failingSince = new HashMap<>();
  private final Map<String, Tracked> nodes = new HashMap<>();
  private Map<String, SpeakerReport> reports = Map.of();
  private Set<String> watched = Set.of();
  private Map<String, SpeakerlessNode> speakerless = Map.of();
  private NodeList list = NodeList.NONE;
  private NodeView view = NodeView.EMPTY;

  /**
   * Starts without evidence.
   *
   * @param canStandIn if false, a node whose speaker is down counts as down
   * @param takeoverDelay how long a node keeps its addresses after it has gone down or failed a
   *     check
   */
  public NodeStates(
      String self, boolean canStandIn, Duration takeoverDelay, LongSupplier nanoTime) {
    this.takeoverDelay = takeoverDelay;
    this.self = self;
    this.canStandIn = canStandIn;
    this.nanoTime = nanoTime;
  }

  /** Starts without evidence, and delays no takeover. */
  public NodeStates(String self, boolean canStandIn, LongSupplier nanoTime) {
    this(self, canStandIn, Duration.ZERO, nanoTime);
  }

  private Tracked node(String name) {
    return nodes.computeIfAbsent(name, unused -> new Tracked());
  }

  // ---- evidence

  public void reports(Map<String, SpeakerReport> next) {
    reports = next;
  }

  /** Sets the state of the nodes that run no speaker. */
  public void speakerless(Map<String, SpeakerlessNode> next) {
    speakerless = next;
  }

  /** Sets the cluster's Nodes. */
  public void listed(NodeList next) {
    list = next;
  }

  /** Sets the nodes whose hello is watched. */
  public void watch(Set<String> names) {
    watched = names;
  }

  /**
   * Records what the hello says about a node's speaker. A new process is not the owner in the plan
   * until its report shows that it has joined the cluster.
   *
   * @param process the number of the process that is heard
   */
  public void heartbeat(String name, HeartbeatStatus status, long process) {
    SpeakerReport report = reports.get(name);
    boolean other = report != null && report.process() != 0 && report.process() != process;
    Tracked node = node(name);
    boolean wasMissed = node.heartbeat.isMissed();
    node.heartbeat = status.isHeard() && other ? HeartbeatStatus.RESTARTED : status;
    node.unreachable = false;
    node.state = node.state.heartbeat(node.heartbeat, nanoTime.getAsLong());
    if (!wasMissed || !status.isMissed()) {
      node.kernelAlive = false;
      node.checks = node.checks.reset();
      node.failed = Optional.empty();
      node.probedAt = status.isMissed() ? Optional.empty() : node.probedAt;
    }
    node.kernelAlive |= node.state.kernelAnswers();
    if (wasMissed && status.isHeard()) {
      connectivity.heard(nanoTime.getAsLong());
    }
  }

  /** Records that no speaker is heard any more. Takeovers then wait for {@link #lanChecked}. */
  public void lostContact() {
    connectivity.lostContact(nanoTime.getAsLong());
  }

  /** Records the result of a check that {@link #needsLanCheck} asked for. */
  public void lanChecked(OwnConnectivity.Lan result) {
    connectivity.checked(result, watched.size() < 2, nanoTime.getAsLong());
  }

  /** Returns whether this node may be cut off. */
  public boolean needsLanCheck() {
    return connectivity.needsCheck();
  }

  /**
   * Sets the nodes that the cluster's slower failure detector does not reach. It counts only for a
   * node that the hello knows nothing about, which may have died before this speaker started.
   */
  public void unreachable(Set<String> names) {
    names.forEach(this::node);
    nodes.forEach(
        (name, node) -> {
          boolean lost = node.heartbeat == HeartbeatStatus.UNKNOWN && names.contains(name);
          if (lost != node.unreachable) {
            node.unreachable = lost;
            node.state =
                node.state.heartbeat(
                    lost ? HeartbeatStatus.SILENT : HeartbeatStatus.UNKNOWN, nanoTime.getAsLong());
          }
        });
  }

  /**
   * Records the result of the ARP or NDP probes for a node's own address. An answer does not prove
   * that the node works, since a node without routes answers too.
   */
  public void neighborProbe(String name, boolean answered) {
    Tracked node = node(name);
    node.kernelAlive |= answered;
    if (!answered) {
      node.state = node.state.interrupted(nanoTime.getAsLong());
    }
  }

  /** Another speaker, or the node's kubelet, confirms that a node is up. */
  public void confirmed(String name) {
    Tracked node = node(name);
    node.state = node.state.confirmed(nanoTime.getAsLong());
  }

  /** Records the results of the forwarding check; a missing node has none. */
  public void forwarding(Map<String, Forwarding> results) {
    nodes.forEach(
        (name, node) -> {
          node.checks = node.checks.forwarding(results.getOrDefault(name, Forwarding.UNKNOWN));
          updateFailure(node);
        });
  }

  /** Records the result of a probe that {@link #kubeletsToProbe} asked for. */
  public void kubelet(String name, Kubelet result) {
    long now = nanoTime.getAsLong();
    Tracked node = node(name);
    long elapsed = Math.min(now - node.probedAt.orElse(now), MAX_PROBE_WEIGHT.toNanos());
    node.probing = false;
    node.probedAt = Optional.of(now);
    node.checks = node.checks.kubelet(result, elapsed);
    // A node that hears only a minority cannot tell whose network has failed.
    if (!node.heartbeat.isMissed() || (result == Kubelet.UNREACHABLE && !hearsMajority())) {
      node.checks = node.checks.reset();
    }
    updateFailure(node);
  }

  private boolean hearsMajority() {
    long heard =
        watched.stream()
            .map(nodes::get)
            .filter(node -> node != null && node.heartbeat.isHeard())
            .count();
    return 2 * (heard + 1) > watched.size() + 1;
  }

  private void updateFailure(Tracked node) {
    node.failed = isChecked(node) ? node.checks.failed() : Optional.empty();
    if (node.failed.isPresent()) {
      node.state = node.state.interrupted(nanoTime.getAsLong());
    }
  }

  private static boolean isChecked(Tracked node) {
    return node.heartbeat.isMissed() && node.kernelAlive;
  }

  // ---- probes that are due

  /** The reports of the nodes whose kubelets are to be probed now. Each probe needs a result. */
  public List<SpeakerReport> kubeletsToProbe() {
    long now = nanoTime.getAsLong();
    List<SpeakerReport> due = new ArrayList<>();
    nodes.forEach(
        (name, node) -> {
          if (reports.containsKey(name) && watched.contains(name) && isKubeletDue(node, now)) {
            node.probing = true;
            node.probedAt = node.probedAt.or(() -> Optional.of(now));
            due.add(reports.get(name));
          }
        });
    return due;
  }

  private static boolean isKubeletDue(Tracked node, long now) {
    long waited = node.probedAt.map(at -> now - at).orElse(Long.MAX_VALUE);
    if (node.probing) {
      return false;
    }
    if (isChecked(node)) {
      return node.checks.kubelet() != Kubelet.ANSWERS || waited >= KUBELET_INTERVAL.toNanos();
    }
    return node.heartbeat.isHeard()
        && !node.checks.kubeletSeen()
        && waited >= FIRST_CONTACT_INTERVAL.toNanos();
  }

  /** The reports of the nodes that this speaker never heard, and that may only lack a speaker. */
  public List<SpeakerReport> awaitingConfirmation() {
    long now = nanoTime.getAsLong();
    return nodes.keySet().stream()
        .filter(name -> canStandIn && nodes.get(name).state.awaitsConfirmation(now))
        .map(reports::get)
        .filter(Objects::nonNull)
        .toList();
  }

  // ---- results

  /** The state of each node, by name. */
  public Map<String, NodeState> states() {
    Map<String, NodeState> states = new TreeMap<>();
    nodes.forEach((name, node) -> states.put(name, node.state));
    return states;
  }

  /** The current view. Call it regularly, since some states end with time. */
  public NodeView view() {
    long now = nanoTime.getAsLong();
    nodes.keySet().removeIf(this::isOutdated);
    Map<String, NodeView.Entry> entries = new HashMap<>();
    Map<String, NodeFailure> failures = new HashMap<>();
    nodes.forEach((name, node) -> entries.put(name, entry(name, node, now)));
    reports.forEach(
        (name, report) -> failure(report).ifPresent(failure -> failures.put(name, failure)));
    failingSince.keySet().retainAll(failures.keySet());
    failures
        .keySet()
        .removeIf(name -> isDelayed(failingSince.computeIfAbsent(name, unused -> now), now));
    Set<String> awaited = new HashSet<>(entries.keySet());
    awaited.removeIf(name -> !isAwaited(entries.get(name), now));
    view = new NodeView(entries, watched, failures, speakerless, awaited);
    return view;
  }

  /**
   * No evidence arrives about a speaker whose report has been removed. Its last state therefore
   * ends when its Node is deleted, or answers without a speaker.
   */
  private boolean isOutdated(String name) {
    SpeakerlessNode node = speakerless.get(name);
    return !reports.containsKey(name) && (list.isDeleted(name) || (node != null && node.answers()));
  }

  private boolean isAwaited(NodeView.Entry entry, long now) {
    return (entry.status() == NodeStatus.NODE_DOWN || entry.status() == NodeStatus.RESTARTED)
        && (isDelayed(entry.since(), now) || connectivity.explains(entry.since(), now));
  }

  private boolean isDelayed(long since, long now) {
    return now - since < takeoverDelay.toNanos();
  }

  private NodeView.Entry entry(String name, Tracked node, long now) {
    NodeStatus status = canStandIn ? node.state.status(now) : node.state.statusWithoutStandIn();
    NodeView.Entry before = view.entry(name);
    SpeakerReport report = reports.get(name);
    return new NodeView.Entry(
        status,
        status == before.status() ? before.since() : now,
        node.heartbeat,
        canStandIn && node.state.isSpeakerDown() && node.state.standsIn(now),
        isChecked(node),
        report == null ? "" : report.lane().host());
  }

  /** A running speaker reports its node's failure itself. Otherwise this speaker's checks count. */
  private Optional<NodeFailure> failure(SpeakerReport report) {
    Tracked node = nodes.get(report.node());
    if (node == null || report.node().equals(self)) {
      return report.failure();
    }
    boolean current = !node.heartbeat.isMissed() && !node.unreachable;
    return current ? report.failure() : node.failed.map(NodeFailure::of);
  }
}
