package io.herald.health.heartbeat;

/**
 * The times of the TCP probes that are sent to a peer's node while the peer's heartbeat is overdue.
 * The node's kernel completes a connection to the peer's port even while the process is paused,
 * which distinguishes a stalled process from a dead node.
 *
 * <p>A refused connection counts like an ICMP port-unreachable error: the process is gone. The
 * refusal arrives first if ICMP is filtered or rate-limited, or if the kernel is slow to close the
 * UDP socket.
 *
 * @param firstAt when the first probe since the last heartbeat was sent, or {@link PeerState#NEVER}
 * @param lastAt when the latest probe was sent
 * @param answeredAt when the node last completed a connection, or {@link PeerState#NEVER}
 */
record HostProbe(long firstAt, long lastAt, long answeredAt) {
  /**
   * The first TCP probe of a silent peer's node is sent this many heartbeat intervals before the
   * peer's deadline, but not before half of the deadline has passed.
   */
  private static final int LEAD_INTERVALS = 3;

  /**
   * The minimum number of heartbeat intervals between the first TCP probe and suspecting the peer,
   * even if the probe was sent late. A busy kernel needs that time to answer.
   */
  private static final int ANSWER_INTERVALS = 2;

  static final HostProbe NONE = new HostProbe(PeerState.NEVER, PeerState.NEVER, PeerState.NEVER);

  /**
   * Returns whether the next TCP probe of the peer's node is due.
   *
   * @param heardAt when the peer's last heartbeat arrived
   */
  boolean isDue(long now, long heardAt, long deadlineNanos, long intervalNanos) {
    if (now < beginAt(heardAt, deadlineNanos, intervalNanos)) {
      return false;
    }
    // Send a TCP probe in every heartbeat interval until the peer's node answers, and then only
    // twice per deadline. A paused process accepts no connections, so frequent probes could fill
    // its accept queue.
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

  /**
   * Returns the times of the TCP probes to a peer's node, shifted by a pause of this process that
   * lasted {@code nanos}. This process could not read answers during the pause, so that time must
   * not count against the peer. The next probe is not delayed.
   */
  HostProbe postponed(long nanos, long now) {
    return new HostProbe(later(firstAt, nanos, now), lastAt, later(answeredAt, nanos, now));
  }

  private static long later(long time, long nanos, long now) {
    return time == PeerState.NEVER ? time : Math.min(time + nanos, now);
  }

  /**
   * Returns when a peer that sends no further heartbeat has to be checked again.
   *
   * <ul>
   *   <li>Before the first TCP probe, this is the time to send that probe, because waiting for the
   *       next regular tick would delay the detection.
   *   <li>If no probe has been answered, it is the time to suspect the peer: the deadline, but at
   *       least {@link #ANSWER_INTERVALS} intervals after the first probe.
   *   <li>While the node answers, the suspicion is postponed, at most until the longer deadline for
   *       a stalled process.
   * </ul>
   */
  long checkAt(long heardAt, long deadlineNanos, long stalledNanos, long intervalNanos) {
    if (firstAt == PeerState.NEVER) {
      return beginAt(heardAt, deadlineNanos, intervalNanos);
    }
    long due = heardAt + deadlineNanos;
    if (answeredAt == PeerState.NEVER) {
      return Math.max(due, firstAt + ANSWER_INTERVALS * intervalNanos);
    }
    // Let an answered TCP probe postpone the suspicion by one deadline, as a heartbeat would, but
    // not beyond the deadline for a stalled process.
    long answerEnds = answeredAt + deadlineNanos;
    return Math.max(due, Math.min(answerEnds, heardAt + stalledNanos));
  }
}
