package io.herald.speaker.simulation.kubernetes;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.kubernetes.client.KubernetesSettings.LeaseSettings;
import io.herald.model.api.AllocatorLease;
import io.herald.speaker.allocation.AllocatorWiring;
import io.herald.speaker.simulation.Bug;
import io.herald.speaker.simulation.World;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to hold the allocator's Lease, with the rules of {@code KubernetesLease} and the
 * shipped timing. That class blocks in its requests, so it cannot run in virtual time.
 */
final class SimulatedLease implements AllocatorLease {
  /**
   * The Lease object.
   *
   * @param holder a node's name, or an empty string
   * @param writes stands for the resource version and the time of the last renewal
   */
  record Stored(String holder, long term, long writes) {
    static final Stored NONE = new Stored("", 0, 0);
  }

  private final World world;
  private final ApiServer server;
  private final SimulatedApi connection;
  private final String identity;
  private final long duration;
  private final long interval;
  private final long renewDeadline;

  private Listener listener;
  private Set<String> stopped = Set.of();
  private @Nullable Stored seen;
  private long seenSince;
  private long lastAnswer;
  private boolean overdue;
  private boolean holderIsSlow;
  private boolean holderHasStopped;
  private long term;
  private long termFloor;
  private long until;
  private boolean finished;

  /** Counts the scheduled requests, so that only the latest one is sent. */
  private int turns;

  SimulatedLease(World world, SimulatedApi connection, String identity) {
    this.world = world;
    this.connection = connection;
    this.identity = identity;
    server = world.kubernetes.api;
    LeaseSettings settings = AllocatorWiring.kubernetesSettings(world.settings).lease();
    duration = settings.duration().toNanos();
    interval = settings.renewInterval().toNanos();
    renewDeadline = duration - settings.margin().toNanos();
  }

  @Override
  public void contend(Set<String> stoppedSpeakers, Listener target) {
    stopped = stoppedSpeakers;
    listener = target;
    lastAnswer = world.now;
    poll();
  }

  private void poll() {
    connection.request(() -> server.lease, this::onRead, this::onUnreadable);
  }

  private void onRead(Stored found) {
    boolean before = isUncontested();
    if (!found.equals(seen)) {
      holderHasStopped = seen == null && stopped.contains(found.holder());
      seen = found;
      seenSince = world.now;
    }
    lastAnswer = world.now;
    boolean free = found.holder().isEmpty() || found.holder().equals(identity);
    long untilFree = free ? 0 : seenSince + duration - world.now;
    long untilOverdue = Math.min(untilFree, seenSince + interval / 10 * 13 - world.now);
    holderIsSlow |= overdue && untilOverdue > 0;
    overdue = (holderIsSlow ? untilFree : untilOverdue) <= 0;
    if (isUncontested() && !before) {
      listener.onUncontested();
    }
    if (untilFree <= 0) {
      write(found, Math.max(found.term(), termFloor) + 1);
    } else {
      next(Math.min(overdue || holderIsSlow ? untilFree : untilOverdue, jittered()), this::poll);
    }
  }

  private void onUnreadable() {
    if (world.now - lastAnswer > duration) {
      overdue = false;
      holderHasStopped = false;
    }
    next(jittered(), this::poll);
  }

  private void renew() {
    if (!isHeld() && world.now - lastAnswer > 2 * duration + 5000 * MS) {
      lose("it was not renewed in time");
    } else {
      write(seen, termFloor >= term ? termFloor + 1 : term);
    }
  }

  private void write(Stored before, long nextTerm) {
    long sent = world.now;
    Stored next = new Stored(identity, nextTerm, before.writes() + 1);
    connection.request(
        () -> {
          if (server.lease.equals(before) && !server.refusesWrites) {
            server.lease = next;
          }
          return server.lease;
        },
        found -> onWritten(next, found, sent),
        () -> next(term > 0 ? interval / 10 : jittered(), term > 0 ? this::renew : this::poll));
  }

  private void onWritten(Stored written, Stored found, long sent) {
    lastAnswer = world.now;
    if (found.equals(written)) {
      boolean acquired = term == 0;
      seen = found;
      term = found.term();
      until = sent + renewDeadline;
      next(sent + interval + world.random.nextLong(interval / 10) - world.now, this::renew);
      if (acquired) {
        world.note(identity, "acquires the Lease for term " + term);
        listener.onAcquired(term);
      }
    } else if (term == 0) {
      next(jittered(), this::poll);
    } else if (found.holder().equals(identity)) {
      seen = found;
      next(interval / 2, this::renew);
    } else {
      lose("it was taken by " + found.holder());
    }
  }

  private void lose(String reason) {
    if (world.bug != Bug.LEASE_IGNORED) {
      abandon();
      listener.onLost(reason);
    }
  }

  private long jittered() {
    return interval - world.random.nextLong(interval / 5);
  }

  private void next(long delay, Runnable request) {
    int turn = ++turns;
    connection.later(
        Math.max(0, delay),
        () -> {
          if (turn == turns && !finished) {
            request.run();
          }
        });
  }

  @Override
  public boolean isHeld() {
    return term > 0 && (world.now < until || world.bug == Bug.LEASE_IGNORED);
  }

  @Override
  public long term() {
    return term;
  }

  @Override
  public boolean isUncontested() {
    return !finished && (term > 0 || overdue || holderHasStopped);
  }

  @Override
  public void raiseTermAbove(long floor) {
    termFloor = floor;
    if (term > 0 && term <= floor) {
      next(0, this::renew);
    }
  }

  @Override
  public void close() {
    Stored stored = server.lease;
    if (stored.holder().equals(identity) && stored.term() == term && connection.canWrite()) {
      server.lease = new Stored("", term, stored.writes() + 1);
    }
    abandon();
  }

  @Override
  public void abandon() {
    finished = true;
    term = 0;
  }
}
