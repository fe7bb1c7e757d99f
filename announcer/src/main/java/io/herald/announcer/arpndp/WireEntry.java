package io.herald.announcer.arpndp;

import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** The state of an address that this node answers for, shared with the capture threads. */
public final class WireEntry {

  /** The minimum time between two reactions to other hosts' claims. */
  private static final long CONFLICT_INTERVAL_NANOS = 1_000_000_000;

  /** Two speakers claim an address for at most the 5 s of its announcements when it moves. */
  private static final long OVERLAP_NANOS = 10_000_000_000L;

  /** A rival that is silent for two default refresh intervals has given the address up. */
  private static final long COMPETITOR_SILENCE_NANOS = 150_000_000_000L;

  public final IpAddress address;
  public final long announcedAt = System.nanoTime();
  final LongAdder requestsReceived = new LongAdder();
  public final AtomicLong responsesSent = new AtomicLong();
  final LongAdder gratuitousSent = new LongAdder();
  final LongAdder clientUpdatesSent = new LongAdder();
  final LongAdder conflictsSeen = new LongAdder();

  private final AtomicLong nextReport = new AtomicLong(announcedAt);
  private final AtomicLong nextProofOfLife = new AtomicLong(announcedAt);
  private long competitorSince;
  private long competitorSeenAt = announcedAt - COMPETITOR_SILENCE_NANOS;
  private volatile AnnouncedAddress announced;
  private volatile LinkSelection links;

  /** Whether replies to unicast requests are expected from clients. */
  volatile boolean asking;

  /** Whether the address was withdrawn, which cancels its remaining announcements. */
  private volatile boolean withdrawn;

  public WireEntry(AnnouncedAddress announced) {
    this.address = announced.address();
    this.announced = announced;
    this.links = announced.links();
  }

  /** Creates an entry with a placeholder claim, for the warm-up and for tests. */
  public WireEntry(IpAddress address, LinkSelection links) {
    this(
        new AnnouncedAddress(
            new Claim(address, "none", 0, false),
            new Assignment(address, new TreeSet<>(), List.of(new Candidate("none", links)), 1),
            System.nanoTime()));
  }

  public void update(AnnouncedAddress next) {
    announced = next;
    links = next.links();
  }

  public AnnouncedAddress announced() {
    return announced;
  }

  public boolean announces() {
    return !announced.announcementsStopped();
  }

  /** Returns whether gratuitous announcements are sent for it. */
  boolean sendsGratuitous() {
    return announces() && !announced.retiring();
  }

  /** Whether another node answers new clients. */
  boolean retiring() {
    return announced.retiring();
  }

  public void end() {
    withdrawn = true;
  }

  boolean hasEnded() {
    return withdrawn;
  }

  public boolean isOn(FramePort port) {
    return links.includes(port.name());
  }

  /** Returns whether a conflict may be reported now, which is at most once a second. */
  boolean reportsConflictAt(long now) {
    return isDue(nextReport, now);
  }

  /**
   * Records another speaker's claim, and returns whether such claims have outlasted a move. Those
   * at the address's arrival do not count, because it may soon leave again.
   */
  synchronized boolean recordCompetitorAt(long now) {
    if (now - announcedAt < OVERLAP_NANOS) {
      return false;
    }
    if (now - competitorSeenAt >= COMPETITOR_SILENCE_NANOS) {
      competitorSince = now;
    }
    competitorSeenAt = now;
    return now - competitorSince >= OVERLAP_NANOS;
  }

  /** Returns whether a proof of life may be sent to a rival speaker now. */
  boolean provesLifeAt(long now) {
    return isDue(nextProofOfLife, now);
  }

  private static boolean isDue(AtomicLong at, long now) {
    long next = at.get();
    return now - next >= 0 && at.compareAndSet(next, now + CONFLICT_INTERVAL_NANOS);
  }

  public AddressStats stats() {
    return new AddressStats(
        requestsReceived.sum(),
        responsesSent.get(),
        gratuitousSent.sum(),
        clientUpdatesSent.sum(),
        conflictsSeen.sum());
  }
}
