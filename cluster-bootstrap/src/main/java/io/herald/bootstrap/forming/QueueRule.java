package io.herald.bootstrap.forming;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Decides when a starting speaker may begin to look for a cluster, so that speakers join in small
 * groups and not all at once. It does no I/O, and the caller supplies the time.
 *
 * <p>Joining costs TLS handshakes with every member. If dozens of speakers on slow nodes join at
 * once, the handshakes and heartbeats time out, and the retries keep the nodes overloaded. So the
 * speakers form a queue in address order. The first {@link #MIN_DISTANCE} speakers start at once.
 * Each of the others waits until its <i>predecessor</i>, a speaker a few places before it, has
 * joined and could take over an address. The cluster then grows at the pace that its nodes allow.
 *
 * <p>A predecessor that has failed must not block the queue. The wait also ends if the predecessor
 * has accepted no connection for {@code missingNodeGrace}, has not answered for {@link
 * #ANSWER_TIMEOUT}, or has been trying to join for {@link #JOIN_TIMEOUT}.
 */
public final class QueueRule {

  /**
   * The usual minimum number of places between a speaker and the predecessor that it waits for, so
   * that this many speakers can join at the same time. The first speakers in the queue, up to this
   * number, wait for nobody.
   */
  private static final int MIN_DISTANCE = 4;

  /**
   * A speaker's position in the queue is divided by this number to get the distance to its
   * predecessor: the speaker at position 50 waits for the one at position 40. Later groups are thus
   * larger, and a large cluster does not take much longer to start.
   */
  private static final int DISTANCE_DIVISOR = 5;

  /**
   * How long a speaker waits for a predecessor in the join queue that does not answer its HTTP
   * requests.
   */
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(24);

  /**
   * How long a speaker waits for its predecessor to join the cluster, counted from when the
   * predecessor's own wait in the queue ended.
   */
  static final Duration JOIN_TIMEOUT = Duration.ofSeconds(120);

  private static final Pattern SCHEDSTAT = Pattern.compile("(\\d{1,18}) (\\d{1,18}) ");
  private static final int STARVED_RATIO = 5;

  /** How far a speaker's predecessor in the join queue has got with joining the cluster. */
  public enum State {
    /** The predecessor's management port does not accept connections. */
    ABSENT,
    /** The predecessor's management port accepts connections, but gives no valid answer. */
    SILENT,
    /** The predecessor is looking for a cluster, or is joining one. */
    JOINING,
    /**
     * The predecessor is still waiting for its own predecessor. No timeout applies to this state,
     * because the predecessor's own timeouts end it.
     */
    QUEUED,
    /**
     * The predecessor need not be waited for: it has joined and could take over an address, or it
     * has already tried for {@link QueueRule#JOIN_TIMEOUT}.
     */
    SETTLED
  }

  private final Duration missingNodeGrace;
  private Duration lastPresent;
  private Duration lastAnswered;
  private Duration lastQueued;

  /**
   * Creates the rule for one wait.
   *
   * @param missingNodeGrace how long to wait for a predecessor that accepts no connections
   * @param start the current time on a monotonic clock
   */
  public QueueRule(Duration missingNodeGrace, Duration start) {
    this.missingNodeGrace = missingNodeGrace;
    lastPresent = start;
    lastAnswered = start;
    lastQueued = start;
  }

  /**
   * Returns the speaker that must join the cluster before {@code self}. The result is empty if
   * {@code self} is among the first {@link #MIN_DISTANCE} speakers, or is not listed.
   *
   * @param listed all speakers in address order
   * @param starved whether this speaker is short of CPU time. It then waits for the speaker
   *     directly before it, so that overloaded speakers join one at a time
   */
  public static <A> Optional<A> predecessor(List<A> listed, A self, boolean starved) {
    int position = listed.indexOf(self);
    if (position < MIN_DISTANCE) {
      return Optional.empty();
    }
    int distance = starved ? 1 : Math.max(MIN_DISTANCE, position / DISTANCE_DIVISOR);
    return Optional.of(listed.get(position - distance));
  }

  /**
   * Returns whether a thread has waited for a CPU more than {@link #STARVED_RATIO} times as long as
   * it has run, which shows that the node is overloaded.
   *
   * @param schedstat the content of {@code /proc/thread-self/schedstat}, which starts with the
   *     thread's run time and its wait time
   */
  public static boolean isStarved(String schedstat) {
    var times = SCHEDSTAT.matcher(schedstat);
    return times.lookingAt()
        && Long.parseLong(times.group(2)) / STARVED_RATIO > Long.parseLong(times.group(1));
  }

  /**
   * Records the predecessor's latest state, and returns whether this speaker may stop waiting and
   * look for a cluster. {@code now} must come from a monotonic clock.
   */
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
