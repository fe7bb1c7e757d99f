package io.herald.datapath.rules;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * The results of the recent SYNs to one pod of one Service port, both those of clients and this
 * node's own probes. A <i>miss</i> is a SYN that got no answer. Not thread-safe; times are those of
 * {@link System#nanoTime}.
 *
 * <p>A pod is a <i>suspect</i>, and is probed, after a client's SYN has gone unanswered. It is
 * <i>silent</i> once the probes have confirmed that it does not answer.
 */
final class PodHistory {

  /** The number of recent SYNs whose results are kept. */
  private static final int WINDOW = 16;

  /** The number of probes in a row that a silent pod must answer before it gets clients again. */
  private static final int ANSWERS_TO_RETURN = 3;

  /** The interval between the probes of a pod that is known to be silent. */
  private static final Duration SLOW_INTERVAL = Duration.ofSeconds(1);

  /**
   * The results of the last {@link #WINDOW} SYNs, one bit each, with the latest in the lowest bit.
   * A set bit is a SYN that got no answer.
   */
  private int misses;

  private int count;
  private int missedProbesInARow;
  private boolean acceptsProbes;
  private boolean suspected;
  private boolean silent;
  private OptionalLong clientMissedAt = OptionalLong.empty();
  private OptionalLong probedAt = OptionalLong.empty();

  /** Makes the pod a suspect, which is probed until it answers. */
  void suspect() {
    suspected = true;
  }

  /** Records the result of a client's SYN. An answer ends any suspicion. */
  void recordClient(boolean answered, long now) {
    add(answered);
    if (answered) {
      clear();
    } else {
      suspected = true;
      clientMissedAt = OptionalLong.of(now);
    }
  }

  /**
   * Records the result of a probe. The pod becomes silent after it has missed a client's SYN and
   * enough probes in a row. If it also missed a SYN before its last answer, it may only be
   * overloaded. It then becomes silent only when that older miss has left the {@link #WINDOW}.
   *
   * @param requiredMisses the number of probes in a row that a pod must miss to be silent
   */
  void recordProbe(SilentPods.Reply reply, int requiredMisses) {
    boolean answered = reply != SilentPods.Reply.NONE;
    add(answered);
    if (answered) {
      acceptsProbes = reply == SilentPods.Reply.ACCEPTED;
      // The trailing zeros count the latest SYNs that were answered in a row.
      if (!silent || Integer.numberOfTrailingZeros(misses) >= ANSWERS_TO_RETURN) {
        clear();
      }
    } else {
      missedProbesInARow++;
      // The trailing ones, which are the trailing zeros of the complement, count the latest misses
      // in a row. If they are all the set bits, the window holds no earlier miss.
      boolean missedInOneRun = Integer.bitCount(misses) == Integer.numberOfTrailingZeros(~misses);
      silent |=
          clientMissedAt.isPresent() && missedProbesInARow >= requiredMisses && missedInOneRun;
    }
  }

  private void add(boolean answered) {
    misses = (misses << 1 | (answered ? 0 : 1)) & ((1 << WINDOW) - 1);
    count = Math.min(count + 1, WINDOW);
  }

  private void clear() {
    suspected = false;
    silent = false;
    missedProbesInARow = 0;
    clientMissedAt = OptionalLong.empty();
  }

  boolean isSuspected() {
    return suspected;
  }

  boolean isSilent() {
    return silent;
  }

  boolean missedClientWithin(Duration time, long now) {
    return clientMissedAt.isPresent() && now - clientMissedAt.getAsLong() < time.toNanos();
  }

  /**
   * Returns whether the pod can take the clients of a silent one. It must accept probes, which also
   * shows that probes are not filtered, and may have missed at most one SYN in eight.
   */
  boolean isSteady() {
    return acceptsProbes && !silent && count >= 2 && 8 * missCount() <= count;
  }

  int missCount() {
    return Integer.bitCount(misses);
  }

  /**
   * Returns whether a suspect should get a probe now. It gets one in every round while its state
   * may be about to change, and once per {@link #SLOW_INTERVAL} while it stays silent.
   */
  boolean needsProbe(long now) {
    return suspected
        && (!silent || (misses & 1) == 0 || sinceProbe(now) >= SLOW_INTERVAL.toNanos());
  }

  long sinceProbe(long now) {
    return probedAt.isPresent() ? now - probedAt.getAsLong() : Long.MAX_VALUE;
  }

  void markProbed(long now) {
    probedAt = OptionalLong.of(now);
  }
}
