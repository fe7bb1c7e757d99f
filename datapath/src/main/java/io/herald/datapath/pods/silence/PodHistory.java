package io.herald.datapath.pods.silence;

import io.herald.datapath.pods.ledger.ProbeReply;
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

  /**
   * The number of probes in a row that an unresponsive pod must answer before it gets clients
   * again.
   */
  private static final int ANSWERS_TO_RETURN = 3;

  /** The number of probes in a row that a pod must miss to be silent. */
  private static final int REQUIRED_MISSES = 2;

  /** The interval between the probes of a pod that is known not to answer. */
  private static final Duration SLOW_INTERVAL = Duration.ofSeconds(1);

  /**
   * The results of the last {@link #WINDOW} SYNs, one bit each, with the latest in the lowest bit.
   * A set bit is a SYN that got no answer.
   */
  private int misses;

  private int count;
  private int missedProbesInARow;
  private long firstMissedAt;
  private ProbeReply lastAnswer = ProbeReply.NONE;
  private boolean suspected;
  private boolean silent;
  private OptionalLong clientMissedAt = OptionalLong.empty();
  private OptionalLong probedAt = OptionalLong.empty();

  /** Marks the pod as possibly unresponsive, so that it is probed until it answers. */
  void suspect() {
    suspected = true;
  }

  /**
   * Records whether the pod has answered a client's SYN. An answer marks the pod as healthy, and a
   * miss causes it to be probed.
   */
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
   * Records the result of a probe, and decides whether the pod is silent, that is, unresponsive.
   * That takes an unanswered SYN of a client and several unanswered probes in a row. A pod whose
   * last {@link #WINDOW} results mix earlier misses with answers may only be overloaded, so it does
   * not become silent yet.
   *
   * @param requiredSilence the time over which the pod must have missed every probe
   */
  void recordProbe(ProbeReply reply, Duration requiredSilence) {
    boolean answered = reply != ProbeReply.NONE;
    add(answered);
    if (answered) {
      lastAnswer = reply;
      // The trailing zeros count the latest SYNs that were answered in a row.
      if (!silent || Integer.numberOfTrailingZeros(misses) >= ANSWERS_TO_RETURN) {
        clear();
      }
    } else {
      long latest = probedAt.orElse(0);
      firstMissedAt = missedProbesInARow++ == 0 ? latest : firstMissedAt;
      // Check whether the pod's unanswered SYNs are all consecutive and the most recent. Each set
      // bit is such a SYN, so this holds if the trailing ones are the only set bits.
      boolean missedInOneRun = Integer.bitCount(misses) == Integer.numberOfTrailingZeros(~misses);
      silent |=
          clientMissedAt.isPresent()
              && missedProbesInARow >= REQUIRED_MISSES
              && latest - firstMissedAt >= requiredSilence.toNanos()
              && missedInOneRun;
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
   * Returns whether the pod is reliable enough to take the clients of an unresponsive pod. It must
   * accept probes, which also shows that probes are not filtered, and may have missed at most one
   * SYN in eight.
   */
  boolean isSteady() {
    return lastAnswer == ProbeReply.ACCEPTED && !silent && count >= 2 && 8 * missCount() <= count;
  }

  boolean refusesProbes() {
    return lastAnswer == ProbeReply.REFUSED;
  }

  /** Returns whether the pod has missed a recent SYN, or refuses connections. */
  boolean hasFailed() {
    return misses != 0 || refusesProbes();
  }

  int missCount() {
    return Integer.bitCount(misses);
  }

  /**
   * Returns whether the pod should get a probe now. A pod that has missed a client's SYN is probed
   * in every round until it proves healthy or unresponsive. An unresponsive pod is probed once per
   * {@link #SLOW_INTERVAL}, and in every round again once it answers.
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
