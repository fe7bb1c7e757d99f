package io.herald.health.forwarding;

import io.herald.model.report.PodReach;
import io.herald.model.report.ReachHistory;
import java.time.Duration;
import java.util.Optional;

/** The recent probes of one route. All times are those of sending. Not thread-safe. */
final class ProbeHistory {

  /**
   * With a third of the endpoints broken, this many misses in a row have odds of 2 in a million.
   */
  private static final int WINDOW = 12;

  /** Fewer misses than this in the window are ordinary packet loss. */
  private static final int MANY_MISSES = 3;

  /** An outage is one run of misses. This many separate runs show continuous loss. */
  private static final int MANY_GAPS = 3;

  /**
   * An answer after a longer time says nothing about that time. The Services take turns, and each
   * normally gets a probe more often.
   */
  private static final Duration MAX_GAP = Duration.ofSeconds(10);

  /** Fewer resets in a row than this can come from one pod among several. */
  private static final int MANY_REFUSALS = 5;

  private final ReachHistory pods = new ReachHistory();

  /** One bit for each probe, the latest one lowest. A set bit is a miss. */
  private int outcomes;

  private int count;
  private int missesInARow;
  private boolean erratic;
  private long silentSince;
  private long missedAt;
  private int refusalsInARow;
  private long refusedSince;

  /** The first answer after the last gap. */
  private long answeringSince;

  private Optional<Long> answeredAt = Optional.empty();
  private Optional<Long> forwardedAt = Optional.empty();
  private Optional<Long> firstAnsweredAt = Optional.empty();
  private Optional<Long> recoveredAt = Optional.empty();

  /**
   * Records an answer.
   *
   * @param forwarded whether it proves that the probed node passed the probe on
   * @param remote whether it comes from a pod on another node
   */
  void answered(long at, boolean forwarded, boolean remote) {
    pods.answered(remote);
    add(0);
    int gaps = Integer.bitCount(outcomes & ~(outcomes << 1));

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

  /** Records whether an answer was a SYN-ACK or a reset. */
  void recordAcceptance(long at, boolean accepted) {
    refusedSince = refusalsInARow == 0 ? at : refusedSince;
    refusalsInARow = accepted ? 0 : Math.min(refusalsInARow + 1, MANY_REFUSALS);
  }

  /** Whether the route still answers, and all answers for at least this time were resets. */
  boolean isRefusedFor(Duration time) {
    return refusalsInARow == MANY_REFUSALS
        && wasAnsweredAfter(refusedSince + time.toNanos())
        && !hasStoppedAnswering();
  }

  void missed(long at) {
    pods.missed();
    add(1);
    // A timeout is noticed later than the answer to a newer probe.
    if (!wasAnsweredAfter(at)) {
      silentSince = missesInARow++ == 0 ? at : silentSince;
      missedAt = at;
    }
  }

  private void add(int outcome) {
    outcomes = outcomes << 1 | outcome;
    count = Math.min(count + 1, Integer.SIZE);
  }

  /** Makes the next miss the beginning of a silence. */
  void restartSilence() {
    missesInARow = 0;
  }

  boolean hasJustMissed() {
    return missesInARow > 0;
  }

  boolean hasStoppedAnswering() {
    return missesInARow >= MANY_MISSES;
  }

  /** Whether a whole window of probes, sent over at least this time, got no answer. */
  boolean isSilentFor(Duration time) {
    return missesInARow >= WINDOW && missedAt - silentSince >= time.toNanos();
  }

  long silentSince() {
    return silentSince;
  }

  int recentMisses() {
    return Integer.bitCount(outcomes & ((1 << WINDOW) - 1));
  }

  boolean isLossy() {
    return recentMisses() >= MANY_MISSES;
  }

  /** Whether the route answers well enough to serve as a reference. */
  boolean isSteady() {
    return Math.min(count, WINDOW) - recentMisses() > WINDOW - MANY_MISSES;
  }

  /** Whether the route keeps losing half of its probes or more, as it does without masquerading. */
  boolean isErratic() {
    return erratic;
  }

  Optional<PodReach> reach() {
    return pods.reach();
  }

  boolean wasEverAnswered() {
    return answeredAt.isPresent();
  }

  boolean wasAnsweredAfter(long time) {
    return answeredAt.filter(at -> at - time > 0).isPresent();
  }

  /** Whether the answers have only just resumed after a gap, with or without probes in it. */
  boolean hasJustResumed(long now) {
    return now - answeringSince < MAX_GAP.toNanos();
  }

  boolean wasForwardedAfter(long time) {
    return forwardedAt.filter(at -> at - time > 0).isPresent();
  }

  /** When the route first answered, if that was after this time. */
  Optional<Long> firstAnswerAfter(long time) {
    return firstAnsweredAt.filter(at -> at - time > 0);
  }

  /** When the route answered again, if it had stopped and that was after this time. */
  Optional<Long> recoveryAfter(long time) {
    return recoveredAt.filter(at -> at - time > 0);
  }
}
