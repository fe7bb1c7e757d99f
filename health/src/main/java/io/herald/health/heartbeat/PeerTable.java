package io.herald.health.heartbeat;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs the heartbeat (hello) protocol for all peers: passes events to each {@link PeerState},
 * schedules the hellos, and detects stalls of this process. It has no I/O, clock or thread. The
 * caller supplies the {@link Output} and a monotonic time in nanoseconds since process start. Not
 * thread-safe.
 */
public final class PeerTable {
  /** Receives the results, before the method that caused them returns. */
  public interface Output {
    void send(InetSocketAddress peer, Heartbeat heartbeat);

    /** Probes the peer's node, and calls {@link #hostAnswered} later if its kernel answers. */
    void probe(InetSocketAddress peer);

    void observed(Observation observation);
  }

  /** The most unlisted peers that are tracked. Further ones are answered but not stored. */
  static final int MAX_UNLISTED = 256;

  private static final long IDLE_INTERVAL_NANOS = HeartbeatSettings.IDLE_INTERVAL.toNanos();

  private final InetSocketAddress address;
  private final Output output;
  private final Map<InetSocketAddress, Entry> peers = new LinkedHashMap<>();
  private Self self;
  private boolean leaving;
  private int unlistedCount;
  private long sequence;
  private long nextTick;
  private long nextCheck = Long.MAX_VALUE;
  private long stalls;
  private long heardAt = PeerState.NEVER;

  /** A peer's state, and the time of the next hello if neither side watches the other. */
  private static final class Entry {
    PeerState state;
    long idleHeartbeatAt;
    final HeartbeatLoss loss = new HeartbeatLoss();

    /** The process that sent the newest note, and its sequence number. */
    PeerState.Echo newestNote = PeerState.Echo.NONE;

    Entry(PeerState state, long idleHeartbeatAt) {
      this.state = state;
      this.idleHeartbeatAt = idleHeartbeatAt;
    }
  }

  /**
   * Creates a table without peers, whose first tick is due {@code now}.
   *
   * @param address this node's address as the peers know it
   * @param incarnation a random number, not 0, that identifies this process
   */
  public PeerTable(
      InetSocketAddress address,
      long incarnation,
      HeartbeatSettings settings,
      long now,
      Output output) {
    if (incarnation == 0) {
      throw new IllegalArgumentException("incarnation is 0; give each process a random number");
    }
    this.address = address;
    this.output = output;
    this.self = new Self(incarnation, ClusterIdentity.NONE, settings.intervalNanos(0), settings);
    this.nextTick = now;
  }

  /** Returns when {@link #wake} has to be called next. */
  public long wakeAt() {
    return Math.min(nextTick, nextCheck);
  }

  /** Returns how often a tick was so late that all deadlines were extended. */
  public long stalls() {
    return stalls;
  }

  /** Returns whether any peer's hello has arrived within the last two intervals. */
  boolean hearsAnyPeer(long now) {
    return now - heardAt < 2 * self.intervalNanos();
  }

  /** Checks the deadlines and sends due hellos. Pass in all received datagrams first. */
  public void wake(long now) {
    if (now < nextTick) {
      checkDeadlines(now);
      return;
    }
    long delay = now - nextTick;
    if (delay > HeartbeatSettings.MAX_TICK_DELAY.toNanos()) {
      stalls++;
      PeerEvent stall = new PeerEvent.OwnStall(delay);
      peers.values().forEach(entry -> apply(entry, stall, now));
    }
    tick(now);
    nextTick = Math.max(nextTick + self.intervalNanos(), now + self.intervalNanos() / 2);
  }

  /**
   * Moves the next tick forward to now if it is due within half an interval. All speakers thus
   * converge on the same moments, and each wakes up once per interval instead of once per peer.
   * This never delays a hello.
   */
  private void alignTick(Heartbeat heartbeat, long now) {
    boolean samePace = heartbeat.intervalMillis() == intervalMillis();
    if (samePace && nextTick - now <= self.intervalNanos() / 2) {
      nextTick = Math.min(nextTick, now);
    }
  }

  /** Handles an authentic hello from {@code from}. */
  public Decoded received(InetSocketAddress from, Heartbeat heartbeat, long now) {
    if (!heartbeat.sender().equals(from) || heartbeat.incarnation() == self.incarnation()) {
      return Rejection.WRONG_ADDRESS;
    }
    Entry entry = peers.get(from);
    boolean isNew = entry == null;
    if (isNew) {
      entry = new Entry(PeerState.initial(from, false), Long.MAX_VALUE);
    }
    PeerState before = entry.state;
    apply(entry, new PeerEvent.Received(heartbeat), now);
    if (isNew && entry.state.incarnation() != 0 && unlistedCount < MAX_UNLISTED) {
      peers.put(from, entry);
      unlistedCount++;
    }
    if (entry.state.hasSameHeartbeatsAs(before)) {
      return Rejection.REPLAYED;
    }
    heardAt = now;
    entry.loss.received(heartbeat.incarnation(), heartbeat.sequence());
    alignTick(heartbeat, now);
    return heartbeat;
  }

  /** Creates a note for the process at {@code peer}, unless none has been verified there. */
  Optional<Note> noteFor(InetSocketAddress peer, byte[] content, long now) {
    return Optional.ofNullable(peers.get(peer))
        .map(entry -> entry.state.incarnation())
        .filter(receiver -> receiver != 0)
        .map(receiver -> new Note(self.incarnation(), receiver, nextSequence(now), content));
  }

  /**
   * Handles an authentic note. It is reported only if it is new, addressed to this process, and
   * from a verified peer that is alive. So {@link Observation.Alive} always precedes its notes.
   */
  Decoded received(InetSocketAddress from, Note note) {
    Entry entry = peers.get(from);
    if (entry == null
        || note.receiver() != self.incarnation()
        || note.sender() != entry.state.incarnation()) {
      return Rejection.WRONG_ADDRESS;
    }
    if (!entry.state.isAlive()) {
      return Rejection.UNHEARD;
    }
    PeerState.Echo newest = entry.newestNote;
    if (newest.incarnation() == note.sender() && newest.sequence() >= note.sequence()) {
      return Rejection.REPLAYED;
    }
    entry.newestNote = new PeerState.Echo(note.sender(), note.sequence());
    output.observed(new Observation.Noted(from, note.content()));
    return note;
  }

  /** Handles an ICMP port-unreachable error or a refused connection. */
  public void unreachable(InetSocketAddress peer, long now) {
    Entry entry = peers.get(peer);
    if (entry != null) {
      apply(entry, PeerEvent.PORT_UNREACHABLE, now);
    }
  }

  /** Handles a successful TCP probe of the peer's node. */
  public void hostAnswered(InetSocketAddress peer, long now) {
    Entry entry = peers.get(peer);
    if (entry != null) {
      apply(entry, PeerEvent.HOST_ANSWERED, now);
    }
  }

  /** Sets the peers. One that is no longer listed is forgotten without an observation. */
  public void peersChanged(PeerSet set, long now) {
    peers
        .values()
        .removeIf(entry -> entry.state.listed() && !set.listed().contains(entry.state.address()));
    for (InetSocketAddress peer : set.listed()) {
      if (peer.equals(address)) {
        continue;
      }
      Entry entry = peers.get(peer);
      if (entry == null || !entry.state.listed()) {
        unlistedCount -= entry == null ? 0 : 1;
        entry = new Entry(PeerState.initial(peer, true), now);
        peers.put(peer, entry);
      }
      apply(entry, new PeerEvent.Watch(set.watched().contains(peer)), now);
    }
    updateSelf(self.cluster(), now);
    nextTick = Math.min(nextTick, now + self.intervalNanos());
  }

  /** Tells all peers, now and in every later hello, whether this speaker is about to stop. */
  public void setLeaving(boolean leaving, long now) {
    this.leaving = leaving;
    for (Entry entry : peers.values()) {
      if (entry.state.linked(now) || entry.state.listed()) {
        send(entry, now);
      }
    }
  }

  /** Sets the cluster that this speaker belongs to. */
  public void cluster(ClusterIdentity cluster, long now) {
    updateSelf(cluster, now);
    peers.values().forEach(entry -> entry.state = entry.state.forgetForeign());
  }

  /** Returns all peers, including unlisted ones. */
  public List<PeerView> peers(long now) {
    List<PeerView> views = new ArrayList<>(peers.size());
    for (Entry entry : peers.values()) {
      PeerState peer = entry.state;
      views.add(
          new PeerView(
              peer.address(),
              peer.listed(),
              peer.watched(),
              peer.sender().subscribedUntil() > now,
              peer.status(),
              peer.incarnation(),
              peer.sender().foreignCluster(),
              peer.isAlive() && peer.watched() ? entry.loss.percent() : 0));
    }
    return List.copyOf(views);
  }

  private void tick(long now) {
    updateSelf(self.cluster(), now);
    for (Iterator<Entry> all = peers.values().iterator(); all.hasNext(); ) {
      Entry entry = all.next();
      apply(entry, PeerEvent.TICK, now);
      boolean linked = entry.state.linked(now);
      if (linked || now >= entry.idleHeartbeatAt) {
        send(entry, now);
        entry.idleHeartbeatAt =
            now + (entry.state.listed() ? IDLE_INTERVAL_NANOS : Long.MAX_VALUE / 2);
      } else if (!entry.state.listed() && !entry.state.isAlive()) {
        all.remove();
        unlistedCount--;
      }
    }
    scheduleCheck();
  }

  /** Checks between ticks whether a deadline has passed or an ICMP error is confirmed. */
  private void checkDeadlines(long now) {
    if (now >= nextCheck) {
      peers.values().forEach(entry -> apply(entry, PeerEvent.TICK, now));
      scheduleCheck();
    }
  }

  /** Hellos only postpone deadlines, so the result stays valid until the next tick. */
  private void scheduleCheck() {
    nextCheck = Long.MAX_VALUE;
    for (Entry entry : peers.values()) {
      nextCheck = Math.min(nextCheck, entry.state.checkAt(self));
    }
  }

  private void apply(Entry entry, PeerEvent event, long now) {
    PeerState.Step step = entry.state.step(event, now, self);
    entry.state = step.next();
    if (step.send()) {
      send(entry, now);
    }
    if (step.probe()) {
      output.probe(entry.state.address());
    }
    if (entry.state.isRefused()) {
      nextCheck = Math.min(nextCheck, entry.state.checkAt(self));
    }
    step.observations().forEach(output::observed);
  }

  private void send(Entry entry, long now) {
    PeerState peer = entry.state;
    long number = entry.loss.nextSequence(nextSequence(now));
    output.send(
        peer.address(),
        new Heartbeat(
            address,
            self.cluster(),
            self.incarnation(),
            number,
            peer.echo().incarnation(),
            peer.echo().sequence(),
            intervalMillis(),
            leaving,
            peer.watched(),
            peer.wantsReply()));
  }

  private int intervalMillis() {
    return (int) Math.min(0xffff, self.intervalNanos() / 1_000_000);
  }

  private long nextSequence(long now) {
    sequence = Math.max(sequence + 1, now / 1000);
    return sequence;
  }

  private void updateSelf(ClusterIdentity cluster, long now) {
    int links = 0;
    for (Entry entry : peers.values()) {
      links += entry.state.linked(now) ? 1 : 0;
    }
    long interval = self.settings().intervalNanos(links);
    if (interval != self.intervalNanos() || !cluster.equals(self.cluster())) {
      self = new Self(self.incarnation(), cluster, interval, self.settings());
    }
  }
}
