package io.herald.health.liveness;

import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import java.time.Duration;

/**
 * The state of one other node. Each step returns a new state; times are those of {@link
 * System#nanoTime}.
 *
 * <p>A node that has just booted looks like one whose speaker is down: its kernel answers, but it
 * forwards nothing yet. So this speaker stands in only for a node whose uptime it knows to be
 * continuous. If it never heard the node's speaker, it accepts confirmation from another speaker or
 * from the node's kubelet, which starts long after the kernel. Otherwise speakers that crash one
 * after the other would take each other's addresses when they return.
 *
 * @param heartbeat what the hello says about the node's speaker
 * @param kernelAnswers whether it has answered on the speaker's port since the last hello
 * @param since when the speaker went down or came back
 */
public record NodeState(
    HeartbeatStatus heartbeat, Uptime uptime, boolean kernelAnswers, long since) {

  /** Whether the node has worked without interruption since its speaker was last heard. */
  public enum Uptime {
    UNKNOWN,
    CONTINUOUS,
    /** Its kernel was silent, or it failed a check. */
    BROKEN
  }

  /** After this time the addresses move. The speaker's report is forgotten after ten minutes. */
  static final Duration MAX_STAND_IN = Duration.ofMinutes(5);

  /** Time for a returning speaker to read the plan and answer for its addresses again. */
  static final Duration RETURN = Duration.ofSeconds(10);

  /** After this time a speaker has the plan and watches its peers. */
  static final Duration STEADY = Duration.ofSeconds(30);

  /** Time for a starting speaker to learn from the others which speakers are down. */
  public static final Duration STARTUP_GRACE = Duration.ofSeconds(2);

  static final NodeState UNKNOWN = new NodeState(HeartbeatStatus.UNKNOWN, Uptime.UNKNOWN, false, 0);

  NodeState heartbeat(HeartbeatStatus next, long now) {
    return switch (next) {
      case UNKNOWN -> uptime == Uptime.CONTINUOUS && !heartbeat.isHeard() ? this : UNKNOWN;
      case HEARD -> {
        // A speaker that is new to this one, or no longer leaving, needs no time to return.
        long back = isSpeakerDown() ? now : now - RETURN.toNanos();
        yield new NodeState(next, Uptime.CONTINUOUS, true, heartbeat == next ? since : back);
      }
      case LEAVING -> new NodeState(next, Uptime.CONTINUOUS, true, heartbeat == next ? since : now);
      case NO_PROCESS, RESTARTED -> down(next, true, now);
      // If the speaker was already down, only the ARP probe can declare the node dead.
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
   * The node stopped answering ARP probes, or failed a check. If its speaker is heard, the fault is
   * on this node, which then only stops standing in.
   */
  NodeState interrupted(long now) {
    return heartbeat == HeartbeatStatus.HEARD
        ? new NodeState(heartbeat, uptime, kernelAnswers, now - RETURN.toNanos())
        : new NodeState(heartbeat, uptime == Uptime.UNKNOWN ? uptime : Uptime.BROKEN, false, since);
  }

  /** Another speaker or the kubelet confirms that the node is up. Own observations prevail. */
  NodeState confirmed(long now) {
    return uptime == Uptime.UNKNOWN
        ? new NodeState(heartbeat, Uptime.CONTINUOUS, true, isSpeakerDown() ? since : now)
        : this;
  }

  /** Whether the process that joined the cluster is not heard. */
  public boolean isSpeakerDown() {
    return heartbeat.isMissed() || heartbeat == HeartbeatStatus.RESTARTED;
  }

  /** Whether the speaker has been up for a while and is not leaving. */
  public boolean isSteady(long now) {
    return heartbeat == HeartbeatStatus.HEARD && now - since > STEADY.toNanos();
  }

  boolean awaitsConfirmation(long now) {
    return isSpeakerDown() && uptime == Uptime.UNKNOWN && now - since < STARTUP_GRACE.toNanos();
  }

  /** The node's status if this speaker can stand in for it. */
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
   * Whether to answer for the node's addresses. That begins while its speaker is leaving and ends
   * after it is back or another node announces, so that no request is lost in between.
   */
  public boolean standsIn(long now) {
    boolean down = isSpeakerDown() || heartbeat == HeartbeatStatus.LEAVING;
    return uptime == Uptime.CONTINUOUS && (down || now - since < RETURN.toNanos());
  }
}
