package io.herald.announcer.neighbor;

import io.herald.health.neighbor.NeighborPath;
import io.herald.health.neighbor.NeighborReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Limits this speaker to five ARP probes a second for testing whether other hosts are up,
 * regardless of how many hosts it tests. NDP probes are subject only to the configured limit for
 * all packets.
 *
 * <p>The class also records which probes are still unanswered. {@code StandInProber} and {@link
 * NeighborChecks} often test the same node at the same time, and use that record to count each
 * other's probes instead of sending more.
 *
 * <p>Thread-safe. Times are those of {@link System#nanoTime}.
 */
public final class ProbeBudget {

  /**
   * The configured rate limit for all of this speaker's unsolicited ARP and NDP packets, which
   * probes of other hosts must respect too.
   */
  public interface Ceiling {

    /**
     * Returns the earliest time, {@code now} or later, at which the rate limit allows another
     * packet.
     */
    long nextAt(long now);

    /** Counts a packet that was sent at {@code now} against the rate limit. */
    void sent(long now);
  }

  /**
   * The largest number of ARP probes a second that this speaker sends to other hosts. Switches with
   * Dynamic ARP Inspection allow a port 15 ARP packets a second, and a takeover needs most of them.
   */
  public static final int MAX_PER_SECOND = 5;

  /**
   * The largest number of ARP probes a second to hosts that answered their previous probe. The rest
   * of {@link #MAX_PER_SECOND} is kept for retries after a missing reply.
   */
  private static final int MAX_ROUTINE_PER_SECOND = 3;

  /**
   * The time in nanoseconds to wait for the reply to a probe of another host. A reply takes less
   * than a millisecond, but the capture thread may be too busy to read it at once.
   */
  public static final long REPLY_TIMEOUT = Duration.ofMillis(55).toNanos();

  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private record Sent(NeighborPath path, long at) {}

  private final Ceiling ceiling;

  // These two lists hold the send times of the ARP packets, and the unanswered probes. Both cover
  // the last second, oldest first.
  private final List<Long> arpSentAt = new ArrayList<>();
  private final List<Sent> unanswered = new ArrayList<>();

  public ProbeBudget(Ceiling ceiling) {
    this.ceiling = ceiling;
  }

  /**
   * Returns the earliest time, {@code now} or later, at which the rate limits allow a packet on
   * {@code path}.
   *
   * @param routine true for a periodic probe of a host that answered the previous one; such probes
   *     have a lower limit, which leaves room for retries
   */
  public synchronized long nextAt(NeighborPath path, boolean routine, long now) {
    expire(now);
    int excess = arpSentAt.size() - (routine ? MAX_ROUTINE_PER_SECOND : MAX_PER_SECOND);
    long own = path.isArp() && excess >= 0 ? arpSentAt.get(excess) + SECOND : now;
    return Math.max(own, ceiling.nextAt(now));
  }

  /**
   * Counts a packet against the rate limits without recording it as a probe that awaits a reply.
   */
  public synchronized void spend(NeighborPath path, long now) {
    ceiling.sent(now);
    if (path.isArp()) {
      arpSentAt.add(now);
    }
  }

  /**
   * Counts a probe against the rate limits, and records it as unanswered. Call this method before
   * sending the probe, because the reply may arrive at once on another thread.
   */
  public synchronized void probed(NeighborPath path, long now) {
    spend(path, now);
    unanswered.add(new Sent(path, now));
  }

  public synchronized void onReply(NeighborReply reply) {
    unanswered.removeIf(sent -> sent.path().isAnsweredBy(reply));
  }

  /**
   * Returns the send times of the probes on {@code path} that are less than a second old and have
   * not been followed by a reply.
   */
  public synchronized List<Long> unanswered(NeighborPath path, long now) {
    expire(now);
    return unanswered.stream().filter(sent -> sent.path().equals(path)).map(Sent::at).toList();
  }

  private void expire(long now) {
    arpSentAt.removeIf(at -> now - at >= SECOND);
    unanswered.removeIf(sent -> now - sent.at() >= SECOND);
  }
}
