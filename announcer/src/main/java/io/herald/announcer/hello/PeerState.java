package io.herald.announcer.hello;

import static io.herald.announcer.hello.PeerStatus.ALIVE;
import static io.herald.announcer.hello.PeerStatus.DEAD;
import static io.herald.announcer.hello.PeerStatus.LEAVING;
import static io.herald.announcer.hello.PeerStatus.UNKNOWN;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * The state of one peer, changed by the pure function {@link #step}. Times are nanoseconds since
 * this process started.
 *
 * @param listed whether it is a known peer, rather than an unknown sender that has the key
 * @param watched whether this node checks its deadline
 * @param incarnation the verified process at this address, or 0 if there is none yet
 * @param retiredIncarnation the previous incarnation, which is never accepted again
 * @param highestSequence the highest sequence number received from {@code incarnation}. Each hello
 *     carries the full state, so older ones are ignored
 * @param echo the peer's incarnation and sequence number to echo in the next hello
 * @param heardAt when its last hello arrived, or later if its deadline was extended
 * @param restarted whether a pause of this process has restarted the deadline since that hello
 * @param host the TCP probes of its node since then
 * @param peerIntervalNanos the interval in its last hello
 * @param refusedAt when its port was first reported closed since its last hello, or {@link #NEVER}
 * @param subscribedUntil when its subscription to this node's hellos expires
 * @param foreignCluster the foreign cluster last reported for it, or {@link ClusterIdentity#NONE}
 */
record PeerState(
    InetSocketAddress address,
    boolean listed,
    boolean watched,
    PeerStatus status,
    long incarnation,
    long retiredIncarnation,
    long highestSequence,
    Echo echo,
    long heardAt,
    boolean restarted,
    HostProbe host,
    long peerIntervalNanos,
    long refusedAt,
    long subscribedUntil,
    ClusterIdentity foreignCluster) {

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
        address,
        listed,
        false,
        UNKNOWN,
        0,
        0,
        -1,
        Echo.NONE,
        NEVER,
        false,
        HostProbe.NONE,
        0,
        NEVER,
        NEVER,
        ClusterIdentity.NONE);
  }

  Step step(PeerEvent event, long now, Self self) {
    if (event instanceof PeerEvent.Received received) {
      return received(received.hello(), now, self);
    } else if (event instanceof PeerEvent.PortUnreachable) {
      return refused(now);
    } else if (event instanceof PeerEvent.HostAnswered) {
      return noOutput(host.equals(HostProbe.NONE) ? this : copy().host(host.answered(now)).build());
    } else if (event instanceof PeerEvent.OwnStall stall) {
      return noOutput(isAlive() ? afterOwnStall(stall.nanos(), now) : this);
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
    return refusedAt == NEVER
        ? host.checkAt(heardAt, deadlineNanos(self), stalledNanos(self), self.intervalNanos())
        : refusedAt + HelloSettings.CONFIRM_TIMEOUT.toNanos();
  }

  private long deadlineNanos(Self self) {
    return self.settings().deadlineNanos(self.intervalNanos(), peerIntervalNanos);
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
    return watched || subscribedUntil > now;
  }

  /** Returns whether to ask for a reply: the last hello was unverified, or the port is closed. */
  boolean wantsReply() {
    return !echo.equals(new Echo(incarnation, highestSequence)) || refusedAt != NEVER;
  }

  private Step received(Hello hello, long now, Self self) {
    if (hello.incarnation() == self.incarnation() || hello.incarnation() == retiredIncarnation) {
      return noOutput(this);
    }
    boolean known = hello.incarnation() == incarnation;
    if (known && hello.sequence() <= highestSequence) {
      return noOutput(this);
    }
    // A hello that does not echo our incarnation may be a replay of one for another receiver.
    if (hello.echoIncarnation() != self.incarnation() || !(known || isFresh(hello, now))) {
      return new Step(
          copy().echo(new Echo(hello.incarnation(), hello.sequence())).build(), List.of(), true);
    }
    if (known) {
      return onHello(hello, now, self, List.of());
    }
    PeerState adopted =
        copy().status(UNKNOWN).retiredIncarnation(incarnation).incarnation(hello).build();
    return adopted.onHello(
        hello, now, self, isAlive() ? suspicion(Suspicion.NEW_INCARNATION) : List.of());
  }

  /** Only a process that received one of our hellos in the last second can echo its number. */
  private static boolean isFresh(Hello hello, long now) {
    long age = now / 1000 - hello.echoSequence();
    return age >= -1000 && age <= FRESH_MICROS;
  }

  private Step onHello(Hello hello, long now, Self self, List<Observation> before) {
    List<Observation> observations = before;
    PeerStatus newStatus = hello.leaving() ? LEAVING : ALIVE;
    if (newStatus != status) {
      observations = with(observations, hello.leaving() ? leaving() : alive());
    }
    ClusterIdentity other =
        hello.cluster().isForeignTo(self.cluster()) ? hello.cluster() : ClusterIdentity.NONE;
    if (!other.equals(foreignCluster) && !other.equals(ClusterIdentity.NONE)) {
      observations = with(observations, new Observation.ForeignCluster(address, other));
    }
    PeerState next =
        new PeerState(
            address,
            listed,
            watched,
            newStatus,
            incarnation,
            retiredIncarnation,
            hello.sequence(),
            new Echo(hello.incarnation(), hello.sequence()),
            now,
            false,
            HostProbe.NONE,
            hello.intervalMillis() * 1_000_000L,
            NEVER,
            hello.subscribe() ? now + SUBSCRIPTION_NANOS : NEVER,
            other);
    return new Step(next, observations, hello.answer());
  }

  private Step refused(long now) {
    if (!watched || !isAlive()) {
      return noOutput(this);
    }
    return refusedAt == NEVER
        ? new Step(copy().refusedAt(now).build(), List.of(), true)
        : suspect(Suspicion.PORT_UNREACHABLE);
  }

  /**
   * The first pause restarts the deadline, because the whole machine may have stood still and lost
   * packets. Further ones only postpone it, or a starved speaker would never reach a verdict.
   */
  private PeerState afterOwnStall(long nanos, long now) {
    Builder next =
        restarted
            ? copy().heardAt(Math.min(heardAt + nanos, now)).host(host.postponed(nanos, now))
            : copy().heardAt(now);
    return next.restarted(true).refusedAt(NEVER).build();
  }

  private Step watch(boolean watch, long now) {
    Builder next = copy().watched(watch);
    return noOutput(watch && !watched && isAlive() ? next.heardAt(now).build() : next.build());
  }

  private Step tick(long now, Self self) {
    if (!isAlive()) {
      return noOutput(this);
    }
    long silence = now - heardAt;
    if (!watched) {
      // An unwatched peer is never suspected, but it must not count as alive forever.
      boolean forget =
          silence
              > 3 * HelloSettings.IDLE_INTERVAL.toNanos() + self.settings().deadline().toNanos();
      return forget
          ? new Step(
              copy().status(UNKNOWN).build(), List.of(new Observation.Forgotten(address)), false)
          : noOutput(this);
    }
    if (refusedAt != NEVER) {
      return now < checkAt(self) ? noOutput(this) : suspect(Suspicion.PORT_UNREACHABLE);
    }
    boolean probe = host.isDue(now, heardAt, deadlineNanos(self), self.intervalNanos());
    PeerState asked = probe ? copy().host(host.sent(now)).build() : this;
    if (now < asked.checkAt(self)) {
      return new Step(asked, List.of(), false, probe);
    }
    boolean stalled = silence >= stalledNanos(self) && host.answeredAt() != NEVER;
    return suspect(stalled ? Suspicion.STALLED : Suspicion.SILENT);
  }

  private Step suspect(Suspicion reason) {
    PeerState suspected = copy().status(DEAD).refusedAt(NEVER).host(HostProbe.NONE).build();
    return new Step(suspected, suspicion(reason), false);
  }

  private List<Observation> suspicion(Suspicion reason) {
    return List.of(new Observation.Suspected(address, incarnation, reason));
  }

  private Observation alive() {
    return listed
        ? new Observation.Alive(address, incarnation)
        : new Observation.Unknown(address, incarnation);
  }

  private Observation leaving() {
    return new Observation.Leaving(address, incarnation);
  }

  private static Step noOutput(PeerState next) {
    return new Step(next, List.of(), false);
  }

  private static List<Observation> with(List<Observation> observations, Observation more) {
    List<Observation> all = new ArrayList<>(observations);
    all.add(more);
    return List.copyOf(all);
  }

  /** Causes the peer's foreign cluster to be reported again. */
  PeerState forgetForeign() {
    return copy().foreignCluster(ClusterIdentity.NONE).build();
  }

  private Builder copy() {
    return new Builder(this);
  }

  /** Builds a copy with some components changed. */
  private static final class Builder {
    private final PeerState from;
    private boolean watched;
    private PeerStatus status;
    private long incarnation;
    private long retiredIncarnation;
    private Echo echo;
    private long heardAt;
    private boolean restarted;
    private HostProbe host;
    private long refusedAt;
    private ClusterIdentity foreignCluster;

    Builder(PeerState from) {
      this.from = from;
      watched = from.watched;
      status = from.status;
      incarnation = from.incarnation;
      retiredIncarnation = from.retiredIncarnation;
      echo = from.echo;
      heardAt = from.heardAt;
      restarted = from.restarted;
      host = from.host;
      refusedAt = from.refusedAt;
      foreignCluster = from.foreignCluster;
    }

    Builder watched(boolean value) {
      watched = value;
      return this;
    }

    Builder status(PeerStatus value) {
      status = value;
      return this;
    }

    Builder incarnation(Hello hello) {
      incarnation = hello.incarnation();
      return this;
    }

    Builder retiredIncarnation(long value) {
      retiredIncarnation = value;
      return this;
    }

    Builder echo(Echo value) {
      echo = value;
      return this;
    }

    /** Also discards the results of earlier TCP probes. */
    Builder heardAt(long value) {
      heardAt = value;
      host = HostProbe.NONE;
      return this;
    }

    Builder restarted(boolean value) {
      restarted = value;
      return this;
    }

    Builder host(HostProbe value) {
      host = value;
      return this;
    }

    Builder refusedAt(long value) {
      refusedAt = value;
      return this;
    }

    Builder foreignCluster(ClusterIdentity value) {
      foreignCluster = value;
      return this;
    }

    PeerState build() {
      return new PeerState(
          from.address,
          from.listed,
          watched,
          status,
          incarnation,
          retiredIncarnation,
          from.highestSequence,
          echo,
          heardAt,
          restarted,
          host,
          from.peerIntervalNanos,
          refusedAt,
          from.subscribedUntil,
          foreignCluster);
    }
  }
}
