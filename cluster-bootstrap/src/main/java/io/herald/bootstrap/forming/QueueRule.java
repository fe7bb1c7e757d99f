package io.herald.bootstrap.forming;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Decides when a speaker may start to look for a cluster. The caller supplies the time.
 *
 * <p>Joining costs TLS handshakes with every member. If dozens of speakers on slow nodes join at
 * once, the handshakes and heartbeats time out, and the retries keep the nodes overloaded. So each
 * speaker waits until its <i>predecessor</i>, a few places before it in address order, is a full
 * member. Speakers then join in small groups, at the pace that their nodes allow.
 */
public final class QueueRule {

  /** This many speakers have no predecessor, and at least this many can join together. */
  private static final int MIN_DISTANCE = 4;

  /** The distance grows with the position, so that a large cluster needs few more groups. */
  private static final int POSITIONS_PER_PLACE = 5;

  /** How long a speaker waits for a predecessor that does not answer. */
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(24);

  /** How long a speaker waits for a predecessor that has left the queue. */
  private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(75);

  /** The state of a predecessor. */
  public enum State {
    /** Its port is closed. */
    ABSENT,
    /** It accepts connections, but does not answer. */
    SILENT,
    /** It is looking for a cluster, or joining one. */
    JOINING,
    /** It waits for its own predecessor, which is limited by its own timeouts. */
    QUEUED,
    MEMBER
  }

  private final Duration missingNodeGrace;
  private Duration lastPresent;
  private Duration lastAnswered;
  private Duration lastQueued;

  /**
   * Creates the rule.
   *
   * @param missingNodeGrace how long to wait for an absent predecessor
   */
  public QueueRule(Duration missingNodeGrace, Duration start) {
    this.missingNodeGrace = missingNodeGrace;
    lastPresent = start;
    lastAnswered = start;
    lastQueued = start;
  }

  /** Returns the speaker to wait for, given all speakers in address order. */
  public static <A> Optional<A> predecessor(List<A> listed, A self) {
    int position = listed.indexOf(self);
    int index = position - Math.max(MIN_DISTANCE, position / POSITIONS_PER_PLACE);
    return index < 0 ? Optional.empty() : Optional.of(listed.get(index));
  }

  /** Whether the wait is over. {@code now} must come from a monotonic clock. */
  public boolean mayProceed(State predecessor, Duration now) {
    if (predecessor != State.ABSENT) {
      lastPresent = now;
    }
    if (predecessor == State.JOINING || predecessor == State.QUEUED) {
      lastAnswered = now;
    }
    if (predecessor == State.QUEUED) {
      lastQueued = now;
    }
    return predecessor == State.MEMBER
        || now.minus(lastPresent).compareTo(missingNodeGrace) >= 0
        || now.minus(lastAnswered).compareTo(ANSWER_TIMEOUT) >= 0
        || now.minus(lastQueued).compareTo(JOIN_TIMEOUT) >= 0;
  }
}
