package io.herald.health.heartbeat;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs the heartbeat protocol for all peers: it passes events to each {@link PeerState}, schedules
 * the outgoing heartbeats, and detects pauses of this process. Once per heartbeat interval, a
 * <i>tick</i> sends the heartbeats and checks the deadlines.
 *
 * <p>The table has no I/O, clock or thread. The caller supplies the {@link Output} and a monotonic
 * time in nanoseconds since the process started. Not thread-safe.
 */
public final class PeerTable {
  /**
   * Receives the heartbeats to send, the probes to start and the observations to report. The table
   * calls it synchronously, before the method that caused them returns.
   */
  public interface Output {
    void send(InetSocketAddress peer, Heartbeat heartbeat);

    /**
     * Starts a TCP probe of the peer's node. If the node accepts the connection, the implementation
     * calls {@link PeerTable#hostAnswered} later.
     */
    void probe(InetSocketAddress peer);

    void observed(Observation observation);
  }

  /**
   * The most peers that are tracked although they are not in the {@link PeerSet}. Heartbeats from
   * further such senders are answered, but no state is kept for them.
   */
  static final int MAX_UNLISTED = 256;

  private static final long IDLE_INTERVAL_NANOS = HeartbeatSettings.IDLE_INTERVAL.toNanos();

  private final InetSocketAddress address;
  private final Output output;
  private final Map<InetSocketAddress, Entry> peers = new LinkedHashMap<>();
  private LocalProcess self;
  private boolean leaving;
  private int unlistedCount;
  private long sequence;
  private long nextTick;
  private long nextCheck = Long.MAX_VALUE;
  private long stalls;
  private long heardAt = PeerState.NEVER;

  /**
   * One peer's state, with the time of the next slow heartbeat, which the peer gets once per {@link
   * HeartbeatSettings#IDLE_INTERVAL} if neither side watches the other.
   */
  private static final class Entry {
    PeerState state;
    long idleHeartbeatAt;
    final HeartbeatLoss loss = new HeartbeatLoss();

    /**
     * The sender's process ID and the sequence number of the newest {@link PeerMessage} from this
     * peer, which are kept to reject replays.
     */
    PeerState.Echo newestMessage = PeerState.Echo.NONE;

    Entry(PeerState state, long idleHeartbeatAt) {
      this.state = state;
      this.idleHeartbeatAt = idleHeartbeatAt;
    }
  }

  /**
   * Creates a table without peers. The first call of {@link #wake} is due at {@code now}.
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
    this.self =
        new LocalProcess(incarnation, ClusterIdentity.NONE, settings.intervalNanos(0), settings);
    this.nextTick = now;
  }

  public long wakeAt() {
    return Math.min(nextTick, nextCheck);
  }

  /**
   * Returns how often this process was paused for so long that the deadlines of all peers were
   * extended.
   */
  public long stalls() {
    return stalls;
  }

  /**
   * Returns whether a heartbeat from any peer has arrived within the last two heartbeat intervals.
   */
  public boolean hearsAnyPeer(long now) {
    return now - heardAt < 2 * self.intervalNanos();
  }

  /**
   * Checks the peers' deadlines, and sends the heartbeats that are due. The caller must first pass
   * in all datagrams that it has received, or a live peer may be suspected.
   */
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
   * Sends this speaker's next heartbeats early, right after a peer's heartbeat has arrived, if they
   * are due within half an interval anyway. All speakers thus converge on the same moments, and
   * each wakes up once per interval instead of once per peer. This never delays a heartbeat.
   */
  private void alignTick(Heartbeat heartbeat, long now) {
    boolean samePace = heartbeat.intervalMillis() == intervalMillis();
    if (samePace && nextTick - now <= self.intervalNanos() / 2) {
      nextTick = Math.min(nextTick, now);
    }
  }

  /**
   * Handles a heartbeat whose signature is valid. Returns the heartbeat, or the {@link Rejection}
   * that says why it was dropped.
   */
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

  /** Returns whether this heartbeat was the latest that the table has accepted from its sender. */
  boolean isVerified(InetSocketAddress from, Heartbeat heartbeat) {
    Entry entry = peers.get(from);
    return entry != null
        && entry.state.incarnation() == heartbeat.incarnation()
        && entry.state.sender().sequence() == heartbeat.sequence();
  }

  /** Returns whether a heartbeat's sender is in this speaker's Akka cluster, and is not leaving. */
  boolean isFromMember(Heartbeat heartbeat) {
    return !heartbeat.leaving()
        && heartbeat.cluster().equals(self.cluster())
        && !heartbeat.cluster().equals(ClusterIdentity.NONE);
  }

  /**
   * Creates a message that is addressed to the process running at {@code peer}. Returns nothing if
   * that process's random ID is unknown, because none of its heartbeats has been accepted yet.
   */
  public Optional<PeerMessage> messageFor(InetSocketAddress peer, byte[] content, long now) {
    return Optional.ofNullable(peers.get(peer))
        .map(entry -> entry.state.incarnation())
        .filter(receiver -> receiver != 0)
        .map(receiver -> new PeerMessage(self.incarnation(), receiver, nextSequence(now), content));
  }

  /**
   * Handles a peer's message whose signature is valid, and returns it or the {@link Rejection} that
   * says why it was dropped. The message is delivered only if it is new, addressed to this process,
   * and from a peer process that counts as alive. The listener therefore always gets {@link
   * Observation.Alive} before a peer's messages.
   */
  public Decoded received(InetSocketAddress from, PeerMessage message) {
    Entry entry = peers.get(from);
    if (entry == null
        || message.receiver() != self.incarnation()
        || message.sender() != entry.state.incarnation()) {
      return Rejection.WRONG_ADDRESS;
    }
    if (!entry.state.isAlive()) {
      return Rejection.UNHEARD;
    }
    PeerState.Echo newest = entry.newestMessage;
    if (newest.incarnation() == message.sender() && newest.sequence() >= message.sequence()) {
      return Rejection.REPLAYED;
    }
    entry.newestMessage = new PeerState.Echo(message.sender(), message.sequence());
    output.observed(new Observation.MessageReceived(from, message.content()));
    return message;
  }

  /** Handles an ICMP port-unreachable error or a refused TCP connection from the peer's node. */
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

  /**
   * Replaces the set of peers. The state of a peer that is no longer in the set is dropped, and the
   * listener is not told.
   */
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

  /**
   * Tells all peers, at once and in every later heartbeat, whether this speaker is about to stop.
   */
  public void setLeaving(boolean leaving, long now) {
    this.leaving = leaving;
    for (Entry entry : peers.values()) {
      if (entry.state.linked(now) || entry.state.listed()) {
        send(entry, now);
      }
    }
  }

  /**
   * Sets the Akka cluster that this speaker belongs to. Each peer in another cluster is reported
   * again with its next heartbeat.
   */
  public void cluster(ClusterIdentity cluster, long now) {
    updateSelf(cluster, now);
    peers.values().forEach(entry -> entry.state = entry.state.forgetForeign());
  }

  /**
   * Returns a snapshot of all peers, including those that send heartbeats without being in the
   * {@link PeerSet}.
   */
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

  /**
   * Checks the peers' heartbeat deadlines if one has come due between two regular ticks. An overdue
   * peer is then probed or suspected at once, and not only at the next tick.
   */
  private void checkDeadlines(long now) {
    if (now >= nextCheck) {
      peers.values().forEach(entry -> apply(entry, PeerEvent.TICK, now));
      scheduleCheck();
    }
  }

  /**
   * Computes the earliest time at which any peer has to be probed or suspected. Arriving heartbeats
   * only postpone that time, so it need not be computed again before the next regular tick.
   */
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
    for (Observation observation : step.observations()) {
      output.observed(observation);
    }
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
            peer.needsReply()));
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
      self = new LocalProcess(self.incarnation(), cluster, interval, self.settings());
    }
  }
}
