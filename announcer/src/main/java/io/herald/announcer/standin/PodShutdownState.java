package io.herald.announcer.standin;

import io.herald.health.liveness.NodeState;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import java.time.Duration;
import java.util.Map;

/**
 * Decides when a speaker whose pod is terminating may stop: once it hears another speaker that
 * stays and stands in (answers ARP and NDP) for it. If all speakers terminate at once, the first by
 * name withdraws its notice of leaving and stands in for the others. It leaves when one is back.
 *
 * <p>The decision uses only what the speakers say about themselves, not when they said it. So no
 * speaker relies on one that is terminating too.
 *
 * @param since when the step began, as {@link System#nanoTime}
 */
public record PodShutdownState(Step step, long since) {

  /** The steps of a terminating speaker. */
  public enum Step {
    /** It announces that it is leaving, and waits for a stand-in. */
    LEAVING,
    /** It stands in for the others until one of them is back. */
    STANDING_IN,

    READY_TO_STOP;

    /** Returns the step's name in the log. */
    public String label() {
      return this == LEAVING ? "LEAVES" : this == STANDING_IN ? "STAYS" : "GOES";
    }
  }

  /** By then other terminating speakers have announced it, even on a busy machine. */
  static final Duration NOTICE_PERIOD = Duration.ofSeconds(1);

  /** Time for a restarted speaker to learn which speakers are down. */
  static final Duration STARTUP_DELAY = NodeState.STARTUP_GRACE;

  /** The next state of the speaker on {@code node}; this one if nothing changes. */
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
      // It stays even if it hears nobody: its own link may be down, and only it has the plan.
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
