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
import io.herald.runtime.threads.Loop;
import io.herald.runtime.threads.Progress;
import io.kubernetes.client.openapi.ApiException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Elects the one allocator that may write, using a Kubernetes Lease. An instance runs on one thread
 * and acquires the Lease at most once.
 *
 * <p><b>There are never two holders.</b> No process relies on another machine's clock. The holder
 * counts from the moment it <em>sent</em> its last successful renewal, and stops writing a safety
 * margin before the Lease expires, even if the API server does not answer. The other candidates
 * count from the moment they <em>saw</em> the Lease change, and acquire it when it has not changed
 * for its whole duration. Every write carries a resource version, so only one of two concurrent
 * attempts succeeds.
 *
 * <p><b>A late renewal keeps the Lease.</b> A holder whose renewals fail stops writing in time, but
 * keeps trying to renew. If a renewal then succeeds, no other process has held the Lease in
 * between, so the holder continues. Otherwise each delay would start a new allocator, which would
 * list every object again on an API server that is already overloaded.
 *
 * <p><b>Each period of holding the Lease has a number, its term.</b> Every acquisition, even by the
 * previous holder, increments {@code spec.leaseTransitions}, so that no term is used twice. That
 * field falls back to an old value if etcd is restored or the Lease is deleted. The allocator then
 * calls {@link #raiseTermAbove}.
 *
 * <p><b>Reading the Lease shows whether another process is active.</b> The Lease is {@linkplain
 * #isUncontested uncontested} as soon as its holder has missed a renewal, which lets an allocator
 * choose owners even while writes fail. If a holder renews the Lease after seeming overdue, it was
 * only slow. From then on, the Lease counts as uncontested only after it has been unchanged for its
 * whole duration. The first renewal is not awaited if the caller knows that the holder has stopped.
 *
 * <p><b>An instance is used once.</b> A process that finds its own identity in the Lease acquires
 * it at once, because its previous run wrote that identity. This is safe only if that run has
 * ended. So an instance that has lost the Lease never acquires it again, and a new instance must be
 * created.
 */
public final class KubernetesLease implements AllocatorLease {

  private static final Logger log = LoggerFactory.getLogger(KubernetesLease.class);

  /**
   * How long the API server must keep refusing to return the Lease before {@link #problem} reports
   * that. The time is longer than a transient failure lasts.
   */
  private static final Duration PROBLEM_TIMEOUT = Duration.ofSeconds(30);

  /**
   * How long {@link #close} waits for the Lease's thread to end, and then for the Lease to be read
   * before it is released. The time is short because the server may be down.
   */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private final LeaseSettings settings;
  private final LeaseTimes times;
  private final Duration closeTimeout;
  private final LeaseSteps steps;
  private final LeaseObject lease;
  private final Loop loop = new Loop("herald-lease", this::round);

  /**
   * This process's state in the election. Only the Lease's thread changes it, except that {@link
   * #close} and {@link #abandon} set it to {@link Finished} from any thread.
   */
  private final AtomicReference<LeaseState> state =
      new AtomicReference<>(
          new LeaseState.Starting(
              new Observed(LeaseView.NONE, 0, System.nanoTime(), false, false, false)));

  private volatile @Nullable Listener listener;
  private volatile Set<String> stoppedHolders = Set.of();
  private volatile String previousConfigurationSource = "";
  private volatile @Nullable String configurationSource;

  /**
   * The number that {@code spec.leaseTransitions} must exceed in the next write of the Lease, so
   * that the allocator does not reuse the term number of an earlier one. {@link #raiseTermAbove}
   * sets it.
   */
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
  public void contend(Set<String> stopped, Listener target) {
    stoppedHolders = Set.copyOf(stopped);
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
        || (state instanceof Candidate candidate && candidate.observed().seemsUncontested());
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

  /**
   * Returns whether {@link #contend} was called. From then on, this process may write statuses only
   * while it holds the Lease.
   */
  public boolean isContending() {
    return listener != null;
  }

  /**
   * Returns where the configuration of the latest watch came from, custom resources or the
   * ConfigMap, as recorded in an annotation of the Lease. Returns an empty string if that is not
   * known.
   */
  public String previousConfigurationSource() {
    return previousConfigurationSource;
  }

  /**
   * Records for the next allocator where the configuration comes from, custom resources or the
   * ConfigMap. The next renewal writes the text to an annotation of the Lease.
   */
  public void setConfigurationSource(String text) {
    configurationSource = text;
  }

  /**
   * Returns why the Lease can never be held through this connection, such as an internal error or a
   * persistent refusal. The text is empty if there is no such problem.
   */
  public String problem() {
    LeaseState current = state.get();
    if (current instanceof Finished finished) {
      return finished.problem();
    } else if (current instanceof Refused refused
        && System.nanoTime() - refused.since() >= PROBLEM_TIMEOUT.toNanos()) {
      return "the API server refuses to let Herald read the Lease "
          + lease
          + ": "
          + refused.reason();
    }
    return loop.problem(PROBLEM_TIMEOUT.plus(times.maxSilence()));
  }

  /**
   * Returns whether the API server refused the last attempt to read the Lease, typically because a
   * permission is missing.
   */
  public boolean isForbidden() {
    return state.get() instanceof Refused;
  }

  private void round(Progress progress) {
    LeaseState current = state.get();
    if (current instanceof Finished) {
      loop.close();
      return;
    }
    try {
      Step step = step(current);
      moveTo(current, step.next());
      progress.markIdle();
      pause(step.pause());
    } catch (RuntimeException | Error e) {
      // Give up the Lease and tell the listener. Otherwise an exception from the listener or from a
      // malformed Lease could stop the renewals without the allocator noticing.
      if (state.get() instanceof Holding held) {
        moveTo(held, new Finished("internal error: " + e, "renewing the Lease failed: " + e));
      }
      throw e;
    }
  }

  private Step step(LeaseState current) {
    if (current instanceof Holding held) {
      return steps.renew(held, termFloor, configurationSource);
    }
    return current instanceof Acquiring free
        ? steps.acquire(free, termFloor)
        : steps.poll((Candidate) current, stoppedHolders);
  }

  /**
   * Moves to the state {@code next}, logs the change, and notifies the listener if the Lease was
   * acquired, was lost or became uncontested. The state stays as it is if this instance was closed
   * in the meantime.
   */
  private void moveTo(LeaseState before, LeaseState next) {
    if (next instanceof Candidate candidate && candidate.observed().view().seen() != null) {
      previousConfigurationSource = candidate.observed().view().seen().configurationSource();
    } else if (next instanceof Holding held) {
      previousConfigurationSource = held.record().configurationSource();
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
      logWhyNotAcquired(before, next);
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

  private void logWhyNotAcquired(LeaseState before, LeaseState next) {
    if (next instanceof Waiting waiting && !(before instanceof Waiting)) {
      logReason(log.atInfo(), "held by " + waiting.holder(), "waiting for the Lease");
    } else if (next instanceof Unreachable unreachable && !(before instanceof Unreachable)) {
      logReason(log.atWarn(), unreachable.reason(), "cannot determine who holds the Lease");
    } else if (next instanceof Refused refused && !(before instanceof Refused)) {
      logReason(
          log.atError(), refused.reason(), "the API server refuses to let Herald read the Lease");
    }
  }

  /**
   * Waits until the next request for the Lease is due. {@link #close} and {@link #raiseTermAbove}
   * end the wait early. A spurious wake-up is harmless, since it only causes an extra request.
   */
  private static void pause(long millis) {
    LockSupport.parkNanos(millis * 1_000_000);
    if (Thread.interrupted()) {
      log.trace("woken");
    }
  }

  /**
   * Withdraws from the election permanently, and returns the state that this process had until
   * then.
   */
  private LeaseState finish() {
    return state.getAndUpdate(
        current -> current instanceof Finished ? current : new Finished("closed", ""));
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

  @Override
  public void abandon() {
    finish();
    end();
  }

  /**
   * Stops the Lease's thread, and returns whether it ended in time. If it did not, one of its
   * requests may still be in flight.
   */
  private boolean end() {
    loop.close();
    return loop.join(closeTimeout);
  }

  private void release(Holding last) {
    try {
      LeaseRecord current = lease.get(closeTimeout);
      if (current.holder().equals(settings.identity()) && current.transitions() == last.term()) {
        lease.replace(current.released(Instant.now()), times.timeout());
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
