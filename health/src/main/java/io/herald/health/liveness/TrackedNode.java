package io.herald.health.liveness;

import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.snapshot.NodeFailure;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/**
 * The evidence about one other node, and the schedule of its kubelet check. That check is a TLS
 * handshake, because a kernel accepts connections even for a process that hangs. It counts only
 * while the node's heartbeats are missing, so a kubelet that restarts beside a running speaker has
 * no effect. {@link CheckResults} has the time limits. Only {@link NodeStates} uses this class.
 */
final class TrackedNode {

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

  /** The longest time between two successive tests of a kubelet's port. */
  private static final Duration MAX_PORT_INTERVAL = Duration.ofSeconds(1);

  NodeState state = NodeState.UNKNOWN;
  HeartbeatStatus heartbeat = HeartbeatStatus.UNKNOWN;
  CheckResults checks = CheckResults.NONE;
  Optional<NodeFailure.Check> failed = Optional.empty();

  /** True if {@link #failed} has lasted long enough to end sessions. */
  boolean failureProven;

  /**
   * True if the node counts as down only because it was reported as unreachable, and not because
   * this speaker watched it miss a heartbeat deadline.
   */
  boolean unreachable;

  /** True if the node's speaker hangs, as opposed to having ended. */
  boolean stalled;

  /** True if the network drops the replies that stand-ins send on the node's behalf. */
  boolean repliesDropped;

  /**
   * True if an open port of the kubelet may end the node's interruption. That is so once, and again
   * after each sign that the whole node was silent. Otherwise a node that has lost only its LAN
   * port would seem to recover again and again.
   */
  boolean mayRecover;

  /**
   * True if the node's kernel has answered since its heartbeats stopped, which rules out a power
   * failure.
   */
  private boolean kernelAlive;

  /** The time since which the node has failed the forwarding check without interruption. */
  private OptionalLong failsForwardingSince = OptionalLong.empty();

  private Optional<Long> portOpenAt = Optional.empty();
  private boolean probing;
  private Optional<Long> probedAt = Optional.empty();

  void recordHeartbeat(HeartbeatStatus status, long now) {
    boolean staysMissed = heartbeat.isMissed() && status.isMissed();
    heartbeat = status;
    unreachable = false;
    repliesDropped &= status != HeartbeatStatus.HEARD;
    state = state.heartbeat(status, now);
    if (!staysMissed) {
      kernelAlive = false;
      stalled = false;
      failsForwardingSince = OptionalLong.empty();
      checks = checks.reset();
      failed = Optional.empty();
      failureProven = false;
      mayRecover = true;
      portOpenAt = Optional.empty();
      probedAt = status.isMissed() ? Optional.empty() : probedAt;
    }
    kernelAlive |= state.kernelAnswers();
  }

  /** Records whether others have lost the node. That counts only if no heartbeat says otherwise. */
  void recordUnreachable(boolean reported, long now) {
    boolean lost = heartbeat == HeartbeatStatus.UNKNOWN && reported;
    if (lost != unreachable) {
      unreachable = lost;
      state = state.heartbeat(lost ? HeartbeatStatus.SILENT : HeartbeatStatus.UNKNOWN, now);
    }
  }

  void recordNeighborProbe(boolean answered, long now) {
    kernelAlive |= answered;
    if (!answered) {
      state = state.interrupted(now);
    }
  }

  /**
   * Records the result of a kubelet probe.
   *
   * @param counts whether a failure may be the probed node's fault
   */
  void recordKubelet(KubeletResult result, boolean counts, long now) {
    long elapsed = Math.min(now - probedAt.orElse(now), MAX_PROBE_WEIGHT.toNanos());
    probing = false;
    probedAt = Optional.of(now);
    checks = checks.kubelet(result, elapsed);
    if (!heartbeat.isMissed() || !counts) {
      checks = checks.reset();
    }
  }

  /** Returns whether the node has stopped answering, and an open port would end that. */
  boolean canRecover() {
    return mayRecover
        && heartbeat.isMissed()
        && failed.isEmpty()
        && state.uptime() == NodeState.Uptime.BROKEN;
  }

  /**
   * Records whether the kubelet's port is open, and returns whether it has been twice in a row. A
   * speaker that runs has been heard by then, so that its node does not seem to be without one.
   */
  boolean recordKubeletPort(boolean open, long now) {
    mayRecover |= !open;
    if (!open) {
      // A failed test does not end the series, because it began long before its result.
      return false;
    }
    boolean again = portOpenAt.filter(at -> now - at < MAX_PORT_INTERVAL.toNanos()).isPresent();
    portOpenAt = Optional.of(now);
    return again;
  }

  /** Ends an interruption that was too brief for a reboot. */
  void recover() {
    checks = checks.kubelet() == KubeletResult.UNREACHABLE ? checks.reset() : checks;
    state = state.kubeletAnswered(true);
    kernelAlive = true;
    mayRecover = false;
  }

  /** Decides again whether the node fails a check. */
  void updateFailure(Duration proof, BooleanSupplier isMoveHarmless, long now) {
    failsForwardingSince =
        checks.forwarding() == ForwardingResult.FAILING
            ? OptionalLong.of(failsForwardingSince.orElse(now))
            : OptionalLong.empty();
    Duration failsForwardingFor = Duration.ofNanos(now - failsForwardingSince.orElse(now));
    boolean clean = !isChecked() || checks.isClean();
    failed = clean ? Optional.empty() : checks.proven(proof, failsForwardingFor);
    failureProven = failed.isPresent();
    if (!clean && isMoveHarmless.getAsBoolean()) {
      failed = checks.suspected(stalled);
    }
    if (failed.isPresent()) {
      state = state.interrupted(now);
    }
  }

  /** Returns whether this speaker checks the node's health, because its own speaker cannot. */
  boolean isChecked() {
    return heartbeat.isMissed() && kernelAlive;
  }

  /** Returns whether the caller has to probe the kubelet now, and to record the result. */
  boolean startKubeletProbe(long now) {
    if (probing || !isKubeletDue(probedAt.map(at -> now - at).orElse(Long.MAX_VALUE))) {
      return false;
    }
    probing = true;
    probedAt = probedAt.or(() -> Optional.of(now));
    return true;
  }

  private boolean isKubeletDue(long waited) {
    if (isChecked()) {
      return checks.kubelet() != KubeletResult.ANSWERS || waited >= KUBELET_INTERVAL.toNanos();
    }
    return heartbeat.isArriving()
        && !checks.kubeletSeen()
        && waited >= FIRST_CONTACT_INTERVAL.toNanos();
  }
}
