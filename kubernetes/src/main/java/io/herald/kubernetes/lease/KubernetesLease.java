package io.herald.kubernetes.lease;

import io.herald.actors.api.AllocatorLease;
import io.herald.actors.plan.PlanVersion;
import io.herald.actors.watchdog.Loop;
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
 * restored or the Lease is deleted; the allocator then calls {@link #restartAbove}.
 *
 * <p><b>Single use.</b> A process that finds its own identity in the Lease acquires it at once,
 * because the entry is from its previous run. That run must have ended, so an instance that has
 * lost the Lease never acquires it again, and a new instance must be created.
 */
public final class KubernetesLease implements AllocatorLease {

  private static final Logger LOG = LoggerFactory.getLogger(KubernetesLease.class);

  /** This is longer than a transient failure or any single step lasts. */
  private static final Duration PROBLEM_TIMEOUT = Duration.ofSeconds(30);

  /**
   * An expired term may still resume within this many Lease durations. After that, the connection
   * itself may be at fault, for example because the server's certificate was replaced.
   */
  private static final int MAX_LAPSE_DURATIONS = 10;

  private final LeaseSettings settings;
  private final String namespace;
  private final LeaseObject lease;
  private final Loop loop = new Loop("herald-lease", unused -> round());

  /** Whether the Lease was lost or closed. It is then never held again. */
  private volatile boolean finished;

  private volatile boolean contending;
  private volatile @Nullable HeldTerm heldTerm;
  private volatile State state = State.IDLE;
  private volatile String inheritedNote = "";

  /** Why the Lease cannot be held, or empty if there is no such problem. */
  private volatile String blocker = "";

  private volatile long reportBlockerAt;
  private volatile @Nullable String note;

  /** The next term's number must be above this. It is 0 unless a new term was requested. */
  private volatile long termFloor;

  // The fields below are used only by the Lease's thread.
  private volatile @Nullable Listener listener;
  private LeaseRecord record;
  private LeaseView view = LeaseView.NONE;
  private long highestTerm;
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
    this.settings = settings.lease();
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
  public void restartAbove(long term) {
    termFloor = term;
    loop.wake();
  }

  @Override
  public boolean isHeld() {
    return nanosLeft() > 0;
  }

  /**
   * Returns how much longer the Lease is held without a renewal, or zero or less if it is not held.
   * No other process can acquire it until {@link LeaseSettings#margin} after that.
   */
  public Duration remainingTime() {
    return Duration.ofNanos(nanosLeft());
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
        : finished ? "" : loop.problem(PROBLEM_TIMEOUT);
  }

  private void setBlocker(String what, Duration timeout) {
    reportBlockerAt = System.nanoTime() + timeout.toNanos();
    blocker = what;
  }

  private void round() {
    if (finished) {
      loop.close();
      return;
    }
    try {
      HeldTerm now = heldTerm;
      pause(now == null ? tryToAcquire() : tryToRenew(now));
    } catch (RuntimeException | Error e) {
      // A failing listener or a malformed object must not stop the renewals silently.
      if (heldTerm != null) {
        setBlocker("renewing the Lease failed: " + e, Duration.ZERO);
        lose("internal error: " + e);
      }
      throw e;
    }
  }

  /** Returns early on {@link #close} or {@link #restartAbove}. An extra poll is harmless. */
  private static void pause(long millis) {
    LockSupport.parkNanos(millis * 1_000_000);
    if (Thread.interrupted()) {
      LOG.trace("woken");
    }
  }

  /** Returns how many milliseconds to wait. */
  private long tryToRenew(HeldTerm now) {
    long sent = System.nanoTime();
    Duration left = Duration.ofNanos(now.until - sent);
    if (left.toMillis() < 1) {
      String reason =
          lastFailure.isEmpty() ? "it was not renewed in time" : "not renewed: " + lastFailure;
      if (left.negated().compareTo(settings.duration().multipliedBy(MAX_LAPSE_DURATIONS)) > 0) {
        lose(reason);
        return 0;
      }
      lapse(reason);
    }
    try {
      LeaseRecord renewed = renewed();
      long floor = termFloor;
      if (floor >= now.term) {
        record = lease.replace(renewed.numbered(floor), timeout(left));
        lose("its number was not above %d, the last term's".formatted(floor));
        return 0;
      }
      record = lease.replace(renewed, timeout(left));
      if (state == State.UNREACHABLE) {
        LOG.atInfo()
            .addKeyValue("lease", lease)
            .addKeyValue("term", now.term)
            .log("renewed the Lease after it had expired");
      }
      hold(new HeldTerm(now.term, until(sent)));
      lastFailure = "";
      return settings.renewInterval().toMillis();
    } catch (ApiException e) {
      return onRenewalRefused(now, ApiProblem.of(e));
    }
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
      logReason(LOG.atWarn(), reason, "nothing is written until the Lease is renewed again");
    }
  }

  /**
   * Returns the timeout of a request. A busy server may take seconds, but there must be time for a
   * second attempt before the Lease expires.
   */
  private Duration timeout(Duration left) {
    boolean lapsed = left.toMillis() < 1;
    Duration half = (lapsed ? settings.duration() : left).dividedBy(2);
    Duration timeout = half.compareTo(LeaseObject.TIMEOUT) > 0 ? half : LeaseObject.TIMEOUT;
    return lapsed || timeout.compareTo(left) < 0 ? timeout : left;
  }

  private long onRenewalRefused(HeldTerm now, ApiProblem problem) {
    lastFailure = describe(problem);
    switch (problem.kind()) {
      case CONFLICT -> {
        return onConflict(now);
      }
      case NOT_FOUND -> {
        lose("the Lease was deleted");
        return 0;
      }
      default -> {
        long interval = settings.renewInterval().toMillis();
        long asked = problem.retryAfter().orElse(Duration.ZERO).toMillis();
        long untilEnd = (now.until - System.nanoTime()) / 1_000_000;
        return untilEnd <= 0
            ? jittered(Math.max(interval, Math.min(asked, settings.duration().toMillis())))
            // Retry soon: the next request uses a new connection, perhaps to another server.
            : Math.min(untilEnd, Math.max(interval / 10, Math.min(asked, untilEnd / 2)));
      }
    }
  }

  /** Handles a conflict: the Lease was edited, taken, or renewed by a request that timed out. */
  private long onConflict(HeldTerm now) {
    try {
      record = lease.get(timeout(Duration.ofNanos(now.until - System.nanoTime())));
      if (!record.holder().equals(settings.identity()) || record.transitions() != now.term) {
        lose("it was taken by " + (record.holder().isEmpty() ? "nobody" : record.holder()));
      }
    } catch (ApiException e) {
      lastFailure = describe(ApiProblem.of(e));
      return Math.min(200, settings.renewInterval().toMillis() / 4);
    }
    return 0;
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
      LOG.atWarn()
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
    try {
      Optional<LeaseRecord> found = lease.find(LeaseObject.TIMEOUT);
      record = found.orElseGet(lease::fresh);
      if (found.isEmpty()) {
        if (contending) {
          acquire(lease::create);
        }
        return settings.renewInterval().toMillis();
      }
      highestTerm = Math.max(highestTerm, record.transitions());
      view = view.observe(record, System.nanoTime());
      if (nanosToWait() <= 0) {
        acquire(next -> lease.replace(next, LeaseObject.TIMEOUT));
        return settings.renewInterval().toMillis();
      }
      setState(State.HELD_BY_ANOTHER, "held by " + record.holder());
      return untilNextPoll();
    } catch (ApiException e) {
      ApiProblem problem = ApiProblem.of(e);
      switch (problem.kind()) {
        case CONFLICT -> setState(State.HELD_BY_ANOTHER, "another speaker acquired it first");
        case UNREACHABLE, BUSY -> setState(State.UNREACHABLE, problem.message());
        default -> setState(State.REFUSED, describe(problem));
      }
      return jittered(settings.renewInterval().toMillis());
    }
  }

  private long nanosToWait() {
    return view.nanosToWait(settings.identity(), settings.duration(), System.nanoTime());
  }

  private long untilNextPoll() {
    long interval = jittered(settings.renewInterval().toMillis());
    long left = nanosToWait();
    return left <= 0 ? interval : Math.min(left / 1_000_000 + 1, interval);
  }

  private static long jittered(long millis) {
    return millis - ThreadLocalRandom.current().nextLong(millis / 5 + 1);
  }

  private void acquire(Write write) throws ApiException {
    long last = Math.max(highestTerm, record.transitions());
    long term = last < PlanVersion.LAST_TERM ? last + 1 : 1;
    long sent = System.nanoTime();
    record = write.send(record.takenBy(settings, term, Instant.now()));
    highestTerm = term;
    inheritedNote = record.note();
    view = LeaseView.NONE;
    HeldTerm taken = new HeldTerm(term, until(sent));
    if (taken.until - System.nanoTime() <= 0 || !hold(taken)) {
      return;
    }
    LOG.atInfo().addKeyValue("lease", lease).addKeyValue("term", term).log("acquired the Lease");
    Listener target = listener;
    if (target != null) {
      target.onAcquired(term);
    }
  }

  private void setState(State now, String why) {
    if (state == now) {
      return;
    }
    state = now;
    blocker = "";
    switch (now) {
      case HELD_BY_ANOTHER -> logReason(LOG.atInfo(), why, "waiting for the Lease");
      case REFUSED -> {
        logReason(LOG.atError(), why, "the API refuses the Lease");
        setBlocker("the API refuses the Lease " + lease + ": " + why, PROBLEM_TIMEOUT);
      }
      default -> logReason(LOG.atWarn(), why, "cannot determine who holds the Lease");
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
    return sent + settings.duration().minus(settings.margin()).toNanos();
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
    return loop.join(LeaseObject.TIMEOUT);
  }

  private void release(HeldTerm last) {
    try {
      LeaseRecord now = lease.get(LeaseObject.TIMEOUT);
      if (now.holder().equals(settings.identity()) && now.transitions() == last.term) {
        lease.replace(now.released(Instant.now()), LeaseObject.TIMEOUT);
        LOG.atInfo()
            .addKeyValue("lease", lease)
            .addKeyValue("term", last.term)
            .log("released the Lease");
      }
    } catch (ApiException e) {
      logReason(
          LOG.atInfo(),
          ApiProblem.of(e).message(),
          "cannot release the Lease; other speakers must wait until it expires");
    }
  }

  /** Creates or replaces the Lease on the API server. */
  @FunctionalInterface
  private interface Write {
    LeaseRecord send(LeaseRecord next) throws ApiException;
  }

  /** A held term. It is valid until {@code until}, as measured by {@link System#nanoTime}. */
  private record HeldTerm(long term, long until) {}
}
