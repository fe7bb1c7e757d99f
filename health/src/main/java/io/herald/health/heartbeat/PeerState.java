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
 * The state of one peer, changed by the pure function {@link #step}. Times are nanoseconds since
 * this process started.
 *
 * @param listed whether it is a known peer, rather than an unknown sender that has the key
 * @param watched whether this node checks its deadline
 * @param sender the process at this address, and what it said last
 * @param echo the peer's incarnation and sequence number to echo in the next hello
 * @param silence what has happened since its last hello
 */
record PeerState(
    InetSocketAddress address,
    boolean listed,
    boolean watched,
    PeerStatus status,
    Sender sender,
    Echo echo,
    Silence silence) {

  /** A time in the distant past that can be subtracted from any time without overflow. */
  static final long NEVER = Long.MIN_VALUE / 2;

  /** The maximum age of an echo that proves that a process is running now. */
  static final long FRESH_MICROS = 1_000_000;

  /** How long a subscription lasts without being repeated. */
  static final long SUBSCRIPTION_NANOS = 10_000_000_000L;

  /** A process and one of its sequence numbers; both 0 for none. */
  record Echo(long incarnation, long sequence) {
    static final Echo NONE = new Echo(0, 0);
  }

  /**
   * The verified process at an address, as its newest hello describes it.
   *
   * @param retiredIncarnation the previous process, which is never accepted again
   * @param sequence of the newest hello. Each hello carries the full state, so older ones are
   *     ignored
   * @param subscribedUntil when its subscription to this node's hellos expires
   * @param foreignCluster the foreign cluster last reported for it, or {@link ClusterIdentity#NONE}
   */
  record Sender(
      long incarnation,
      long retiredIncarnation,
      long sequence,
      long intervalNanos,
      long subscribedUntil,
      ClusterIdentity foreignCluster) {

    /** No process has been verified yet. */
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
   * The time since the last hello.
   *
   * @param heardAt when that hello arrived, or later if the deadline was extended
   * @param restarted whether a pause of this process has restarted the deadline
   * @param host the TCP probes of the peer's node
   * @param refusedAt when the peer's port was first reported closed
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
     * The first pause restarts the deadline, because the whole machine may have stood still and
     * lost packets. Further ones only postpone it, or a starved speaker would never reach a
     * verdict.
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
   * The result of a step.
   *
   * @param next the new state; the same object if nothing changed
   * @param observations the changes to report, in order
   * @param send whether to send the peer a hello now
   * @param probe whether to probe its node now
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

  /** Returns the number of the verified process, or 0 if there is none yet. */
  long incarnation() {
    return sender.incarnation();
  }

  Step step(PeerEvent event, long now, Self self) {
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

  /** Returns when to probe the peer's node or suspect the peer, unless a hello arrives first. */
  long checkAt(Self self) {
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

  /** Returns whether its port was reported closed since its last hello. */
  boolean isRefused() {
    return silence.refusedAt().isPresent();
  }

  private long deadlineNanos(Self self) {
    return self.settings().deadlineNanos(self.intervalNanos(), sender.intervalNanos());
  }

  private long stalledNanos(Self self) {
    return Math.max(self.settings().stalledDeadline().toNanos(), deadlineNanos(self));
  }

  /** Returns whether the peer is alive, even if it is leaving. */
  boolean isAlive() {
    return status == ALIVE || status == LEAVING;
  }

  /** Returns whether either side watches the other, so that hellos are sent every interval. */
  boolean linked(long now) {
    return watched || sender.subscribedUntil() > now;
  }

  /** Returns whether to ask for a reply: the last hello was unverified, or the port is closed. */
  boolean wantsReply() {
    return echo.incarnation() != incarnation()
        || echo.sequence() != sender.sequence()
        || isRefused();
  }

  /** Returns whether both states have seen the same newest hello, verified or not. */
  boolean hasSameHeartbeatsAs(PeerState other) {
    return sender.sequence() == other.sender.sequence()
        && incarnation() == other.incarnation()
        && echo.equals(other.echo);
  }

  private Step received(Heartbeat heartbeat, long now, Self self) {
    boolean known = heartbeat.incarnation() == incarnation();
    if (heartbeat.incarnation() == self.incarnation()
        || heartbeat.incarnation() == sender.retiredIncarnation()
        || (known && heartbeat.sequence() <= sender.sequence())) {
      return noOutput(this);
    }
    Echo nextEcho = new Echo(heartbeat.incarnation(), heartbeat.sequence());
    // A hello that does not echo our incarnation may be a replay of one for another receiver.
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
        : new Observation.Unknown(address, incarnation());
  }

  /** Only a process that received one of our hellos in the last second can echo its number. */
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

  /** The deadline of a peer starts when it begins to be watched. */
  private Step watch(boolean watch, long now) {
    Silence next =
        watch && !watched && isAlive()
            ? new Silence(now, silence.restarted(), HostProbe.NONE, silence.refusedAt())
            : silence;
    return noOutput(new PeerState(address, listed, watch, status, sender, echo, next));
  }

  private Step tick(long now, Self self) {
    if (!isAlive()) {
      return noOutput(this);
    }
    long silentFor = now - silence.heardAt();
    if (!watched) {
      // An unwatched peer is never suspected, but it must not count as alive forever.
      long limit =
          3 * HeartbeatSettings.IDLE_INTERVAL.toNanos() + self.settings().deadline().toNanos();
      return silentFor > limit
          ? new Step(with(UNKNOWN), List.of(new Observation.Forgotten(address)), false)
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

  /** Causes the peer's foreign cluster to be reported again. */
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
