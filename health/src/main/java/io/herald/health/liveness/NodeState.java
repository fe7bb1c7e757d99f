package io.herald.health.liveness;

import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import java.time.Duration;

/**
 * The state of one other node, from which this speaker decides whether to stand in for the node or
 * to treat it as down. To <i>stand in</i> is to answer ARP and NDP for the addresses of a node that
 * still forwards traffic while its speaker is down. Each transition returns a new state. Times are
 * those of {@link System#nanoTime}.
 *
 * <p>A node that has just booted looks like one whose speaker is down: its kernel answers, but it
 * forwards nothing yet. So this speaker stands in only for a node that it knows to have run without
 * interruption. If it has never received a heartbeat from the node, it accepts a confirmation from
 * another speaker or from the node's kubelet, which starts long after the kernel. Without that,
 * speakers that crash one after the other would take each other's addresses when they return.
 *
 * @param heartbeat the status of the node's speaker according to its heartbeats
 * @param kernelAnswers whether the node's kernel has accepted or refused a connection to the
 *     speaker's port since the last heartbeat
 * @param since when the node's speaker went down or came back
 */
public record NodeState(
    HeartbeatStatus heartbeat, Uptime uptime, boolean kernelAnswers, long since) {

  /**
   * Says whether a node has worked without interruption since the last heartbeat from its speaker.
   */
  public enum Uptime {
    UNKNOWN,
    CONTINUOUS,
    /**
     * The node has stopped answering ARP or NDP, or has failed a health check, since its last
     * heartbeat.
     */
    BROKEN
  }

  /**
   * The longest time for which this speaker answers ARP and NDP on behalf of a node whose speaker
   * is down. After that the node counts as down and its addresses move. This is well before that
   * speaker's report expires, after {@code DepartedSpeakers.TIMEOUT}.
   */
  static final Duration MAX_STAND_IN = Duration.ofMinutes(5);

  /**
   * How long this speaker keeps answering ARP and NDP on a node's behalf after the node's own
   * speaker has returned. The returning speaker needs that time to read the plan and answer for its
   * addresses again.
   */
  static final Duration RETURN = Duration.ofSeconds(10);

  /**
   * How long a speaker waits for confirmation that a node is up, if it has never received that
   * node's heartbeats. This lets a speaker that has just started find out which nodes lack only
   * their speaker.
   */
  public static final Duration STARTUP_GRACE = Duration.ofSeconds(2);

  static final NodeState UNKNOWN = new NodeState(HeartbeatStatus.UNKNOWN, Uptime.UNKNOWN, false, 0);

  NodeState heartbeat(HeartbeatStatus next, long now) {
    return switch (next) {
      case UNKNOWN -> uptime == Uptime.CONTINUOUS && !heartbeat.isArriving() ? this : UNKNOWN;
      case HEARD -> {
        // If the node's speaker was down, keep answering ARP and NDP on its behalf for the RETURN
        // period. A speaker that is seen for the first time or has cancelled its shutdown needs no
        // such help, so backdate the time to skip that period.
        long back = isSpeakerDown() ? now : now - RETURN.toNanos();
        yield new NodeState(next, Uptime.CONTINUOUS, true, heartbeat == next ? since : back);
      }
      case LEAVING -> new NodeState(next, Uptime.CONTINUOUS, true, heartbeat == next ? since : now);
      case NO_PROCESS, RESTARTED -> down(next, true, now);
      // Keep counting the node's kernel as alive if its speaker was already down or leaving. From
      // then on, only unanswered ARP or NDP probes show that the node itself has died.
      case SILENT ->
          down(
              next,
              kernelAnswers
                  && heartbeat != HeartbeatStatus.HEARD
                  && (isSpeakerDown() || standsIn(now)),
              now);
    };
  }

  private NodeState down(HeartbeatStatus next, boolean kernelAnswers, long now) {
    boolean outdated = heartbeat == HeartbeatStatus.UNKNOWN && !standsIn(now);
    return new NodeState(
        next, outdated ? Uptime.UNKNOWN : uptime, kernelAnswers, isSpeakerDown() ? since : now);
  }

  /**
   * Returns the state after the node has stopped answering ARP or NDP probes, or has failed a
   * health check. The node then counts as down. If its heartbeats still arrive, the fault is more
   * likely on this speaker's side, so this speaker only stops answering ARP and NDP on the node's
   * behalf.
   */
  NodeState interrupted(long now) {
    return heartbeat == HeartbeatStatus.HEARD
        ? new NodeState(heartbeat, uptime, kernelAnswers, now - RETURN.toNanos())
        : new NodeState(heartbeat, uptime == Uptime.UNKNOWN ? uptime : Uptime.BROKEN, false, since);
  }

  /**
   * Returns the state after the kubelet of a node without a speaker has answered. That changes only
   * a node whose uptime is broken.
   *
   * @param recovers whether the interruption was too brief for a reboot, so that the node counts as
   *     having worked throughout
   */
  NodeState kubeletAnswered(boolean recovers) {
    return uptime == Uptime.BROKEN
        ? new NodeState(heartbeat, recovers ? Uptime.CONTINUOUS : uptime, true, since)
        : this;
  }

  /**
   * Returns the state after another speaker or the node's kubelet has confirmed that the node is
   * up. The confirmation is ignored if this speaker already knows whether the node has run without
   * interruption.
   */
  NodeState confirmed(long now) {
    return uptime == Uptime.UNKNOWN
        ? new NodeState(heartbeat, Uptime.CONTINUOUS, true, isSpeakerDown() ? since : now)
        : this;
  }

  /**
   * Returns whether the node's speaker is down: its heartbeats have stopped, or they come from a
   * new process that has not joined the cluster yet.
   */
  public boolean isSpeakerDown() {
    return heartbeat.isMissed() || heartbeat == HeartbeatStatus.RESTARTED;
  }

  boolean awaitsConfirmation(long now) {
    return isSpeakerDown() && uptime == Uptime.UNKNOWN && now - since < STARTUP_GRACE.toNanos();
  }

  /**
   * Returns the node's status, assuming that this speaker can answer ARP and NDP on the node's
   * behalf. A node that works without its speaker is then {@code SPEAKER_DOWN} rather than {@code
   * NODE_DOWN}.
   */
  public NodeStatus status(long now) {
    if (awaitsConfirmation(now)) {
      return NodeStatus.UNKNOWN;
    }
    boolean works =
        uptime == Uptime.CONTINUOUS && kernelAnswers && now - since < MAX_STAND_IN.toNanos();
    return isSpeakerDown() && works ? NodeStatus.SPEAKER_DOWN : statusWithoutStandIn();
  }

  NodeStatus statusWithoutStandIn() {
    return switch (heartbeat) {
      case UNKNOWN -> NodeStatus.UNKNOWN;
      case HEARD -> NodeStatus.UP;
      case LEAVING -> NodeStatus.LEAVING;
      case RESTARTED -> NodeStatus.RESTARTED;
      case NO_PROCESS, SILENT -> NodeStatus.NODE_DOWN;
    };
  }

  /**
   * Returns whether this speaker should answer ARP and NDP for the node's addresses. So that no
   * request goes unanswered, it begins while the node's speaker is still shutting down, and
   * continues until {@link #RETURN} after that speaker is back or until another node announces the
   * addresses.
   */
  public boolean standsIn(long now) {
    boolean down = isSpeakerDown() || heartbeat == HeartbeatStatus.LEAVING;
    return uptime == Uptime.CONTINUOUS && (down || now - since < RETURN.toNanos());
  }
}
