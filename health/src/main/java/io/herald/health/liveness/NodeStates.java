package io.herald.health.liveness;

import io.herald.health.liveness.Outages.Finding;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeList;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.nodes.SpeakerlessNode;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.SpeakerReport;
import io.herald.model.sessions.MoveEffects;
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

/**
 * Collects the heartbeat statuses and probe results of all other nodes, and derives the {@link
 * NodeView} from them. It does no I/O. Not thread-safe.
 */
public final class NodeStates {

  /** How long the caller uses short ticks after a node's speaker has gone missing. */
  private static final Duration URGENT_FOR = Duration.ofSeconds(10);

  private final String self;
  private final boolean canStandIn;
  private final TakeoverTiming timing;
  private final LongSupplier nanoTime;
  private final Outages outages;
  private final OwnConnectivity connectivity = new OwnConnectivity();
  private final Map<String, Long> failingSince = new HashMap<>();
  private final Map<String, TrackedNode> nodes = new HashMap<>();
  private Map<String, SpeakerReport> reports = Map.of();
  private Set<String> watched = Set.of();
  private Set<String> unreachable = Set.of();
  private Set<String> declaredDead = new HashSet<>();
  private Map<String, SpeakerlessNode> speakerless = Map.of();
  private NodeList list = NodeList.NONE;
  private Plan plan = Plan.EMPTY;
  private NodeView view = NodeView.EMPTY;

  /**
   * Creates the node states for the speaker on the node {@code self}.
   *
   * @param canStandIn whether this speaker can answer ARP and NDP on behalf of a node whose speaker
   *     is down. If not, a node whose speaker is down counts as down itself
   */
  public NodeStates(String self, boolean canStandIn, TakeoverTiming timing, LongSupplier nanoTime) {
    this.timing = timing;
    outages = new Outages(timing.proof());
    this.self = self;
    this.canStandIn = canStandIn;
    this.nanoTime = nanoTime;
  }

  /** Creates the node states for a speaker whose takeovers never wait. */
  public NodeStates(String self, boolean canStandIn, LongSupplier nanoTime) {
    this(self, canStandIn, TakeoverTiming.IMMEDIATE, nanoTime);
  }

  private TrackedNode node(String name) {
    return nodes.computeIfAbsent(name, unused -> new TrackedNode());
  }

  public void reports(Map<String, SpeakerReport> next) {
    reports = next;
  }

  /** Replaces the plan, which shows whether moving a node's addresses would end sessions. */
  public void planned(Plan next) {
    plan = next;
  }

  /** Replaces the probe results of the nodes that run no speaker. */
  public void speakerless(Map<String, SpeakerlessNode> next) {
    speakerless = next;
  }

  /**
   * Replaces the names of the nodes that a vote has found dead. Such a node has an outage even if
   * it runs no speaker, or if this speaker does not watch it.
   */
  public void declaredDead(Set<String> names) {
    declaredDead = new HashSet<>(names);
    names.stream().map(nodes::get).filter(Objects::nonNull).forEach(node -> node.mayRecover = true);
    unreachable(unreachable);
  }

  /** Replaces the list of the cluster's Nodes, which shows which nodes have been deleted. */
  public void listed(NodeList next) {
    list = next;
  }

  /**
   * Replaces the names of the nodes whose heartbeats this speaker watches for a missed deadline.
   */
  public void watch(Set<String> names) {
    watched = names;
  }

  /**
   * Records the status of a node's speaker according to its heartbeats. Heartbeats from another
   * process than the one in the node's report are recorded as {@code RESTARTED}, because a new
   * process cannot announce the node's addresses until it has joined the cluster and published its
   * own report.
   *
   * @param process the random ID of the process that sends the heartbeats, or 0 if none arrive
   */
  public void heartbeat(String name, HeartbeatStatus status, long process) {
    SpeakerReport report = reports.get(name);
    boolean other = report != null && report.process() != 0 && report.process() != process;
    TrackedNode node = node(name);
    boolean wasMissed = node.heartbeat.isMissed();
    node.recordHeartbeat(
        status.isArriving() && other ? HeartbeatStatus.RESTARTED : status, nanoTime.getAsLong());
    if (wasMissed && status.isArriving()) {
      connectivity.heard(nanoTime.getAsLong());
    }
  }

  /** Records that a node's heartbeats are missing because its speaker hangs. */
  public void stalled(String name) {
    node(name).stalled = true;
  }

  /**
   * Records that heartbeats no longer arrive from any speaker. Takeovers then wait until {@link
   * #lanChecked} shows that this node is not the one that is cut off.
   */
  public void lostContact() {
    connectivity.lostContact(nanoTime.getAsLong());
  }

  /**
   * Records the result of a check of whether this node still reaches the LAN. The caller repeats
   * that check while {@link #needsLanCheck} returns true.
   */
  public void lanChecked(OwnConnectivity.Lan result) {
    connectivity.checked(result, watched.size() < 2, nanoTime.getAsLong());
  }

  /** Returns whether takeovers wait because this node may be cut off. */
  public boolean mayBeCutOff() {
    return connectivity.needsCheck();
  }

  /** Returns whether the caller has to check that this node still reaches the LAN. */
  public boolean needsLanCheck() {
    return mayBeCutOff() || (connectivity.reliesOnCheck() && awaitsProof());
  }

  private boolean awaitsProof() {
    return view.outages().keySet().stream().anyMatch(view::isUnproven);
  }

  /**
   * Sets the nodes that Akka cannot reach, or whose heartbeats stopped while this speaker was not
   * watching them. Such a node counts as silent only if its heartbeats give it no other status, as
   * for a node that died before this speaker started. The same holds for a node that a vote has
   * found dead, which Akka notices only several seconds later.
   */
  public void unreachable(Set<String> names) {
    unreachable = names;
    names.forEach(this::node);
    declaredDead.stream().filter(reports::containsKey).forEach(this::node);
    nodes.forEach(
        (name, node) ->
            node.recordUnreachable(
                names.contains(name) || declaredDead.contains(name), nanoTime.getAsLong()));
  }

  /** Records that this process was paused until now, and so could not see a node return. */
  public void paused(Duration duration) {
    outages.skip(duration);
  }

  /**
   * Records the result of the ARP or NDP probes for a node's own address. A node that does not
   * answer counts as down. An answer shows only that its kernel runs, since a node without routes
   * answers too.
   */
  public void neighborProbe(String name, boolean answered) {
    node(name).recordNeighborProbe(answered, nanoTime.getAsLong());
  }

  /**
   * Records that the network drops the replies of a node's stand-ins. Until its speaker is back,
   * the node counts as down whenever that speaker is, and a takeover needs no further proof.
   */
  public void standInRepliesDropped(String name) {
    TrackedNode node = node(name);
    node.repliesDropped = node.heartbeat != HeartbeatStatus.HEARD;
  }

  /**
   * Records that another speaker has confirmed that a node is up. This speaker may then answer ARP
   * and NDP on the node's behalf even if it has never received the node's heartbeats.
   */
  public void confirmed(String name) {
    TrackedNode node = node(name);
    node.state = node.state.confirmed(nanoTime.getAsLong());
  }

  /**
   * Replaces the results of the forwarding check, by node name. The result is unknown for a node
   * that is not in the map.
   */
  public void forwarding(Map<String, ForwardingResult> results) {
    nodes.forEach(
        (name, node) -> {
          node.checks =
              node.checks.forwarding(results.getOrDefault(name, ForwardingResult.UNKNOWN));
          updateFailure(name, node);
        });
  }

  /** Records the result of probing the kubelet of a node that {@link #kubeletsToProbe} returned. */
  public void kubelet(String name, KubeletResult result) {
    TrackedNode node = node(name);
    // An unreachable kubelet does not count while this node receives heartbeats from only a
    // minority, because this node's own network may then be at fault.
    boolean counts = result != KubeletResult.UNREACHABLE || hearsMajority();
    node.recordKubelet(result, counts, nanoTime.getAsLong());
    updateFailure(name, node);
    if (result == KubeletResult.ANSWERS && node.heartbeat.isMissed() && node.failed.isEmpty()) {
      node.state = node.state.kubeletAnswered(false);
    }
  }

  /** Records the result of testing a node that {@link #awaitingConfirmation} returned. */
  public void kubeletPort(String name, boolean open) {
    TrackedNode node = node(name);
    if (node.recordKubeletPort(open, nanoTime.getAsLong()) && awaitsRecovery(name, node)) {
      node.recover();
      // The voters probe less often, so their verdict is older than this answer.
      declaredDead.remove(name);
    } else if (open) {
      confirmed(name);
    }
  }

  /**
   * Returns whether a node without a speaker has stopped answering, but so recently that it cannot
   * have rebooted if its kubelet's port is open now.
   */
  private boolean awaitsRecovery(String name, TrackedNode node) {
    return node.canRecover() && view.isUnproven(name);
  }

  private boolean hearsMajority() {
    long heard =
        watched.stream()
            .map(nodes::get)
            .filter(node -> node != null && node.heartbeat.isArriving())
            .count();
    return 2 * (heard + 1) > watched.size() + 1;
  }

  private void updateFailure(String name, TrackedNode node) {
    node.updateFailure(timing.proof(), () -> isMoveHarmless(name), nanoTime.getAsLong());
  }

  /**
   * Returns whether all sessions would survive if a node lost its addresses. A speaker without a
   * plan cannot know that.
   */
  private boolean isMoveHarmless(String name) {
    return !plan.version().equals(PlanVersion.NONE)
        && !MoveEffects.endsSessionsOn(name, plan, reports, view);
  }

  /**
   * Returns whether a decision about a node is imminent, so that the caller should call {@link
   * #view} and {@link #kubeletsToProbe} more often than usual.
   */
  public boolean isUrgent() {
    long now = nanoTime.getAsLong();
    return awaitsProof()
        || nodes.values().stream()
            .anyMatch(
                node ->
                    node.isChecked()
                        && node.failed.isEmpty()
                        && now - node.state.since() < URGENT_FOR.toNanos());
  }

  /**
   * Returns the reports of the nodes whose kubelets are due for a probe. The caller must pass each
   * result to {@link #kubelet}, because a node is not returned again until then.
   */
  public List<SpeakerReport> kubeletsToProbe() {
    long now = nanoTime.getAsLong();
    List<SpeakerReport> due = new ArrayList<>();
    nodes.forEach(
        (name, node) -> {
          if (reports.containsKey(name) && watched.contains(name) && node.startKubeletProbe(now)) {
            due.add(reports.get(name));
          }
        });
    return due;
  }

  /**
   * Returns the reports of the nodes that seem down, but may lack only their speaker. This speaker
   * has either never received their heartbeats, or they have just fallen silent. The caller tests
   * at each tick whether their kubelets' ports are open, and calls {@link #kubeletPort}. It does
   * not wait for earlier tests, because a node may be back for less than their timeout.
   */
  public List<SpeakerReport> awaitingConfirmation() {
    long now = nanoTime.getAsLong();
    return nodes.keySet().stream()
        .filter(
            name ->
                canStandIn
                    && (nodes.get(name).state.awaitsConfirmation(now)
                        || (watched.contains(name) && awaitsRecovery(name, nodes.get(name)))))
        .map(reports::get)
        .filter(Objects::nonNull)
        .toList();
  }

  /** Returns the state of each other node, by name. */
  public Map<String, NodeState> states() {
    Map<String, NodeState> states = new TreeMap<>();
    nodes.forEach((name, node) -> states.put(name, node.state));
    return states;
  }

  /**
   * Computes the current health of all other nodes. Call this method regularly, because some
   * states, such as a takeover delay, end without any new evidence.
   */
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
    view =
        new NodeView(
            entries,
            watched,
            failures,
            speakerless,
            awaited,
            outages.update(findings(entries, now), reports, connectivity, now));
    return view;
  }

  private Map<String, Finding> findings(Map<String, NodeView.Entry> entries, long now) {
    Map<String, Finding> findings = new HashMap<>();
    entries.forEach(
        (name, entry) -> {
          TrackedNode node = nodes.get(name);
          if (isReplaceable(entry) || entry.status() == NodeStatus.SPEAKER_DOWN) {
            findings.put(name, finding(name, node, entry, now));
          }
        });
    Set<String> others = new HashSet<>(declaredDead);
    speakerless.forEach(
        (name, node) -> {
          if (node.watched() && node.isSilent()) {
            others.add(name);
          }
        });
    for (String name : others) {
      NodeView.Entry entry = entries.getOrDefault(name, NodeView.Entry.UNKNOWN);
      if (!entry.heartbeat().isArriving()) {
        findings.putIfAbsent(name, silence(now, now));
      }
    }
    return findings;
  }

  private Finding finding(String name, TrackedNode node, NodeView.Entry entry, long now) {
    if (node.failureProven) {
      return Finding.FAILED;
    }
    boolean works =
        node.failed.isEmpty()
            && node.state.kernelAnswers()
            && (entry.heartbeat().isArriving() || !declaredDead.contains(name));
    if (works) {
      return node.repliesDropped ? Finding.UNANSWERED : Finding.SPEAKER_DOWN;
    }
    return silence(isReplaceable(entry) ? entry.since() : now, now);
  }

  private Finding silence(long since, long now) {
    return connectivity.explains(since, now) ? Finding.DOUBTFUL : Finding.DOWN;
  }

  /**
   * Returns whether this speaker can forget a node's health. That requires that the report of the
   * node's speaker is gone, which happens {@code DepartedSpeakers.TIMEOUT} after that speaker has
   * left. The node must also have been deleted, or answer the probes for nodes without a speaker.
   * Otherwise a dead node would no longer count as down.
   */
  private boolean isOutdated(String name) {
    SpeakerlessNode node = speakerless.get(name);
    return !reports.containsKey(name) && (list.isDeleted(name) || (node != null && node.answers()));
  }

  /** Returns whether a standby would take over from a node with this status. */
  private static boolean isReplaceable(NodeView.Entry entry) {
    return entry.status() == NodeStatus.NODE_DOWN || entry.status() == NodeStatus.RESTARTED;
  }

  private boolean isAwaited(NodeView.Entry entry, long now) {
    return isReplaceable(entry)
        && (isDelayed(entry.since(), now) || connectivity.explains(entry.since(), now));
  }

  private boolean isDelayed(long since, long now) {
    return now - since < timing.delay().toNanos();
  }

  private NodeView.Entry entry(String name, TrackedNode node, long now) {
    NodeStatus status =
        canStandIn && !node.repliesDropped
            ? node.state.status(now)
            : node.state.statusWithoutStandIn();
    NodeView.Entry before = view.entry(name);
    SpeakerReport report = reports.get(name);
    return new NodeView.Entry(
        status,
        status == before.status() ? before.since() : now,
        node.heartbeat,
        canStandIn && node.state.isSpeakerDown() && node.state.standsIn(now),
        node.isChecked(),
        report == null ? "" : report.memberId().host(),
        node.isChecked() && node.checks.kubelet() != KubeletResult.ANSWERS);
  }

  /**
   * Returns the health check that a node fails, if any. While the node's speaker runs, the result
   * comes from that speaker's report. Otherwise it comes from this speaker's own probes.
   */
  private Optional<NodeFailure> failure(SpeakerReport report) {
    TrackedNode node = nodes.get(report.node());
    if (node == null || report.node().equals(self)) {
      return report.failure();
    }
    boolean current = !node.heartbeat.isMissed() && !node.unreachable;
    return current ? report.failure() : node.failed.map(NodeFailure::of);
  }
}
