package io.herald.announcer.standin;

import io.herald.health.liveness.NodeState;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import java.time.Duration;
import java.util.Map;

/**
 * Decides when a speaker whose pod is terminating may stop. The speaker hands no addresses over. It
 * stops once it receives heartbeats from another speaker that is not terminating, and that
 * therefore answers ARP and NDP for this node as a stand-in.
 *
 * <p>If all speakers terminate at once, the one with the lowest node name stops marking its
 * heartbeats as leaving, and stands in for all other nodes until one of their speakers is back. The
 * decision uses only the status that each speaker currently reports, and not the order in which
 * they began to terminate, so no speaker relies on one that is terminating too.
 *
 * @param since the {@link System#nanoTime} at which {@code step} began
 */
public record PodShutdownState(Step step, long since) {

  /** The steps that a speaker goes through while its pod is terminating. */
  public enum Step {
    /**
     * The speaker marks its heartbeats as leaving, and waits for another speaker that can stand in
     * for it.
     */
    LEAVING,
    /**
     * All speakers are terminating, so this one keeps running and answers ARP and NDP for the other
     * nodes until one of their speakers is back.
     */
    STANDING_IN,

    READY_TO_STOP;

    /** Returns the step's name in the log. */
    public String label() {
      return this == LEAVING ? "LEAVES" : this == STANDING_IN ? "STAYS" : "GOES";
    }
  }

  /**
   * The time for which a terminating speaker waits before it decides anything. Within that time,
   * other speakers that are terminating too have marked their heartbeats as leaving, even on a busy
   * machine.
   */
  static final Duration NOTICE_PERIOD = Duration.ofSeconds(1);

  /**
   * The time for which a restarted speaker must have been up before a terminating speaker relies on
   * it as a stand-in. It needs that time to receive from the other speakers which speakers are
   * down.
   */
  static final Duration STARTUP_DELAY = NodeState.STARTUP_GRACE;

  /**
   * Returns the next shutdown state of the terminating speaker on {@code node}, or this object if
   * nothing changes. The map {@code others} has the state of every other node, by name.
   */
  public PodShutdownState next(String node, Map<String, NodeState> others, long now) {
    boolean hasStandIn = others.values().stream().anyMatch(other -> canStandIn(other, now));
    boolean noOtherSpeaker =
        others.values().stream().noneMatch(other -> isUpOrReturning(other, now));
    return switch (step) {
      case LEAVING -> {
        if (now - since < NOTICE_PERIOD.toNanos()) {
          yield this;
        }
        if (hasStandIn || noOtherSpeaker) {
          yield new PodShutdownState(Step.READY_TO_STOP, now);
        }
        yield isFirstToLeave(node, others) ? new PodShutdownState(Step.STANDING_IN, now) : this;
      }
      // Keep answering for the other nodes until one of their speakers is back, even if none of
      // those nodes responds any more. This node's own link may be what has failed, and as the last
      // running speaker, this one holds the only copy of the plan.
      case STANDING_IN -> hasStandIn ? new PodShutdownState(Step.LEAVING, now) : this;
      case READY_TO_STOP -> this;
    };
  }

  private static boolean canStandIn(NodeState other, long now) {
    return other.status(now) == NodeStatus.UP && now - other.since() >= STARTUP_DELAY.toNanos();
  }

  private static boolean isUpOrReturning(NodeState other, long now) {
    NodeStatus status = other.status(now);
    return status != NodeStatus.UNKNOWN && status != NodeStatus.NODE_DOWN;
  }

  private static boolean isFirstToLeave(String node, Map<String, NodeState> others) {
    return others.entrySet().stream()
        .filter(other -> other.getValue().heartbeat() == HeartbeatStatus.LEAVING)
        .allMatch(other -> node.compareTo(other.getKey()) < 0);
  }
}
