package io.herald.announcer.neighbor;

import io.herald.health.neighbor.NeighborPath;
import io.herald.health.neighbor.NeighborReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Limits the ARP probes that this speaker sends to other hosts, however many there are. It also
 * remembers which probes are unanswered, so that the stand-in check and the dead-node check do not
 * repeat each other's. Thread-safe; times are those of {@link System#nanoTime}.
 */
public final class ProbeBudget {

  /** The configured limit for all of this speaker's packets. */
  public interface Ceiling {

    /** When the next packet may be sent: {@code now} or later. */
    long nextAt(long now);

    /** Counts one packet. */
    void sent(long now);
  }

  /** No configured limit. */
  public static final Ceiling UNLIMITED =
      new Ceiling() {
        @Override
        public long nextAt(long now) {
          return now;
        }

        @Override
        public void sent(long now) {}
      };

  /** Switches allow a port 15 ARP packets a second, and a takeover needs most of them. */
  public static final int MAX_PER_SECOND = 5;

  /** Routine probes leave room to follow up on a miss. */
  private static final int MAX_ROUTINE_PER_SECOND = 3;

  /** A reply takes less than a millisecond, but the capture thread may be busy. */
  public static final long REPLY_TIMEOUT = Duration.ofMillis(55).toNanos();

  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private record Sent(NeighborPath path, long at) {}

  private final Ceiling ceiling;

  // This list and the next cover the last second, oldest first.
  private final List<Long> arpSentAt = new ArrayList<>();
  private final List<Sent> unanswered = new ArrayList<>();

  public ProbeBudget(Ceiling ceiling) {
    this.ceiling = ceiling;
  }

  /** When a packet may be sent on {@code path}: {@code now} or later. */
  public synchronized long nextAt(NeighborPath path, boolean routine, long now) {
    expire(now);
    int excess = arpSentAt.size() - (routine ? MAX_ROUTINE_PER_SECOND : MAX_PER_SECOND);
    long own = path.isArp() && excess >= 0 ? arpSentAt.get(excess) + SECOND : now;
    return Math.max(own, ceiling.nextAt(now));
  }

  /** Counts a packet that is not a probe. */
  public synchronized void spend(NeighborPath path, long now) {
    ceiling.sent(now);
    if (path.isArp()) {
      arpSentAt.add(now);
    }
  }

  /** Counts a probe. Call it before sending, because the reply may come at once. */
  public synchronized void probed(NeighborPath path, long now) {
    spend(path, now);
    unanswered.add(new Sent(path, now));
  }

  public synchronized void onReply(NeighborReply reply) {
    unanswered.removeIf(sent -> sent.path().isAnsweredBy(reply));
  }

  /** When the last second's probes on {@code path} were sent, if none was answered since. */
  public synchronized List<Long> unanswered(NeighborPath path, long now) {
    expire(now);
    return unanswered.stream().filter(sent -> sent.path().equals(path)).map(Sent::at).toList();
  }

  private void expire(long now) {
    arpSentAt.removeIf(at -> now - at >= SECOND);
    unanswered.removeIf(sent -> now - sent.at() >= SECOND);
  }
}
