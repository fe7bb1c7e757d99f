package io.herald.announcer.forwarding;

import io.herald.announcer.liveness.Forwarding;
import java.time.Duration;
import java.util.Optional;

/** The recent probes on one path, and the verdict on them. Not thread-safe. */
final class PathHistory {

  /** A path fails after this long, and at least {@link #MIN_MISSES} probes, without an answer. */
  private static final Duration SILENCE = Duration.ofSeconds(2);

  /** With a third of the pods broken, this many misses in a row have odds of 2 in a million. */
  private static final int MIN_MISSES = 12;

  /** A path that has not answered for this long says nothing about a recent change. */
  private static final Duration RECENT = Duration.ofSeconds(10);

  /** A reference is good if at most {@link #MAX_REFERENCE_MISSES} of this many probes are lost. */
  private static final int REFERENCE_WINDOW = 12;

  private static final int MAX_REFERENCE_MISSES = 2;
  private static final int ANSWERS_TO_RECOVER = 2;

  // One bit for each probe, the latest one lowest. A set bit is a miss.
  private int probes;
  private int references = -1;
  private int missesInARow;
  private long silentSince;
  private Optional<Long> answeredAt = Optional.empty();
  private boolean failed;
  private boolean compared;

  void answered(long now) {
    probes <<= 1;
    missesInARow = 0;
    answeredAt = Optional.of(now);
    if (!compared || misses(probes, ANSWERS_TO_RECOVER) == 0) {
      failed = false;
      compared = false;
      references = -1;
    }
  }

  void missed(long sentAt, long now) {
    probes = probes << 1 | 1;
    if (missesInARow++ == 0) {
      silentSince = sentAt;
    }
    boolean silent = missesInARow >= MIN_MISSES && now - silentSince >= SILENCE.toNanos();
    failed |= silent;
    compared |= silent && isGood(references);
  }

  /** Records the result of the same probe through another node. */
  void reference(boolean answered) {
    references = references << 1 | (answered ? 0 : 1);
  }

  private static boolean isGood(int bits) {
    return misses(bits, REFERENCE_WINDOW) <= MAX_REFERENCE_MISSES;
  }

  private static int misses(int bits, int latest) {
    return Integer.bitCount(bits & ((1 << latest) - 1));
  }

  /** Whether recent misses call for faster probing. */
  boolean isSuspect() {
    return !failed && misses(probes, 5) > 0;
  }

  boolean hasFailed() {
    return failed;
  }

  /** Whether the reference probes were answered while this path was silent. */
  boolean isCompared() {
    return compared;
  }

  /** Whether the path answers well enough to serve as a reference. */
  boolean isReliable(long now) {
    return hasAnsweredRecently(now) && missesInARow < 3 && isGood(probes);
  }

  private boolean hasAnsweredRecently(long now) {
    return answeredAt.filter(at -> now - at < RECENT.toNanos()).isPresent();
  }

  Forwarding result(long now) {
    if (compared) {
      return Forwarding.FAILING;
    }
    if (!hasAnsweredRecently(now)) {
      return Forwarding.UNKNOWN;
    }
    return misses(probes, 20) >= 3 ? Forwarding.DEGRADED : Forwarding.PASSING;
  }
}
