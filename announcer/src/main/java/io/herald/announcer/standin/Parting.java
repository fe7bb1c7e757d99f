package io.herald.announcer.standin;

import io.herald.announcer.takeover.PeerStatus;
import java.time.Duration;
import java.util.Map;

/**
 * How a speaker whose pod ends goes: only when it hears another that stays and answers in its
 * node's name. Where all are told to stop at once, nobody hears such a one; then the first by name
 * takes back that it leaves, and the others count on it. It leaves anew when a speaker is back.
 *
 * <p>However late each of them was told, nobody goes because of a speaker that is going as well:
 * what they say of themselves decides, and not when they said it.
 *
 * @param step what it does now
 * @param since when it began to, as {@link System#nanoTime}
 */
public record Parting(Step step, long since) {

  /** What a speaker does whose pod ends. */
  public enum Step {
    /** It says that it leaves, and waits until it may. */
    LEAVES,
    /** It has taken that back, and waits for another to come. */
    STAYS,
    /** It may stop. */
    GOES
  }

  /** Who stops as well has said so by then, also on a busy machine. */
  static final Duration WORD = Duration.ofSeconds(1);

  /** Who is back has heard by then who is away. */
  static final Duration READY = Absence.HEARSAY;

  /**
   * Decides what comes next; the same again where nothing does.
   *
   * @param node this speaker's
   * @param others by node
   */
  Parting next(String node, Map<String, Absence> others, long now) {
    boolean answered = others.values().stream().anyMatch(other -> answersFromNowOn(other, now));
    boolean alone = others.values().stream().noneMatch(other -> isThereOrComes(other, now));
    return switch (step) {
      case LEAVES -> {
        if (now - since < WORD.toNanos()) {
          yield this;
        }
        if (answered || alone) {
          yield new Parting(Step.GOES, now);
        }
        yield isFirstToLeave(node, others) ? new Parting(Step.STAYS, now) : this;
      }
      // Also when it hears nobody: its own link may be at fault, and no other speaker has the plan.
      case STAYS -> answered ? new Parting(Step.LEAVES, now) : this;
      case GOES -> this;
    };
  }

  private static boolean answersFromNowOn(Absence other, long now) {
    return other.status(now) == PeerStatus.ALIVE && now - other.since() >= READY.toNanos();
  }

  private static boolean isThereOrComes(Absence other, long now) {
    PeerStatus status = other.status(now);
    return status != PeerStatus.UNKNOWN && status != PeerStatus.SUSPECTED;
  }

  private static boolean isFirstToLeave(String node, Map<String, Absence> others) {
    return others.entrySet().stream()
        .filter(other -> other.getValue().speaker() == PeerStatus.LEAVING)
        .allMatch(other -> node.compareTo(other.getKey()) < 0);
  }
}
