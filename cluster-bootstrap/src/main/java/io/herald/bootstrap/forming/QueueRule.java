package io.herald.bootstrap.forming;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Decides when a speaker may start to look for a cluster. The caller supplies the time.
 *
 * <p>Joining costs TLS handshakes with every member. If dozens of speakers on slow nodes join at
 * once, the handshakes and heartbeats time out, and the retries keep the nodes overloaded. So each
 * speaker waits until its <i>predecessor</i>, a few places before it in address order, has joined
 * and could take over an address. Speakers then join in small groups, at the pace that their nodes
 * allow.
 */
public final class QueueRule {

  /** This many speakers have no predecessor, and at least this many can join together. */
  private static final int MIN_DISTANCE = 4;

  /** The distance grows with the position, so that a large cluster needs few more groups. */
  private static final int POSITIONS_PER_PLACE = 5;

  /** How long a speaker waits for a predecessor that does not answer. */
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(24);

  /** How long a speaker waits for a predecessor that has left the queue. */
  static final Duration JOIN_TIMEOUT = Duration.ofSeconds(120);

  private static final Pattern SCHEDSTAT = Pattern.compile("(\\d{1,18}) (\\d{1,18}) ");
  private static final int STARVED_RATIO = 5;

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
    /** It has joined, or has had its turn. */
    SETTLED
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

  /**
   * Returns the speaker to wait for.
   *
   * @param listed all speakers in address order
   * @param starved whether this speaker is short of CPU time. It then waits for the one directly
   *     before it
   */
  public static <A> Optional<A> predecessor(List<A> listed, A self, boolean starved) {
    int position = listed.indexOf(self);
    if (position < MIN_DISTANCE) {
      return Optional.empty();
    }
    int distance = starved ? 1 : Math.max(MIN_DISTANCE, position / POSITIONS_PER_PLACE);
    return Optional.of(listed.get(position - distance));
  }

  /**
   * Whether a thread has waited for a CPU much longer than it has run.
   *
   * @param schedstat the thread's file of that name in /proc, which starts with these two times
   */
  public static boolean isStarved(String schedstat) {
    var times = SCHEDSTAT.matcher(schedstat);
    return times.lookingAt()
        && Long.parseLong(times.group(2)) / STARVED_RATIO > Long.parseLong(times.group(1));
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
    return predecessor == State.SETTLED
        || now.minus(lastPresent).compareTo(missingNodeGrace) >= 0
        || now.minus(lastAnswered).compareTo(ANSWER_TIMEOUT) >= 0
        || now.minus(lastQueued).compareTo(JOIN_TIMEOUT) >= 0;
  }
}
