package io.herald.kubernetes.lease;

import io.herald.actors.api.AllocatorLease;
import io.herald.actors.plan.PlanVersion;
import io.herald.actors.watchdog.Loop;
import io.herald.actors.watchdog.Progress;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.ApiProblem;
import io.herald.kubernetes.client.KubernetesSettings;
import io.herald.kubernetes.client.KubernetesSettings.LeaseSettings;
import io.kubernetes.client.openapi.ApiException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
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
  private final String namespace;
  private final LeaseObject lease;
  private final Loop loop = new Loop("herald-lease", this::round);

  /** Whether the Lease was lost or closed. It is then never held again. */
  private volatile boolean finished;

  private volatile boolean contending;
  private volatile boolean uncontested;
  private volatile @Nullable HeldTerm heldTerm;
  private volatile State state = State.IDLE;
  private volatile String inheritedNote = "";

  /** Why the Lease cannot be held, or empty if there is no such problem. */
  private volatile String blocker = "";

  private volatile long reportBlockerAt;
  private volatile @Nullable String note;

  /** The term's number must be above this. */
  private volatile long termFloor;

  // The fields below are used only by the Lease's thread.
  private volatile @Nullable Listener listener;
  private LeaseRecord record;
  private LeaseView view = LeaseView.NONE;
  private long highestTerm;
  private long lastAnswer = System.nanoTime();
  private boolean holderIsSlow;
  private String lastFailure = "";

  /** The state of this process in the election. */
  public enum State {
    /** This process is not a candidate. */
    IDLE,
    /** This process holds the Lease. */
    HELD,
    /** Another process holds the Lease, or acquired it first. */
    HELD_BY_ANOTHER,
    /** The API answers, but refuses access to the Lease. */
    REFUSED,
    /** The API does not answer, so the holder is unknown. */
    UNREACHABLE
  }

  public KubernetesLease(ApiConnection connection, KubernetesSettings settings) {
    this(connection, settings, CLOSE_TIMEOUT);
  }

  KubernetesLease(ApiConnection connection, KubernetesSettings settings, Duration closeTimeout) {
    this.closeTimeout = closeTimeout;
    this.settings = settings.lease();
    this.times = new LeaseTimes(this.settings);
    this.namespace = settings.namespace();
    this.lease = new LeaseObject(connection, namespace, this.settings.name());
    this.record = lease.fresh();
  }

  @Override
  public void contend(Listener target) {
    listener = target;
    contending = true;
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
    HeldTerm now = heldTerm;
    return now == null ? 0 : now.term;
  }

  @Override
  public boolean isUncontested() {
    return uncontested && !finished;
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
    HeldTerm now = heldTerm;
    return now == null ? 0 : now.until - System.nanoTime();
  }

  /** Returns whether {@link #contend} was called. From then on only the holder may write. */
  public boolean isContending() {
    return contending;
  }

  /** Returns the note that the previous holder {@linkplain #leave left}, which may be empty. */
  public String inheritedNote() {
    return inheritedNote;
  }

  /** Sets a note for the next holder. It is written with the next renewal. */
  public void leave(String text) {
    note = text;
  }

  /** Returns the state. Only {@link #isHeld} says whether this process may write. */
  public State state() {
    return state;
  }

  /**
   * Returns why the Lease can never be held through this connection, such as an internal error or a
   * persistent refusal. The text is empty if there is no such problem.
   */
  public String problem() {
    String known = blocker;
    return !known.isEmpty() && System.nanoTime() - reportBlockerAt >= 0
        ? known
        : finished ? "" : loop.problem(PROBLEM_TIMEOUT.plus(times.maxSilence()));
  }

  public boolean isForbidden() {
    return !blocker.isEmpty();
  }

  private void setBlocker(String what, Duration timeout) {
    reportBlockerAt = System.nanoTime() + timeout.toNanos();
    blocker = what;
  }

  private void round(Progress progress) {
    if (finished) {
      loop.close();
      return;
    }
    try {
      HeldTerm now = heldTerm;
      long millis = now == null ? tryToAcquire() : tryToRenew(now);
      progress.markIdle();
      pause(millis);
    } catch (RuntimeException | Error e) {
      // A failing listener or a malformed object must not stop the renewals silently.
      if (heldTerm != null) {
        setBlocker("renewing the Lease failed: " + e, Duration.ZERO);
        lose("internal error: " + e);
      }
      throw e;
    }
  }

  /** Returns early on {@link #close} or {@link #raiseTermAbove}. An extra poll is harmless. */
  private static void pause(long millis) {
    LockSupport.parkNanos(millis * 1_000_000);
    if (Thread.interrupted()) {
      log.trace("woken");
    }
  }

  /** Returns how many milliseconds to wait. */
  private long tryToRenew(HeldTerm now) {
    if (nanosLeft() <= 0) {
      String reason =
          lastFailure.isEmpty() ? "it was not renewed in time" : "not renewed: " + lastFailure;
      if (isSilentFor(times.maxSilence())) {
        lose(reason);
        return 0;
      }
      lapse(reason);
    }
    long term = termFloor >= now.term ? termAbove(termFloor) : now.term;
    long sent = System.nanoTime();
    try {
      Duration timeout = lastFailure.isEmpty() ? times.timeout() : times.longTimeout();
      record = lease.replace(renewed().numbered(term), timeout);
    } catch (ApiException e) {
      return onRenewalFailed(now, term, ApiProblem.of(e));
    }
    lastAnswer = System.nanoTime();
    lastFailure = "";
    if (state == State.UNREACHABLE) {
      log.atInfo()
          .addKeyValue("lease", lease)
          .addKeyValue("term", term)
          .log("renewed the Lease after it had expired");
    }
    hold(new HeldTerm(term, until(sent)));
    return untilNextRenewal(sent);
  }

  /**
   * Counts from the last request rather than its response, because the tenure does too. On a slow
   * server one renewal therefore follows the other without a pause.
   */
  private long untilNextRenewal(long sent) {
    long interval = settings.renewInterval().toMillis();
    long jitter = ThreadLocalRandom.current().nextLong(interval / 10 + 1);
    return Math.max(0, interval + jitter - (System.nanoTime() - sent) / 1_000_000);
  }

  private boolean isSilentFor(Duration time) {
    return System.nanoTime() - lastAnswer > time.toNanos();
  }

  private static long termAbove(long last) {
    return last < PlanVersion.LAST_TERM ? last + 1 : 1;
  }

  private LeaseRecord renewed() {
    LeaseRecord renewed = record.renewed(Instant.now());
    String toLeave = note;
    return toLeave == null || toLeave.equals(record.note()) ? renewed : renewed.withNote(toLeave);
  }

  /** Only updates the state and logs: writes are already fenced, because the time is up. */
  private void lapse(String reason) {
    if (state == State.HELD) {
      state = State.UNREACHABLE;
      logReason(log.atWarn(), reason, "nothing is written until the Lease is renewed again");
    }
  }

  private long onRenewalFailed(HeldTerm now, long attemptedTerm, ApiProblem problem) {
    lastFailure = describe(problem);
    long interval = settings.renewInterval().toMillis();
    if (problem.kind() == ApiProblem.Kind.NOT_FOUND) {
      lose("the Lease was deleted");
      return 0;
    }
    if (problem.kind() == ApiProblem.Kind.CONFLICT) {
      return checkHolder(now, attemptedTerm) ? 0 : interval / 10;
    }
    long asked = problem.retryAfter().orElse(Duration.ZERO).toMillis();
    long untilEnd = nanosLeft() / 1_000_000;
    if (untilEnd <= 0) {
      // A webhook may refuse the write before the server notices that the Lease has changed.
      checkHolder(now, attemptedTerm);
      return jittered(Math.max(interval, Math.min(asked, settings.duration().toMillis())));
    }
    // Without an answer, retry soon: that uses a new connection, perhaps to another server.
    long pause = problem.kind() == ApiProblem.Kind.UNREACHABLE ? interval / 10 : interval / 2;
    return Math.min(untilEnd, Math.max(pause, Math.min(asked, untilEnd / 2)));
  }

  /**
   * Reads the Lease, which may have been edited, taken, or renewed by a request that timed out.
   *
   * @return whether it could be read
   */
  private boolean checkHolder(HeldTerm now, long attemptedTerm) {
    try {
      Optional<LeaseRecord> found = lease.find(times.timeout());
      lastAnswer = System.nanoTime();
      record = found.orElse(record);
      long term = record.transitions();
      if (found.isEmpty()) {
        lose("the Lease was deleted");
      } else if (!record.holder().equals(settings.identity())
          || (term != now.term && term != attemptedTerm)) {
        lose("it was taken by " + (record.holder().isEmpty() ? "nobody" : record.holder()));
      }
      return true;
    } catch (ApiException e) {
      lastFailure = describe(ApiProblem.of(e));
      return false;
    }
  }

  /** Records that the Lease is held, unless this instance has finished. */
  private synchronized boolean hold(HeldTerm gained) {
    if (!finished) {
      heldTerm = gained;
      state = State.HELD;
    }
    return !finished;
  }

  /** Leaves the election for good, and returns the term that was held, if any. */
  private synchronized @Nullable HeldTerm finish() {
    HeldTerm last = heldTerm;
    finished = true;
    heldTerm = null;
    state = State.IDLE;
    return last;
  }

  private void lose(String reason) {
    view = LeaseView.NONE;
    lastFailure = "";
    HeldTerm now = heldTerm == null ? null : finish();
    if (now != null) {
      log.atWarn()
          .addKeyValue("lease", lease)
          .addKeyValue("term", now.term)
          .addKeyValue("reason", reason)
          .log("lost the Lease");
      Listener target = listener;
      if (target != null) {
        target.onLost(reason);
      }
    }
  }

  private long tryToAcquire() {
    Optional<LeaseRecord> found;
    try {
      found = lease.find(times.timeout());
    } catch (ApiException e) {
      return onReadFailed(ApiProblem.of(e));
    }
    lastAnswer = System.nanoTime();
    blocker = "";
    record = found.orElseGet(lease::fresh);
    inheritedNote = record.note();
    highestTerm = Math.max(highestTerm, record.transitions());
    view = view.observe(record, lastAnswer);
    holderIsSlow |= uncontested && nanosUntilUncontested() > 0;
    setUncontested(nanosUntilUncontested() <= 0);
    if (nanosToWait() > 0) {
      setState(State.HELD_BY_ANOTHER, "held by " + record.holder());
      return untilNextPoll();
    }
    try {
      return acquire(found.isPresent());
    } catch (ApiException e) {
      // The connection's WriteHealth reports the cause. It is no reason to restart the allocator.
      ApiProblem problem = ApiProblem.of(e);
      state = problem.kind() == ApiProblem.Kind.CONFLICT ? State.HELD_BY_ANOTHER : State.REFUSED;
      return untilRetry(problem);
    }
  }

  private long onReadFailed(ApiProblem problem) {
    if (isSilentFor(settings.duration())) {
      setUncontested(false);
    }
    if (problem.isTransient()) {
      blocker = "";
      setState(State.UNREACHABLE, problem.message());
    } else if (blocker.isEmpty()) {
      state = State.REFUSED;
      logReason(log.atError(), describe(problem), "the API refuses the Lease");
      setBlocker("the API refuses the Lease " + lease + ": " + describe(problem), PROBLEM_TIMEOUT);
    }
    return untilRetry(problem);
  }

  private long untilRetry(ApiProblem problem) {
    long asked = problem.retryAfter().orElse(Duration.ZERO).toMillis();
    return Math.max(
        jittered(settings.renewInterval().toMillis()),
        Math.min(asked, settings.duration().toMillis()));
  }

  private void setUncontested(boolean now) {
    boolean before = uncontested;
    uncontested = now;
    Listener target = listener;
    if (now && !before && target != null) {
      target.onUncontested();
    }
  }

  /** Counts from the last read, so that time without an answer is not held against the holder. */
  private long nanosToWait() {
    return view.nanosToWait(settings.identity(), settings.duration(), lastAnswer);
  }

  private long nanosUntilUncontested() {
    return holderIsSlow ? nanosToWait() : view.nanosUntilOverdue(settings, lastAnswer);
  }

  private long untilNextPoll() {
    long left = uncontested ? nanosToWait() : nanosUntilUncontested();
    return Math.min(left / 1_000_000 + 1, jittered(settings.renewInterval().toMillis()));
  }

  private static long jittered(long millis) {
    return millis - ThreadLocalRandom.current().nextLong(millis / 5 + 1);
  }

  /** Returns how many milliseconds to wait. */
  private long acquire(boolean exists) throws ApiException {
    long term = termAbove(Math.max(highestTerm, termFloor));
    LeaseRecord next = record.takenBy(settings, term, Instant.now());
    long sent = System.nanoTime();
    record =
        exists ? lease.replace(next, times.longTimeout()) : lease.create(next, times.longTimeout());
    lastAnswer = System.nanoTime();
    highestTerm = term;
    view = LeaseView.NONE;
    Listener target = listener;
    if (hold(new HeldTerm(term, until(sent))) && target != null) {
      log.atInfo().addKeyValue("lease", lease).addKeyValue("term", term).log("acquired the Lease");
      target.onAcquired(term);
    }
    return untilNextRenewal(sent);
  }

  private void setState(State now, String why) {
    if (state == now) {
      return;
    }
    state = now;
    if (now == State.HELD_BY_ANOTHER) {
      logReason(log.atInfo(), why, "waiting for the Lease");
    } else {
      logReason(log.atWarn(), why, "cannot determine who holds the Lease");
    }
  }

  private void logReason(LoggingEventBuilder line, String reason, String message) {
    line.addKeyValue("lease", lease).addKeyValue("reason", reason).log(message);
  }

  private String describe(ApiProblem problem) {
    return switch (problem.kind()) {
      case UNREACHABLE -> "the API does not answer (" + problem.message() + ")";
      case FORBIDDEN ->
          problem.message() + "; grant get, create and update on leases in " + namespace;
      default -> problem.message();
    };
  }

  private long until(long sent) {
    return sent + times.tenure().toNanos();
  }

  @Override
  public void close() {
    HeldTerm last = finish();
    if (end() && last != null) {
      release(last);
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

  private void release(HeldTerm last) {
    try {
      LeaseRecord now = lease.get(closeTimeout);
      if (now.holder().equals(settings.identity()) && now.transitions() == last.term) {
        lease.replace(now.released(Instant.now()), times.timeout());
        log.atInfo()
            .addKeyValue("lease", lease)
            .addKeyValue("term", last.term)
            .log("released the Lease");
      }
    } catch (ApiException e) {
      logReason(
          log.atInfo(),
          ApiProblem.of(e).message(),
          "cannot release the Lease; other speakers must wait until it expires");
    }
  }

  /** A held term. It is valid until {@code until}, as measured by {@link System#nanoTime}. */
  private record HeldTerm(long term, long until) {}
}
