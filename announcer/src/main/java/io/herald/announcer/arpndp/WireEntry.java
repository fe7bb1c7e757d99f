package io.herald.announcer.arpndp;

import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * The state and the counters of one address that this node answers ARP or NDP for. The capture
 * threads and the thread that sends announcements share this object.
 */
public final class WireEntry {

  /**
   * The minimum time between two reports that another host uses this address, and also between two
   * liveness signals. A liveness signal is a unicast ARP or NDP request that this node sends to
   * another speaker that uses the same address. It shows that speaker that this node is alive and
   * still has the address.
   */
  private static final long CONFLICT_INTERVAL_NANOS = 1_000_000_000;

  /**
   * The time for which a conflict with another speaker is tolerated before it counts as lasting,
   * and is logged as a warning. Two speakers overlap whenever an address moves, but only for the 5
   * s in which the new owner announces it.
   */
  private static final long OVERLAP_NANOS = 10_000_000_000L;

  /**
   * The time without a frame from a conflicting speaker after which that conflict counts as over. A
   * speaker that still had the address would have announced it again within two refresh intervals
   * of the default length.
   */
  private static final long COMPETITOR_SILENCE_NANOS = 150_000_000_000L;

  /** The longest pause between the announcements of a node that has just taken an address. */
  private static final long ANNOUNCING_NANOS = 5_000_000_000L;

  private record Advertiser(MacAddress mac, long at) {}

  public final IpAddress address;
  public final long announcedAt = System.nanoTime();
  final LongAdder requestsReceived = new LongAdder();
  public final AtomicLong responsesSent = new AtomicLong();
  final LongAdder gratuitousSent = new LongAdder();
  final LongAdder clientUpdatesSent = new LongAdder();
  final LongAdder conflictsSeen = new LongAdder();

  private final AtomicLong nextReport = new AtomicLong(announcedAt);
  private final AtomicLong nextLivenessSignal = new AtomicLong(announcedAt);
  private long competitorSince;
  private long competitorSeenAt = announcedAt - COMPETITOR_SILENCE_NANOS;
  private volatile AnnouncedAddress announced;
  private volatile LinkSelection links;
  private volatile Optional<Advertiser> advertiser = Optional.empty();

  /**
   * True while this node waits for clients to reply to the unicast requests that update their
   * caches. At other times, replies to this address are ignored.
   */
  volatile boolean awaitsClientReplies;

  /**
   * True once this node has stopped answering for the address. Announcements that are still
   * scheduled are then not sent.
   */
  private volatile boolean withdrawn;

  public WireEntry(AnnouncedAddress announced) {
    this.address = announced.address();
    this.announced = announced;
    this.links = announced.links();
  }

  /** Creates an entry with a placeholder owner and epoch, for the JVM warm-up and for tests. */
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

  /**
   * Returns whether this node sends gratuitous announcements for the address. It sends none while
   * it is giving the address up or is being drained.
   */
  boolean sendsGratuitous() {
    return announces() && !announced.retiring();
  }

  /**
   * Returns whether this node is being drained, so that it keeps the address's existing clients
   * while the next owner answers new ones.
   */
  boolean retiring() {
    return announced.retiring();
  }

  public void markWithdrawn() {
    withdrawn = true;
  }

  boolean isWithdrawn() {
    return withdrawn;
  }

  public boolean isOn(FramePort port) {
    return links.includes(port.name());
  }

  /**
   * Returns whether a conflict for this address may be reported at {@code now}. After it has
   * returned true, this method returns false for {@link #CONFLICT_INTERVAL_NANOS}.
   */
  boolean reportsConflictAt(long now) {
    return isDue(nextReport, now);
  }

  /**
   * Records that another speaker used this address at {@code now}, and returns whether it has been
   * doing so for at least {@link #OVERLAP_NANOS}, which is longer than any move of an address
   * takes. Frames within that same time after this node took the address are not recorded.
   * Otherwise the overlaps of two moves in quick succession would look like one long conflict.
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

  /**
   * Returns whether this node may send a liveness signal at {@code now}. The signal is a unicast
   * ARP or NDP request to another speaker that uses the same address. It tells that speaker that
   * this node is alive and has the address. After this method has returned true, it returns false
   * for {@link #CONFLICT_INTERVAL_NANOS}.
   */
  boolean allowsLivenessSignalAt(long now) {
    return isDue(nextLivenessSignal, now);
  }

  /** Records that the speaker with {@code mac} has advertised this IPv6 address too. */
  void recordAdvertiser(MacAddress mac, long now) {
    advertiser = Optional.of(new Advertiser(mac, now));
  }

  /** Returns whether the speaker with {@code mac} has just advertised this IPv6 address too. */
  boolean isAdvertisedBy(MacAddress mac, long now) {
    return advertiser
        .filter(last -> last.mac().equals(mac) && now - last.at() < ANNOUNCING_NANOS)
        .isPresent();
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
