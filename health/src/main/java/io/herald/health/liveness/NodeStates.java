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
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Collects the heartbeat statuses and probe results of all other nodes, and derives the {@link
 * NodeView} from them. It does no I/O. Not thread-safe.
 *
 * <p>It also schedules the kubelet check. That check is a TLS handshake, because a kernel accepts
 * connections even for a process that hangs. It counts only while a node's heartbeats are missing,
 * so a kubelet that restarts beside a running speaker has no effect. {@link CheckResults} has the
 * time limits.
 */
public final class NodeStates {

  /** The time between successful kubelet probes of a node whose speaker is down. */
  private static final Duration KUBELET_INTERVAL = Duration.ofSeconds(1);

  /**
   * The time between probes of a healthy node's kubelet, until its port has been found open once. A
   * firewall may block that port, so a silent kubelet can later fail only a node whose port was
   * open before.
   */
  private static final Duration FIRST_CONTACT_INTERVAL = Duration.ofSeconds(30);

  /**
   * The most that one failed probe adds to a kubelet's measured downtime. Without this limit, a
   * pause of this process would count against the probed node. Earlier failed probes still count
   * after a pause.
   */
  private static final Duration MAX_PROBE_WEIGHT = Duration.ofMillis(1600);

  /** How long the caller uses short ticks after a node's speaker has gone missing. */
  private static final Duration URGENT_FOR = Duration.ofSeconds(10);

  private static final class Tracked {
    NodeState state = NodeState.UNKNOWN;
    HeartbeatStatus heartbeat = HeartbeatStatus.UNKNOWN;
    CheckResults checks = CheckResults.NONE;
    Optional<NodeFailure.Check> failed = Optional.empty();

    /**
     * True if the node's kernel has answered since its heartbeats stopped, which rules out a power
     * failure.
     */
    boolean kernelAlive;

    /**
     * True if the node counts as down only because it was reported to {@link #unreachable(Set)},
     * and not because this speaker watched it miss a heartbeat deadline.
     */
    boolean unreachable;

    /** True if the node's speaker hangs, as opposed to having ended. */
    boolean stalled;

    /** True if the network drops the replies that stand-ins send on the node's behalf. */
    boolean repliesDropped;

    /**
     * True if an answer of the kubelet may end the node's interruption. That is so once, and again
     * after each sign that the whole node was silent. Otherwise a node that has lost only its LAN
     * port would seem to recover again and again.
     */
    boolean mayRecover;

    /** True if {@link #failed} has lasted long enough to end sessions. */
    boolean failureProven;

    /** The time since which the node has failed the forwarding check without interruption. */
    OptionalLong failsForwardingSince = OptionalLong.empty();

    boolean probing;
    Optional<Long> probedAt = Optional.empty();
  }

  private final String self;
  private final boolean canStandIn;
  private final TakeoverTiming timing;
  private final LongSupplier nanoTime;
  private final Outages outages;
  private final OwnConnectivity connectivity = new OwnConnectivity();
  private final Map<String, Long> failingSince = new HashMap<>();
  private final Map<String, Tracked> nodes = new HashMap<>();
  private Map<String, SpeakerReport> reports = Map.of();
  private Set<String> watched = Set.of();
  private Set<String> declaredDead = Set.of();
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

  private Tracked node(String name) {
    return nodes.computeIfAbsent(name, unused -> new Tracked());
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
    declaredDead = names;
    names.stream().map(nodes::get).filter(Objects::nonNull).forEach(node -> node.mayRecover = true);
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
    Tracked node = node(name);
    boolean wasMissed = node.heartbeat.isMissed();
    node.heartbeat = status.isArriving() && other ? HeartbeatStatus.RESTARTED : status;
    node.unreachable = false;
    node.repliesDropped &= node.heartbeat != HeartbeatStatus.HEARD;
    node.state = node.state.heartbeat(node.heartbeat, nanoTime.getAsLong());
    if (!wasMissed || !status.isMissed()) {
      node.kernelAlive = false;
      node.stalled = false;
      node.failsForwardingSince = OptionalLong.empty();
      node.checks = node.checks.reset();
      node.failed = Optional.empty();
      node.failureProven = false;
      node.mayRecover = true;
      node.probedAt = status.isMissed() ? Optional.empty() : node.probedAt;
    }
    node.kernelAlive |= node.state.kernelAnswers();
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
   * for a node that died before this speaker started.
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
   * Records the result of the ARP or NDP probes for a node's own address. A node that does not
   * answer counts as down. An answer shows only that its kernel runs, since a node without routes
   * answers too.
   */
  public void neighborProbe(String name, boolean answered) {
    Tracked node = node(name);
    node.kernelAlive |= answered;
    if (!answered) {
      node.state = node.state.interrupted(nanoTime.getAsLong());
    }
  }

  /**
   * Records that the network drops the replies of a node's stand-ins. Until its speaker is back,
   * the node counts as down whenever that speaker is, and a takeover needs no further proof.
   */
  public void standInRepliesDropped(String name) {
    Tracked node = node(name);
    node.repliesDropped = node.heartbeat != HeartbeatStatus.HEARD;
  }

  /**
   * Records that another speaker or the node's kubelet has confirmed that a node is up. This
   * speaker may then answer ARP and NDP on the node's behalf even if it has never received the
   * node's heartbeats.
   */
  public void confirmed(String name) {
    Tracked node = node(name);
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
    long now = nanoTime.getAsLong();
    Tracked node = node(name);
    long elapsed = Math.min(now - node.probedAt.orElse(now), MAX_PROBE_WEIGHT.toNanos());
    node.probing = false;
    node.probedAt = Optional.of(now);
    node.checks = node.checks.kubelet(result, elapsed);
    // Do not count a failed kubelet probe against a node whose speaker still runs. Do not count it
    // either if the kubelet is unreachable while this node receives heartbeats from only a
    // minority, because this node's own network may then be at fault.
    if (!node.heartbeat.isMissed() || (result == KubeletResult.UNREACHABLE && !hearsMajority())) {
      node.checks = node.checks.reset();
    }
    updateFailure(name, node);
    node.mayRecover |= result == KubeletResult.UNREACHABLE;
    if (result == KubeletResult.ANSWERS && node.heartbeat.isMissed() && node.failed.isEmpty()) {
      boolean recovers = awaitsRecovery(name, node);
      node.state = node.state.kubeletAnswered(recovers);
      node.kernelAlive |= recovers;
      node.mayRecover &= !recovers;
    }
  }

  /**
   * Returns whether a node without a speaker has stopped answering, but so recently that it cannot
   * have rebooted if its kubelet answers now.
   */
  private boolean awaitsRecovery(String name, Tracked node) {
    return node.mayRecover
        && node.state.uptime() == NodeState.Uptime.BROKEN
        && view.isUnproven(name);
  }

  private boolean hearsMajority() {
    long heard =
        watched.stream()
            .map(nodes::get)
            .filter(node -> node != null && node.heartbeat.isArriving())
            .count();
    return 2 * (heard + 1) > watched.size() + 1;
  }

  private void updateFailure(String name, Tracked node) {
    long now = nanoTime.getAsLong();
    node.failsForwardingSince =
        node.checks.forwarding() == ForwardingResult.FAILING
            ? OptionalLong.of(node.failsForwardingSince.orElse(now))
            : OptionalLong.empty();
    Duration failsForwardingFor = Duration.ofNanos(now - node.failsForwardingSince.orElse(now));
    boolean clean = !isChecked(node) || node.checks.isClean();
    node.failed = clean ? Optional.empty() : node.checks.proven(timing.proof(), failsForwardingFor);
    node.failureProven = node.failed.isPresent();
    if (!clean && isMoveHarmless(name)) {
      node.failed = node.checks.suspected(node.stalled);
    }
    if (node.failed.isPresent()) {
      node.state = node.state.interrupted(now);
    }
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
                    isChecked(node)
                        && node.failed.isEmpty()
                        && now - node.state.since() < URGENT_FOR.toNanos());
  }

  private static boolean isChecked(Tracked node) {
    return node.heartbeat.isMissed() && node.kernelAlive;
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
          if (reports.containsKey(name)
              && watched.contains(name)
              && isKubeletDue(name, node, now)) {
            node.probing = true;
            node.probedAt = node.probedAt.or(() -> Optional.of(now));
            due.add(reports.get(name));
          }
        });
    return due;
  }

  private boolean isKubeletDue(String name, Tracked node, long now) {
    long waited = node.probedAt.map(at -> now - at).orElse(Long.MAX_VALUE);
    if (node.probing) {
      return false;
    }
    if (node.heartbeat.isMissed() && awaitsRecovery(name, node)) {
      return true;
    }
    if (isChecked(node)) {
      return node.checks.kubelet() != KubeletResult.ANSWERS || waited >= KUBELET_INTERVAL.toNanos();
    }
    return node.heartbeat.isArriving()
        && !node.checks.kubeletSeen()
        && waited >= FIRST_CONTACT_INTERVAL.toNanos();
  }

  /**
   * Returns the reports of the nodes that seem down and whose heartbeats this speaker has never
   * received. Such a node may lack only its speaker, so the caller tests whether its kubelet's port
   * is open, and calls {@link #confirmed} if it is.
   */
  public List<SpeakerReport> awaitingConfirmation() {
    long now = nanoTime.getAsLong();
    return nodes.keySet().stream()
        .filter(name -> canStandIn && nodes.get(name).state.awaitsConfirmation(now))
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
          Tracked node = nodes.get(name);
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

  private Finding finding(String name, Tracked node, NodeView.Entry entry, long now) {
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

  private NodeView.Entry entry(String name, Tracked node, long now) {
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
        isChecked(node),
        report == null ? "" : report.memberId().host(),
        isChecked(node) && node.checks.kubelet() != KubeletResult.ANSWERS);
  }

  /**
   * Returns the health check that a node fails, if any. While the node's speaker runs, the result
   * comes from that speaker's report. Otherwise it comes from this speaker's own probes.
   */
  private Optional<NodeFailure> failure(SpeakerReport report) {
    Tracked node = nodes.get(report.node());
    if (node == null || report.node().equals(self)) {
      return report.failure();
    }
    boolean current = !node.heartbeat.isMissed() && !node.unreachable;
    return current ? report.failure() : node.failed.map(NodeFailure::of);
  }
}
