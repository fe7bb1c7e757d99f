package io.herald.announcer.standin;

import io.herald.actors.nodes.HelloStatus;
import io.herald.actors.nodes.NodeStatus;
import io.herald.announcer.liveness.NodeState;
import java.time.Duration;
import java.util.Map;

/**
 * Decides when a speaker whose pod is terminating may stop: once it hears another speaker that
 * stays and stands in for it. If all speakers terminate at once, the first by name withdraws its
 * notice of leaving and stands in for the others. It leaves again when a speaker is back.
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
    LEAVES,
    /** It stands in for the others until one of them is back. */
    STAYS,
    /** It may stop. */
    GOES
  }

  /** By then other terminating speakers have announced it, even on a busy machine. */
  static final Duration NOTICE_PERIOD = Duration.ofSeconds(1);

  /** Time for a restarted speaker to learn which speakers are down. */
  static final Duration READY = NodeState.STARTUP_GRACE;

  /** The next state of the speaker on {@code node}; this one if nothing changes. */
  public PodShutdownState next(String node, Map<String, NodeState> others, long now) {
    boolean answered = others.values().stream().anyMatch(other -> canStandIn(other, now));
    boolean alone = others.values().stream().noneMatch(other -> isUpOrReturning(other, now));
    return switch (step) {
      case LEAVES -> {
        if (now - since < NOTICE_PERIOD.toNanos()) {
          yield this;
        }
        if (answered || alone) {
          yield new PodShutdownState(Step.GOES, now);
        }
        yield isFirstToLeave(node, others) ? new PodShutdownState(Step.STAYS, now) : this;
      }
      // It stays even if it hears nobody: its own link may be down, and only it has the plan.
      case STAYS -> answered ? new PodShutdownState(Step.LEAVES, now) : this;
      case GOES -> this;
    };
  }

  private static boolean canStandIn(NodeState other, long now) {
    return other.status(now) == NodeStatus.UP && now - other.since() >= READY.toNanos();
  }

  private static boolean isUpOrReturning(NodeState other, long now) {
    NodeStatus status = other.status(now);
    return status != NodeStatus.UNKNOWN && status != NodeStatus.NODE_DOWN;
  }

  private static boolean isFirstToLeave(String node, Map<String, NodeState> others) {
    return others.entrySet().stream()
        .filter(other -> other.getValue().hello() == HelloStatus.LEAVING)
        .allMatch(other -> node.compareTo(other.getKey()) < 0);
  }
}
