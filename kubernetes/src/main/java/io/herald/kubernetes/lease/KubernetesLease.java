package io.herald.kubernetes.lease;

import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.ApiProblem;
import io.herald.kubernetes.client.KubernetesSettings;
import io.herald.kubernetes.client.KubernetesSettings.LeaseSettings;
import io.herald.kubernetes.lease.LeaseState.Acquiring;
import io.herald.kubernetes.lease.LeaseState.Candidate;
import io.herald.kubernetes.lease.LeaseState.Finished;
import io.herald.kubernetes.lease.LeaseState.Holding;
import io.herald.kubernetes.lease.LeaseState.Observed;
import io.herald.kubernetes.lease.LeaseState.Refused;
import io.herald.kubernetes.lease.LeaseState.Step;
import io.herald.kubernetes.lease.LeaseState.Unreachable;
import io.herald.kubernetes.lease.LeaseState.Waiting;
import io.herald.model.api.AllocatorLease;
import io.herald.model.threads.Loop;
import io.herald.model.threads.Progress;
import io.kubernetes.client.openapi.ApiException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Leader election on a Kubernetes Lease. An instance runs on one thread and acquires the Lease at
 * most once.
 *
 * <p><b>Never two holders.</b> No other machine's clock is trusted. The holder counts from the
 * moment it <em>sent</em> its last successful renewal, and stops a safety margin before the Lease
 * expires, even if the API server does not answer. Other candidates count from the moment they
 * <em>saw</em> the Lease change, and acquire it when it has not changed for its whole duration.
 * Every write carries a resource version, so only one of two concurrent attempts succeeds.
 *
 * <p><b>Late renewals.</b> A holder whose renewals fail stops writing in time, but keeps trying to
 * renew. If a renewal then succeeds, no other process has held the Lease, so the term continues.
 * Otherwise an overloaded API server would have to list every object again after each delay.
 *
 * <p><b>Terms.</b> Each acquisition, even by the previous holder, increments {@code
 * leaseTransitions}, so that no term number is used twice. Old numbers come back if etcd is
 * restored or the Lease is deleted; the allocator then calls {@link #raiseTermAbove}.
 *
 * <p><b>Without writes.</b> Reading the Lease is enough to see whether another process renews it. A
 * holder that seemed overdue and then renewed is slow, so from then on holders get the whole
 * duration before the Lease counts as {@linkplain #isUncontested uncontested}.
 *
 * <p><b>Single use.</b> A process that finds its own identity in the Lease acquires it at once,
 * because the entry is from its previous run. That run must have ended, so an instance that has
 * lost the Lease never acquires it again, and a new instance must be created.
 */
public final class KubernetesLease implements AllocatorLease {

  private static final Logger log = LoggerFactory.getLogger(KubernetesLease.class);

  /** This is longer than a transient failure lasts. */
  private static final Duration PROBLEM_TIMEOUT = Duration.ofSeconds(30);

  /** How long {@link #close} waits for the thread, and for a server that may be down. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private final LeaseSettings settings;
  private final LeaseTimes times;
  private final Duration closeTimeout;
  private final LeaseSteps steps;
  private final LeaseObject lease;
  private final Loop loop = new Loop("herald-lease", this::round);

  /** Only the Lease's thread changes it, except that any thread may finish it. */
  private final AtomicReference<LeaseState> state =
      new AtomicReference<>(
          new LeaseState.Starting(
              new Observed(LeaseView.NONE, 0, System.nanoTime(), false, false)));

  private volatile @Nullable Listener listener;
  private volatile String inheritedNote = "";
  private volatile @Nullable String note;

  /** The term's number must be above this. */
  private volatile long termFloor;

  public KubernetesLease(ApiConnection connection, KubernetesSettings settings) {
    this(connection, settings, CLOSE_TIMEOUT);
  }

  KubernetesLease(ApiConnection connection, KubernetesSettings settings, Duration closeTimeout) {
    this.closeTimeout = closeTimeout;
    this.settings = settings.lease();
    this.times = new LeaseTimes(this.settings);
    this.lease = new LeaseObject(connection, settings.namespace(), this.settings.name());
    this.steps = new LeaseSteps(lease, settings.namespace(), this.settings);
  }

  @Override
  public void contend(Listener target) {
    listener = target;

    loop.start();
  }

  @Override
  public void raiseTermAbove(long floor) {
    termFloor = floor;
    if (term() > 0 && term() <= floor) {
      loop.wake();
    }
  }

  @Override
  public long term() {
    return state.get() instanceof Holding held ? held.term() : 0;
  }

  @Override
  public boolean isUncontested() {
    return isUncontested(state.get());
  }

  private static boolean isUncontested(LeaseState state) {
    return state instanceof Holding
        || (state instanceof Candidate candidate && candidate.observed().uncontested());
  }

  @Override
  public boolean isHeld() {
    return nanosLeft() > 0;
  }

  /**
   * Returns how long a write that starts now may take, or zero if the Lease is not held. No other
   * process can acquire the Lease in that time.
   */
  public Duration remainingTime() {
    long left = nanosLeft();
    return left <= 0 ? Duration.ZERO : times.writeGrace().plusNanos(left);
  }

  private long nanosLeft() {
    return state.get() instanceof Holding held ? held.nanosLeft() : 0;
  }

  /** Returns whether {@link #contend} was called. From then on only the holder may write. */
  public boolean isContending() {
    return listener != null;
  }

  /** Returns the note that the previous holder {@linkplain #leave left}, which may be empty. */
  public String inheritedNote() {
    return inheritedNote;
  }

  /** Sets a note for the next holder. It is written with the next renewal. */
  public void leave(String text) {
    note = text;
  }

  /**
   * Returns why the Lease can never be held through this connection, such as an internal error or a
   * persistent refusal. The text is empty if there is no such problem.
   */
  public String problem() {
    LeaseState now = state.get();
    if (now instanceof Finished finished) {
      return finished.problem();
    } else if (now instanceof Refused refused
        && System.nanoTime() - refused.since() >= PROBLEM_TIMEOUT.toNanos()) {
      return "the API refuses the Lease " + lease + ": " + refused.reason();
    }
    return loop.problem(PROBLEM_TIMEOUT.plus(times.maxSilence()));
  }

  /** Returns whether the API does not let this process read the Lease. */
  public boolean isForbidden() {
    return state.get() instanceof Refused;
  }

  private void round(Progress progress) {
    LeaseState now = state.get();
    if (now instanceof Finished) {
      loop.close();
      return;
    }
    try {
      Step step = step(now);
      moveTo(now, step.next());
      progress.markIdle();
      pause(step.pause());
    } catch (RuntimeException | Error e) {
      // A failing listener or a malformed object must not stop the renewals silently.
      if (state.get() instanceof Holding held) {
        moveTo(held, new Finished("internal error: " + e, "renewing the Lease failed: " + e));
      }
      throw e;
    }
  }

  private Step step(LeaseState now) {
    if (now instanceof Holding held) {
      return steps.renew(held, termFloor, note);
    }
    return now instanceof Acquiring free
        ? steps.acquire(free, termFloor)
        : steps.poll((Candidate) now);
  }

  /** Changes the state and tells the listener, unless the instance was closed in the meantime. */
  private void moveTo(LeaseState before, LeaseState next) {
    if (next instanceof Candidate candidate && candidate.observed().view().seen() != null) {
      inheritedNote = candidate.observed().view().seen().note();
    }
    if (!state.compareAndSet(before, next)) {
      return;
    }
    Listener target = Objects.requireNonNull(listener);
    if (next instanceof Finished finished) {
      logReason(
          log.atWarn().addKeyValue("term", ((Holding) before).term()),
          finished.reason(),
          "lost the Lease");
      target.onLost(finished.reason());
    } else if (next instanceof Holding held && before instanceof Holding earlier) {
      logRenewal(earlier, held);
    } else if (next instanceof Holding held) {
      log.atInfo()
          .addKeyValue("lease", lease)
          .addKeyValue("term", held.term())
          .log("acquired the Lease");
      target.onAcquired(held.term());
    } else {
      logObstacle(before, next);
      if (isUncontested(next) && !isUncontested(before)) {
        target.onUncontested();
      }
    }
  }

  private void logRenewal(Holding before, Holding next) {
    if (next.lapsed() && !before.lapsed()) {
      logReason(
          log.atWarn(), next.whyExpired(), "nothing is written until the Lease is renewed again");
    } else if (before.lapsed() && !next.lapsed()) {
      log.atInfo()
          .addKeyValue("lease", lease)
          .addKeyValue("term", next.term())
          .log("renewed the Lease after it had expired");
    }
  }

  private void logObstacle(LeaseState before, LeaseState next) {
    if (next instanceof Waiting waiting && !(before instanceof Waiting)) {
      logReason(log.atInfo(), "held by " + waiting.holder(), "waiting for the Lease");
    } else if (next instanceof Unreachable unreachable && !(before instanceof Unreachable)) {
      logReason(log.atWarn(), unreachable.reason(), "cannot determine who holds the Lease");
    } else if (next instanceof Refused refused && !(before instanceof Refused)) {
      logReason(log.atError(), refused.reason(), "the API refuses the Lease");
    }
  }

  /** Returns early on {@link #close} or {@link #raiseTermAbove}. An extra poll is harmless. */
  private static void pause(long millis) {
    LockSupport.parkNanos(millis * 1_000_000);
    if (Thread.interrupted()) {
      log.trace("woken");
    }
  }

  /** Leaves the election for good, and returns the last state. */
  private LeaseState finish() {
    return state.getAndUpdate(now -> now instanceof Finished ? now : new Finished("closed", ""));
  }

  private void logReason(LoggingEventBuilder line, String reason, String message) {
    line.addKeyValue("lease", lease).addKeyValue("reason", reason).log(message);
  }

  @Override
  public void close() {
    LeaseState last = finish();
    if (end() && last instanceof Holding held) {
      release(held);
    }
  }

  /** Stops without releasing the Lease, so that others must wait until it expires. */
  public void abandon() {
    finish();
    end();
  }

  /** Stops the thread, and returns whether it ended with no request in flight. */
  private boolean end() {
    loop.close();
    return loop.join(closeTimeout);
  }

  private void release(Holding last) {
    try {
      LeaseRecord now = lease.get(closeTimeout);
      if (now.holder().equals(settings.identity()) && now.transitions() == last.term()) {
        lease.replace(now.released(Instant.now()), times.timeout());
        log.atInfo()
            .addKeyValue("lease", lease)
            .addKeyValue("term", last.term())
            .log("released the Lease");
      }
    } catch (ApiException e) {
      logReason(
          log.atInfo(),
          ApiProblem.of(e).message(),
          "cannot release the Lease; other speakers must wait until it expires");
    }
  }
}
