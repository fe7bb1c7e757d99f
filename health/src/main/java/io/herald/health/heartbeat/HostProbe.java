package io.herald.health.heartbeat;

/**
 * The TCP probes of a silent peer's node. The kernel completes a connection to the peer's port even
 * while the process is paused, which distinguishes a stalled process from a dead node.
 *
 * <p>A refused connection counts like an ICMP port-unreachable error: the process is gone. It
 * arrives sooner if ICMP is filtered or rate-limited, or the kernel is slow to close the UDP
 * socket.
 *
 * @param firstAt when the first probe of this silence was sent, or {@link PeerState#NEVER}
 * @param lastAt when the latest probe was sent
 * @param answeredAt when the node last completed a connection, or {@link PeerState#NEVER}
 */
record HostProbe(long firstAt, long lastAt, long answeredAt) {
  /** The first probe is sent this many intervals before the deadline. */
  private static final int LEAD_INTERVALS = 3;

  /** Intervals to wait for an answer if the first probe was late: busy kernels are slow. */
  private static final int ANSWER_INTERVALS = 2;

  static final HostProbe NONE = new HostProbe(PeerState.NEVER, PeerState.NEVER, PeerState.NEVER);

  /** Returns whether the next probe is due. {@code heardAt} is the time of the last hello. */
  boolean isDue(long now, long heardAt, long deadlineNanos, long intervalNanos) {
    if (now < beginAt(heardAt, deadlineNanos, intervalNanos)) {
      return false;
    }
    // Probe on each tick until the node answers, then less often: every connection stays in the
    // accept queue of a paused process.
    return answeredAt == PeerState.NEVER
        ? now - lastAt >= intervalNanos / 2
        : now - answeredAt >= deadlineNanos / 2 && now - lastAt >= intervalNanos / 2;
  }

  private static long beginAt(long heardAt, long deadlineNanos, long intervalNanos) {
    return heardAt + Math.max(deadlineNanos / 2, deadlineNanos - LEAD_INTERVALS * intervalNanos);
  }

  HostProbe sent(long now) {
    return new HostProbe(firstAt == PeerState.NEVER ? now : firstAt, now, answeredAt);
  }

  HostProbe answered(long now) {
    return new HostProbe(firstAt, lastAt, now);
  }

  /** Leaves a pause of this process out of both waits. The next probe is not delayed. */
  HostProbe postponed(long nanos, long now) {
    return new HostProbe(later(firstAt, nanos, now), lastAt, later(answeredAt, nanos, now));
  }

  private static long later(long time, long nanos, long now) {
    return time == PeerState.NEVER ? time : Math.min(time + nanos, now);
  }

  /**
   * Returns when to check the peer again. Before the first probe, that is the time to send it,
   * since waiting for the next tick would delay the verdict. Afterwards it is the time to suspect
   * the peer: after the deadline and two intervals without an answer to a probe or, while the node
   * answers, after the longer deadline for a stalled process.
   */
  long checkAt(long heardAt, long deadlineNanos, long stalledNanos, long intervalNanos) {
    if (firstAt == PeerState.NEVER) {
      return beginAt(heardAt, deadlineNanos, intervalNanos);
    }
    long due = heardAt + deadlineNanos;
    if (answeredAt == PeerState.NEVER) {
      return Math.max(due, firstAt + ANSWER_INTERVALS * intervalNanos);
    }
    // An answer of the kernel is valid for as long as a hello.
    long answerEnds = answeredAt + deadlineNanos;
    return Math.max(due, Math.min(answerEnds, heardAt + stalledNanos));
  }
}
