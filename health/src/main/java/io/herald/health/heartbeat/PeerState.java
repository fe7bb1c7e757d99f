package io.herald.health.heartbeat;

import static io.herald.health.heartbeat.PeerStatus.ALIVE;
import static io.herald.health.heartbeat.PeerStatus.DEAD;
import static io.herald.health.heartbeat.PeerStatus.LEAVING;
import static io.herald.health.heartbeat.PeerStatus.UNKNOWN;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * The failure detector for one peer. It is an immutable state machine: {@link #step} takes an event
 * and returns the next state and what to send and report. Times are nanoseconds since this process
 * started.
 *
 * <p>Each process has a random ID, its <i>incarnation</i>. A watched peer that has been alive is
 * suspected on any of four signs, listed fastest first with the default times:
 *
 * <ol>
 *   <li><b>A new incarnation.</b> Heartbeats from a new process show that the old one is dead.
 *   <li><b>A closed port.</b> An ICMP error or a refused connection arrives. Neither is
 *       authenticated, so another heartbeat is sent at once. The peer is suspected after a second
 *       error, or after {@link HeartbeatSettings#CONFIRM_TIMEOUT} without a reply.
 *   <li><b>Silence.</b> After about 100 ms without a heartbeat, the peer's node is probed by TCP.
 *       If neither the peer nor its kernel answers by 208 ms, the node has lost its power or its
 *       link.
 *   <li><b>A stall.</b> The kernel accepts the TCP probes, but the process stays silent for 1.5 s,
 *       as in a long garbage collection.
 * </ol>
 *
 * <p>The next valid heartbeat clears a suspicion, so forged ICMP has no lasting effect. A peer from
 * which no heartbeat has ever arrived stays unknown, because a firewall looks the same.
 *
 * <p>A replayed heartbeat cannot keep a dead peer alive. Each heartbeat must echo this process's
 * incarnation and have a higher sequence number than the last. A new incarnation is <i>verified</i>
 * only when it also echoes a sequence number that this process sent within {@link #FRESH_MICROS},
 * and the incarnation that it replaces is never accepted again. An attacker who can hold datagrams
 * back can deliver them late, but controls the network anyway.
 *
 * @param listed whether the peer is in this speaker's {@link PeerSet}, rather than an unknown
 *     sender that has the key
 * @param watched whether this speaker checks the deadline for the peer's heartbeats
 * @param sender the verified process at this address, as its newest heartbeat describes it
 * @param echo the peer's incarnation and sequence number, to echo in the next heartbeat to it
 * @param silence what has happened since the peer's last heartbeat
 */
record PeerState(
    InetSocketAddress address,
    boolean listed,
    boolean watched,
    PeerStatus status,
    Sender sender,
    Echo echo,
    Silence silence) {

  /**
   * The time of an event that has not happened. It lies in the distant past, and can be subtracted
   * from any time without overflow.
   */
  static final long NEVER = Long.MIN_VALUE / 2;

  /**
   * The maximum age of the sequence number that a new peer process must echo to be accepted.
   * Echoing such a recent number shows that the heartbeat is not a replay.
   */
  static final long FRESH_MICROS = 1_000_000;

  /**
   * How long this speaker keeps sending a heartbeat in every interval to a peer that has asked for
   * that with the {@code subscribe} flag, if the peer does not ask again.
   */
  static final long SUBSCRIPTION_NANOS = 10_000_000_000L;

  /**
   * The incarnation (random process ID) and the sequence number of a datagram from a peer. Both are
   * 0 if none has arrived.
   */
  record Echo(long incarnation, long sequence) {
    static final Echo NONE = new Echo(0, 0);
  }

  /**
   * The process that runs at a peer's address, as its newest accepted heartbeat describes it.
   *
   * @param retiredIncarnation the random ID of the previous process there, whose heartbeats are
   *     never accepted again
   * @param sequence the sequence number of the newest heartbeat. Each heartbeat carries the
   *     sender's full state, so older ones are ignored
   * @param subscribedUntil when the peer's request for a heartbeat in every interval expires
   * @param foreignCluster the peer's Akka cluster if that has been reported as different from this
   *     speaker's, otherwise {@link ClusterIdentity#NONE}
   */
  record Sender(
      long incarnation,
      long retiredIncarnation,
      long sequence,
      long intervalNanos,
      long subscribedUntil,
      ClusterIdentity foreignCluster) {

    /** The placeholder for a peer's process until the first heartbeat from it has been accepted. */
    static final Sender NONE = new Sender(0, 0, -1, 0, NEVER, ClusterIdentity.NONE);

    Sender after(Heartbeat heartbeat, ClusterIdentity foreign, long now) {
      return new Sender(
          heartbeat.incarnation(),
          heartbeat.incarnation() == incarnation ? retiredIncarnation : incarnation,
          heartbeat.sequence(),
          heartbeat.intervalMillis() * 1_000_000L,
          heartbeat.subscribe() ? now + SUBSCRIPTION_NANOS : NEVER,
          foreign);
    }

    Sender withoutForeignCluster() {
      return new Sender(
          incarnation,
          retiredIncarnation,
          sequence,
          intervalNanos,
          subscribedUntil,
          ClusterIdentity.NONE);
    }
  }

  /**
   * What has happened since a peer's last heartbeat.
   *
   * @param heardAt when that heartbeat arrived, or a later time if the deadline has been extended
   * @param restarted whether a pause of this process has already restarted the deadline once
   * @param host the TCP probes that have been sent to the peer's node
   * @param refusedAt when an ICMP error or a refused connection first showed the peer's port closed
   */
  record Silence(long heardAt, boolean restarted, HostProbe host, OptionalLong refusedAt) {

    static Silence since(long heardAt) {
      return new Silence(heardAt, false, HostProbe.NONE, OptionalLong.empty());
    }

    Silence withHost(HostProbe next) {
      return new Silence(heardAt, restarted, next, refusedAt);
    }

    Silence withRefusal(OptionalLong at) {
      return new Silence(heardAt, restarted, host, at);
    }

    /**
     * Extends the peer's deadline after this process was paused for {@code nanos}. The first pause
     * since the peer's last heartbeat restarts the deadline, because the whole machine may have
     * stood still and lost packets. Each further pause adds only its own length, because a speaker
     * that is paused again and again would otherwise never detect a failure.
     */
    Silence afterOwnStall(long nanos, long now) {
      return restarted
          ? new Silence(
              Math.min(heardAt + nanos, now),
              true,
              host.postponed(nanos, now),
              OptionalLong.empty())
          : new Silence(now, true, HostProbe.NONE, OptionalLong.empty());
    }
  }

  /**
   * The result of applying one event to a peer's state.
   *
   * @param next the new state, which is the same object if nothing changed
   * @param observations the changes to report, in order
   * @param send whether to send the peer a heartbeat now
   * @param probe whether to probe the peer's node by TCP now
   */
  record Step(PeerState next, List<Observation> observations, boolean send, boolean probe) {
    Step(PeerState next, List<Observation> observations, boolean send) {
      this(next, observations, send, false);
    }
  }

  static PeerState initial(InetSocketAddress address, boolean listed) {
    return new PeerState(
        address, listed, false, UNKNOWN, Sender.NONE, Echo.NONE, Silence.since(NEVER));
  }

  /**
   * Returns the random ID of the peer's current process, or 0 if no heartbeat from it has been
   * accepted yet.
   */
  long incarnation() {
    return sender.incarnation();
  }

  Step step(PeerEvent event, long now, LocalProcess self) {
    if (event instanceof PeerEvent.Received received) {
      return received(received.heartbeat(), now, self);
    } else if (event instanceof PeerEvent.PortUnreachable) {
      return refused(now);
    } else if (event instanceof PeerEvent.HostAnswered) {
      HostProbe host = silence.host();
      return noOutput(
          host.equals(HostProbe.NONE) ? this : with(silence.withHost(host.answered(now))));
    } else if (event instanceof PeerEvent.OwnStall stall) {
      return noOutput(isAlive() ? with(silence.afterOwnStall(stall.nanos(), now)) : this);
    } else if (event instanceof PeerEvent.Watch watch) {
      return watch(watch.watched(), now);
    }
    return tick(now, self);
  }

  /**
   * Returns when to probe the peer's node or to suspect the peer, unless a heartbeat arrives first.
   * Returns {@code Long.MAX_VALUE} if the peer is not watched or not alive.
   */
  long checkAt(LocalProcess self) {
    if (!watched || !isAlive()) {
      return Long.MAX_VALUE;
    }
    return isRefused()
        ? silence.refusedAt().getAsLong() + HeartbeatSettings.CONFIRM_TIMEOUT.toNanos()
        : silence
            .host()
            .checkAt(
                silence.heardAt(), deadlineNanos(self), stalledNanos(self), self.intervalNanos());
  }

  /**
   * Returns whether an ICMP error or a refused connection has shown the peer's port closed since
   * its last heartbeat.
   */
  boolean isRefused() {
    return silence.refusedAt().isPresent();
  }

  private long deadlineNanos(LocalProcess self) {
    return self.settings().deadlineNanos(self.intervalNanos(), sender.intervalNanos());
  }

  private long stalledNanos(LocalProcess self) {
    return Math.max(self.settings().stalledDeadline().toNanos(), deadlineNanos(self));
  }

  /** Returns whether the peer is alive, even if it is leaving. */
  boolean isAlive() {
    return status == ALIVE || status == LEAVING;
  }

  /**
   * Returns whether this speaker watches the peer or the peer watches this speaker. In both cases
   * the peer gets a heartbeat in every interval rather than once per {@link
   * HeartbeatSettings#IDLE_INTERVAL}.
   */
  boolean linked(long now) {
    return watched || sender.subscribedUntil() > now;
  }

  /**
   * Returns whether the next heartbeat should ask the peer for an immediate reply. A reply is
   * needed if the peer's last heartbeat might have been a replay, or if its port has been reported
   * closed.
   */
  boolean needsReply() {
    return echo.incarnation() != incarnation()
        || echo.sequence() != sender.sequence()
        || isRefused();
  }

  /**
   * Returns whether this state and {@code other} record the same newest heartbeat from the peer.
   * Comparing the states before and after a heartbeat shows whether it was ignored as a duplicate
   * or a replay.
   */
  boolean hasSameHeartbeatsAs(PeerState other) {
    return sender.sequence() == other.sender.sequence()
        && incarnation() == other.incarnation()
        && echo.equals(other.echo);
  }

  private Step received(Heartbeat heartbeat, long now, LocalProcess self) {
    boolean known = heartbeat.incarnation() == incarnation();
    if (heartbeat.incarnation() == self.incarnation()
        || heartbeat.incarnation() == sender.retiredIncarnation()
        || (known && heartbeat.sequence() <= sender.sequence())) {
      return noOutput(this);
    }
    Echo nextEcho = new Echo(heartbeat.incarnation(), heartbeat.sequence());
    // Reply to the heartbeat without accepting it if it may be a replay: it does not echo this
    // process's random ID, or it comes from a new process and echoes no recent sequence number. The
    // reply gives a live peer the values to echo.
    if (heartbeat.echoIncarnation() != self.incarnation() || !(known || isFresh(heartbeat, now))) {
      return new Step(
          new PeerState(address, listed, watched, status, sender, nextEcho, silence),
          List.of(),
          true);
    }
    ClusterIdentity foreign =
        heartbeat.cluster().isForeignTo(self.cluster())
            ? heartbeat.cluster()
            : ClusterIdentity.NONE;
    PeerState next =
        new PeerState(
            address,
            listed,
            watched,
            heartbeat.leaving() ? LEAVING : ALIVE,
            sender.after(heartbeat, foreign, now),
            nextEcho,
            Silence.since(now));
    return new Step(next, changesTo(next), heartbeat.answer());
  }

  private List<Observation> changesTo(PeerState next) {
    List<Observation> observations = new ArrayList<>();
    boolean replaced = next.incarnation() != incarnation();
    if (replaced && isAlive()) {
      observations.add(
          new Observation.Suspected(address, incarnation(), Suspicion.NEW_INCARNATION));
    }
    if (replaced || next.status != status) {
      observations.add(next.presence());
    }
    ClusterIdentity foreign = next.sender.foreignCluster();
    if (!foreign.equals(sender.foreignCluster()) && !foreign.equals(ClusterIdentity.NONE)) {
      observations.add(new Observation.ForeignCluster(address, foreign));
    }
    return observations;
  }

  private Observation presence() {
    if (status == LEAVING) {
      return new Observation.Leaving(address, incarnation());
    }
    return listed
        ? new Observation.Alive(address, incarnation())
        : new Observation.Unlisted(address, incarnation());
  }

  /**
   * Returns whether the heartbeat echoes a sequence number that this process sent within {@link
   * #FRESH_MICROS}. Only a running peer can do that, so such a heartbeat is not an old one
   * replayed.
   */
  private static boolean isFresh(Heartbeat heartbeat, long now) {
    long age = now / 1000 - heartbeat.echoSequence();
    return age >= -1000 && age <= FRESH_MICROS;
  }

  private Step refused(long now) {
    if (!watched || !isAlive()) {
      return noOutput(this);
    }
    return isRefused()
        ? suspect(Suspicion.PORT_UNREACHABLE)
        : new Step(with(silence.withRefusal(OptionalLong.of(now))), List.of(), true);
  }

  /**
   * Starts or stops checking the peer's deadline. The deadline starts from now when watching
   * begins, because an unwatched peer may have sent heartbeats only once per {@link
   * HeartbeatSettings#IDLE_INTERVAL}.
   */
  private Step watch(boolean watch, long now) {
    Silence next =
        watch && !watched && isAlive()
            ? new Silence(now, silence.restarted(), HostProbe.NONE, silence.refusedAt())
            : silence;
    return noOutput(new PeerState(address, listed, watch, status, sender, echo, next));
  }

  private Step tick(long now, LocalProcess self) {
    if (!isAlive()) {
      return noOutput(this);
    }
    long silentFor = now - silence.heardAt();
    if (!watched) {
      // Reset an unwatched peer to unknown after three of its slow heartbeats are missing. Such a
      // peer is never suspected, but it must not count as alive forever.
      long limit =
          3 * HeartbeatSettings.IDLE_INTERVAL.toNanos() + self.settings().deadline().toNanos();
      return silentFor > limit
          ? new Step(with(UNKNOWN), List.of(new Observation.Expired(address)), false)
          : noOutput(this);
    }
    if (isRefused()) {
      return now < checkAt(self) ? noOutput(this) : suspect(Suspicion.PORT_UNREACHABLE);
    }
    HostProbe host = silence.host();
    boolean probe = host.isDue(now, silence.heardAt(), deadlineNanos(self), self.intervalNanos());
    PeerState asked = probe ? with(silence.withHost(host.sent(now))) : this;
    if (now < asked.checkAt(self)) {
      return new Step(asked, List.of(), false, probe);
    }
    boolean stalled = silentFor >= stalledNanos(self) && host.answeredAt() != NEVER;
    return suspect(stalled ? Suspicion.STALLED : Suspicion.SILENT);
  }

  private Step suspect(Suspicion reason) {
    PeerState suspected =
        with(DEAD).with(silence.withHost(HostProbe.NONE).withRefusal(OptionalLong.empty()));
    return new Step(
        suspected, List.of(new Observation.Suspected(address, incarnation(), reason)), false);
  }

  private static Step noOutput(PeerState next) {
    return new Step(next, List.of(), false);
  }

  /**
   * Returns this state without the record that the peer belongs to another Akka cluster. If the
   * peer still does, its next heartbeat reports that again.
   */
  PeerState forgetForeign() {
    return new PeerState(
        address, listed, watched, status, sender.withoutForeignCluster(), echo, silence);
  }

  private PeerState with(Silence next) {
    return new PeerState(address, listed, watched, status, sender, echo, next);
  }

  private PeerState with(PeerStatus next) {
    return new PeerState(address, listed, watched, next, sender, echo, silence);
  }
}
