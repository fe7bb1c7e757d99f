package io.herald.health.forwarding;

import io.herald.model.report.PodReach;
import io.herald.model.report.ReachHistory;
import java.time.Duration;
import java.util.Optional;

/**
 * The results of the recent forwarding probes on one route, that is, to one Service through one
 * node. A miss is a probe that got no answer. All times are those at which the probes were sent.
 * Not thread-safe.
 */
final class ProbeHistory {

  /**
   * The number of recent probes over which loss is measured, and the number that must all go
   * unanswered before a route counts as silent. If a third of a Service's endpoints are broken,
   * that happens by chance about 2 times in a million.
   */
  private static final int WINDOW = 12;

  /**
   * The number of unanswered probes, among the last {@link #WINDOW}, from which a route counts as
   * lossy. Fewer are ordinary packet loss.
   */
  private static final int MANY_MISSES = 3;

  /**
   * The number of separate runs of unanswered probes that indicates continuous loss. A single
   * outage causes only one such run.
   */
  private static final int MANY_GAPS = 3;

  /**
   * The longest time between two answers for which a Service is assumed to have worked in between.
   * The Services are probed in turn, and each normally gets a probe more often than this.
   */
  private static final Duration MAX_GAP = Duration.ofSeconds(10);

  /**
   * The number of resets in a row from which a Service's port counts as refused. Fewer can come
   * from one broken pod among several.
   */
  private static final int MANY_REFUSALS = 5;

  private ReachHistory pods = ReachHistory.EMPTY;

  /**
   * The results of the last {@link Integer#SIZE} probes, one bit each, with the latest in the
   * lowest bit. A set bit is a probe that got no answer.
   */
  private int outcomes;

  /** The number of bits in {@link #outcomes} that hold a result. */
  private int count;

  private boolean erratic;

  // These fields count the latest consecutive probes without an answer, and hold when the first and
  // the last of them were sent.
  private int missesInARow;
  private long silentSince;
  private long missedAt;

  // These fields count the latest consecutive probes that were answered with a TCP reset, and hold
  // when the first of them was sent.
  private int refusalsInARow;
  private long refusedSince;

  /** The time of the first answer that followed more than {@link #MAX_GAP} without any answer. */
  private long answeringSince;

  private Optional<Long> answeredAt = Optional.empty();

  /** The time of the latest answer that showed that the probed node passed the probe on. */
  private Optional<Long> forwardedAt = Optional.empty();

  private Optional<Long> firstAnsweredAt = Optional.empty();

  /** The time of the latest answer that ended a run of at least {@link #MANY_MISSES} misses. */
  private Optional<Long> recoveredAt = Optional.empty();

  /**
   * Records the answer to the probe that was sent at the time {@code at}.
   *
   * @param forwarded whether the answer shows that the probed node passed the probe on, rather than
   *     answering it itself
   * @param remote whether the answer comes from a pod on another node than the probed one
   */
  void answered(long at, boolean forwarded, boolean remote) {
    pods = pods.withAnswer(remote);
    add(0);
    // Count the separate runs of misses. The left shift moves each result onto the next older one,
    // so the expression keeps a miss only if the probe after it was answered. That leaves one bit
    // for each run: 0110_1110 becomes 0010_0010, which is two runs.
    int gaps = Integer.bitCount(outcomes & ~(outcomes << 1));

    // Mark the route as erratic when at least half of its recent probes went unanswered, in at
    // least MANY_GAPS separate runs. Clear the mark only when at most one of the last WINDOW probes
    // went unanswered, so that the state does not flap.
    erratic =
        (erratic && recentMisses() > 1)
            || (gaps >= MANY_GAPS && count >= WINDOW && 2 * Integer.bitCount(outcomes) >= count);
    if (hasStoppedAnswering()) {
      recoveredAt = Optional.of(at);
    }
    if (!wasAnsweredAfter(at - MAX_GAP.toNanos())) {
      answeringSince = at;
    }
    missesInARow = 0;
    answeredAt = Optional.of(at);
    firstAnsweredAt = firstAnsweredAt.or(() -> answeredAt);
    forwardedAt = forwarded ? answeredAt : forwardedAt;
  }

  /** Records whether the answer to a probe was a SYN-ACK ({@code accepted}) or a reset. */
  void recordAcceptance(long at, boolean accepted) {
    refusedSince = refusalsInARow == 0 ? at : refusedSince;
    refusalsInARow = accepted ? 0 : Math.min(refusalsInARow + 1, MANY_REFUSALS);
  }

  /**
   * Returns whether the probes are still answered, but only with resets, and have been for at least
   * {@code time}.
   */
  boolean isRefusedFor(Duration time) {
    return refusalsInARow == MANY_REFUSALS
        && wasAnsweredAfter(refusedSince + time.toNanos())
        && !hasStoppedAnswering();
  }

  void missed(long at) {
    pods = pods.withMiss();
    add(1);
    // Count the miss toward a silence only if no newer probe has been answered. A probe times out
    // after ForwardingProber.TIMEOUT, by which time the answers to later probes may have arrived.
    if (!wasAnsweredAfter(at)) {
      silentSince = missesInARow++ == 0 ? at : silentSince;
      missedAt = at;
    }
  }

  /**
   * Shifts a result into the lowest bit of {@link #outcomes}: 1 for a miss, or 0 for an answer. The
   * oldest result drops out of the highest bit.
   */
  private void add(int outcome) {
    outcomes = outcomes << 1 | outcome;
    count = Math.min(count + 1, Integer.SIZE);
  }

  /**
   * Resets the count of consecutive unanswered probes, so that the duration of a silence is
   * measured again from the next one.
   */
  void restartSilence() {
    missesInARow = 0;
  }

  boolean hasJustMissed() {
    return missesInARow > 0;
  }

  boolean hasStoppedAnswering() {
    return missesInARow >= MANY_MISSES;
  }

  /**
   * Returns whether at least {@link #WINDOW} probes in a row, sent over at least {@code time}, got
   * no answer.
   */
  boolean isSilentFor(Duration time) {
    return isSilentFor(time, WINDOW);
  }

  boolean isSilentFor(Duration time, int misses) {
    return missesInARow >= misses && missedAt - silentSince >= time.toNanos();
  }

  long silentSince() {
    return silentSince;
  }

  /** Returns how many of the last {@link #WINDOW} probes got no answer. */
  int recentMisses() {
    // The mask selects the lowest WINDOW bits, which hold the latest results.
    return Integer.bitCount(outcomes & ((1 << WINDOW) - 1));
  }

  /**
   * Returns whether at least {@link #MANY_MISSES} of the last {@link #WINDOW} probes got no answer.
   */
  boolean isLossy() {
    return recentMisses() >= MANY_MISSES;
  }

  /**
   * Returns whether fewer than {@link #MANY_MISSES} of the last {@link #WINDOW} probes lack an
   * answer. If fewer probes have a result so far, the rest count as unanswered. Only a steady route
   * can show that a Service works while it is silent through another node.
   */
  boolean isSteady() {
    return Math.min(count, WINDOW) - recentMisses() > WINDOW - MANY_MISSES;
  }

  /**
   * Returns whether the route keeps losing half of its probes or more. That happens, for example,
   * if the probed node does not masquerade the connections, so that replies from remote pods bypass
   * it.
   */
  boolean isErratic() {
    return erratic;
  }

  Optional<PodReach> reach() {
    return pods.reach();
  }

  boolean hasResult() {
    return count > 0;
  }

  boolean wasEverAnswered() {
    return answeredAt.isPresent();
  }

  boolean wasAnsweredAfter(long time) {
    return answeredAt.filter(at -> at - time > 0).isPresent();
  }

  /**
   * Returns whether the answers resumed less than {@link #MAX_GAP} ago, after a gap of at least
   * that length. It does not matter whether any probes were sent during that gap.
   */
  boolean hasJustResumed(long now) {
    return now - answeringSince < MAX_GAP.toNanos();
  }

  boolean wasForwardedAfter(long time) {
    return forwardedAt.filter(at -> at - time > 0).isPresent();
  }

  /** Returns the time of the very first answer on this route, if that was after {@code time}. */
  Optional<Long> firstAnswerAfter(long time) {
    return firstAnsweredAt.filter(at -> at - time > 0);
  }

  /**
   * Returns when the route last resumed answering after at least {@link #MANY_MISSES} unanswered
   * probes in a row, if that was after {@code time}.
   */
  Optional<Long> recoveryAfter(long time) {
    return recoveredAt.filter(at -> at - time > 0);
  }
}
