package io.herald.kubernetes.lease;

import io.herald.actors.api.AllocatorLease;
import io.herald.actors.plan.PlanVersion;
import io.herald.actors.watchdog.Loop;
import io.herald.kubernetes.KubernetesSettings;
import io.herald.kubernetes.KubernetesSettings.LeaseSettings;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.ApiProblem;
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
 * Contends for the Lease on one thread, and holds it once at most.
 *
 * <p><b>Never two holders.</b> No clock of another machine is trusted. The holder counts from the
 * moment it <em>sent</em> its last successful renewal, and stops a margin before the Lease's
 * duration has passed, whether or not anything answers. Others count from the moment they
 * <em>saw</em> the Lease change, and take it when it has not changed for its whole duration. Every
 * write carries the resource version that it was decided from, so if two take the Lease at once,
 * the server accepts one.
 *
 * <p><b>Lapses.</b> A holder whose renewals do not get through stops writing in time, but goes on
 * renewing. If a renewal then succeeds, nobody else has written the Lease, and so nobody else has
 * allocated: the term goes on. Otherwise an overloaded server would have to list every object again
 * each time.
 *
 * <p><b>Terms.</b> Each time the Lease is taken, even by its last holder, {@code leaseTransitions}
 * grows by one, so that no term begins twice. After an etcd was restored or the Lease deleted, old
 * numbers come back. The allocator that sees this ends its term and begins the next above them:
 * {@link #restartAbove}.
 *
 * <p><b>One life.</b> A process that finds its own identity in the Lease takes it at once, as left
 * over from its former life. That life must be over, so after a loss this instance takes nothing
 * more; another one has to be opened.
 */
public final class KubernetesLease implements AllocatorLease {

  private static final Logger LOG = LoggerFactory.getLogger(KubernetesLease.class);

  /** Longer than passing trouble, or any single step, lasts. */
  private static final Duration PROBLEM_TIMEOUT = Duration.ofSeconds(30);

  /**
   * So many durations after its end a lapsed term may still go on. If it takes longer, the
   * connection itself may be at fault, for example because the server's certificate was replaced.
   */
  private static final int LAPSE = 10;

  private final LeaseSettings settings;
  private final String namespace;
  private final LeaseObject lease;
  private final Loop loop = new Loop("herald-lease", unused -> round());

  /** The Lease was lost or closed, and is never held again. */
  private volatile boolean over;

  private volatile boolean contending;
  private volatile @Nullable Tenure tenure;
  private volatile Standing standing = Standing.IDLE;
  private volatile String inherited = "";

  /** Why the Lease cannot be held; empty while it may be. */
  private volatile String obstacle = "";

  private volatile long obstacleSince;
  private volatile @Nullable String note;

  /** The next term's number has to be above this; 0 unless another term is asked for. */
  private volatile long surpass;

  // The rest belongs to the thread.
  private volatile @Nullable Listener listener;
  private LeaseRecord record;
  private LeaseView view = LeaseView.NONE;
  private long highestTerm;
  private String lastFailure = "";

  /** Where this process stands. */
  public enum Standing {
    /** Not contending. */
    IDLE,
    /** This process holds the Lease. */
    HELD,
    /** Another process holds it, or got it first. */
    HELD_BY_ANOTHER,
    /** The API answers, but refuses access to the Lease. */
    REFUSED,
    /** The API does not answer, so nobody knows who holds the Lease. */
    UNREACHABLE
  }

  public KubernetesLease(ApiConnection connection, KubernetesSettings settings) {
    this.settings = settings.lease();
    this.namespace = settings.namespace();
    this.lease = new LeaseObject(connection, namespace, this.settings.name());
    this.record = lease.fresh();
  }

  @Override
  public void contend(Listener hears) {
    listener = hears;
    contending = true;
    loop.start();
  }

  @Override
  public void restartAbove(long term) {
    surpass = term;
    loop.wake();
  }

  @Override
  public boolean isHeld() {
    return nanosLeft() > 0;
  }

  /**
   * How much longer the Lease is held without another renewal; zero or less when it is not. Nobody
   * else can have it for another {@link LeaseSettings#margin} after that.
   */
  public Duration left() {
    return Duration.ofNanos(nanosLeft());
  }

  private long nanosLeft() {
    Tenure now = tenure;
    return now == null ? 0 : now.until - System.nanoTime();
  }

  /** Whether {@link #contend} was called: from then on only a holder may write. */
  public boolean isContending() {
    return contending;
  }

  /** The note that the last holder {@linkplain #leave left} in the Lease; may be empty. */
  public String inherited() {
    return inherited;
  }

  /** Leaves a note for the next holder, written with the next renewal. */
  public void leave(String word) {
    note = word;
  }

  /** Only {@link #isHeld} says whether this process may write. */
  public Standing standing() {
    return standing;
  }

  /**
   * Why the Lease will never be held through this connection, such as an internal error or a
   * lasting refusal; empty when it may be.
   */
  public String problem() {
    String known = obstacle;
    return !known.isEmpty() && System.nanoTime() - obstacleSince >= 0
        ? known
        : over ? "" : loop.problem(PROBLEM_TIMEOUT);
  }

  private void obstacle(String what, Duration timeout) {
    obstacleSince = System.nanoTime() + timeout.toNanos();
    obstacle = what;
  }

  private void round() {
    if (over) {
      loop.close();
      return;
    }
    try {
      Tenure now = tenure;
      rest(now == null ? tryToAcquire() : tryToRenew(now));
    } catch (RuntimeException | Error e) {
      // Above all: a listener or a malformed object must not end the renewing silently.
      if (tenure != null) {
        obstacle("renewing the Lease failed: " + e, Duration.ZERO);
        lose("internal error: " + e);
      }
      throw e;
    }
  }

  /** Ends early on {@link #close} or {@link #restartAbove}; an extra look does no harm. */
  private static void rest(long millis) {
    LockSupport.parkNanos(millis * 1_000_000);
    if (Thread.interrupted()) {
      LOG.trace("woken");
    }
  }

  // ---- Holding ----

  /** Returns how many milliseconds to wait. */
  private long tryToRenew(Tenure now) {
    long sent = System.nanoTime();
    Duration left = Duration.ofNanos(now.until - sent);
    if (left.toMillis() < 1) {
      String reason =
          lastFailure.isEmpty() ? "it was not renewed in time" : "not renewed: " + lastFailure;
      if (left.negated().compareTo(settings.duration().multipliedBy(LAPSE)) > 0) {
        lose(reason);
        return 0;
      }
      lapse(reason);
    }
    try {
      LeaseRecord renewed = renewed();
      long floor = surpass;
      if (floor >= now.term) {
        record = lease.replace(renewed.numbered(floor), timeout(left));
        lose("its number was not above %d, the last term's".formatted(floor));
        return 0;
      }
      record = lease.replace(renewed, timeout(left));
      if (standing == Standing.UNREACHABLE) {
        LOG.atInfo()
            .addKeyValue("lease", lease)
            .addKeyValue("term", now.term)
            .log("renewed the Lease, which nobody else had");
      }
      hold(new Tenure(now.term, until(sent)));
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

  /** The fence has closed already, as the time is up. */
  private void lapse(String reason) {
    if (standing == Standing.HELD) {
      standing = Standing.UNREACHABLE;
      tell(LOG.atWarn(), reason, "nothing is written until the Lease is renewed again");
    }
  }

  /**
   * How long to wait for an answer. A busy server may take seconds, but a second request needs its
   * chance before the end.
   */
  private Duration timeout(Duration left) {
    boolean lapsed = left.toMillis() < 1;
    Duration half = (lapsed ? settings.duration() : left).dividedBy(2);
    Duration timeout = half.compareTo(LeaseObject.TIMEOUT) > 0 ? half : LeaseObject.TIMEOUT;
    return lapsed || timeout.compareTo(left) < 0 ? timeout : left;
  }

  private long onRenewalRefused(Tenure now, ApiProblem problem) {
    lastFailure = describe(problem);
    switch (problem.kind()) {
      case CONFLICT -> {
        return lookAgain(now);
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
            // The next request takes another connection, perhaps to another API server.
            : Math.min(untilEnd, Math.max(interval / 10, Math.min(asked, untilEnd / 2)));
      }
    }
  }

  /** An operator edited it, our own lost request got through, or somebody took it. */
  private long lookAgain(Tenure now) {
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

  /** Does nothing when it is over. */
  private synchronized boolean hold(Tenure gained) {
    if (!over) {
      tenure = gained;
      standing = Standing.HELD;
    }
    return !over;
  }

  /** Ends the contending for good; returns what was held. */
  private synchronized @Nullable Tenure finish() {
    Tenure last = tenure;
    over = true;
    tenure = null;
    standing = Standing.IDLE;
    return last;
  }

  private void lose(String reason) {
    view = LeaseView.NONE;
    lastFailure = "";
    Tenure now = tenure == null ? null : finish();
    if (now != null) {
      LOG.atWarn()
          .addKeyValue("lease", lease)
          .addKeyValue("term", now.term)
          .addKeyValue("reason", reason)
          .log("lost the Lease");
      Listener hears = listener;
      if (hears != null) {
        hears.onLost(reason);
      }
    }
  }

  // ---- Waiting ----

  private long tryToAcquire() {
    try {
      Optional<LeaseRecord> found = lease.find(LeaseObject.TIMEOUT);
      record = found.orElseGet(lease::fresh);
      if (found.isEmpty()) {
        if (contending) {
          take(lease::create);
        }
        return settings.renewInterval().toMillis();
      }
      highestTerm = Math.max(highestTerm, record.transitions());
      view = view.look(record, System.nanoTime());
      if (nanosToWait() <= 0) {
        take(next -> lease.replace(next, LeaseObject.TIMEOUT));
        return settings.renewInterval().toMillis();
      }
      stand(Standing.HELD_BY_ANOTHER, "held by " + record.holder());
      return untilNextLook();
    } catch (ApiException e) {
      ApiProblem problem = ApiProblem.of(e);
      switch (problem.kind()) {
        case CONFLICT -> stand(Standing.HELD_BY_ANOTHER, "another was faster");
        case UNREACHABLE, BUSY -> stand(Standing.UNREACHABLE, problem.message());
        default -> stand(Standing.REFUSED, describe(problem));
      }
      return jittered(settings.renewInterval().toMillis());
    }
  }

  private long nanosToWait() {
    return view.nanosToWait(settings.identity(), settings.duration(), System.nanoTime());
  }

  private long untilNextLook() {
    long interval = jittered(settings.renewInterval().toMillis());
    long left = nanosToWait();
    return left <= 0 ? interval : Math.min(left / 1_000_000 + 1, interval);
  }

  private static long jittered(long millis) {
    return millis - ThreadLocalRandom.current().nextLong(millis / 5 + 1);
  }

  private void take(Write write) throws ApiException {
    long last = Math.max(highestTerm, record.transitions());
    long term = last < PlanVersion.LAST_TERM ? last + 1 : 1;
    long sent = System.nanoTime();
    record = write.send(record.takenBy(settings, term, Instant.now()));
    highestTerm = term;
    inherited = record.note();
    view = LeaseView.NONE;
    Tenure taken = new Tenure(term, until(sent));
    if (taken.until - System.nanoTime() <= 0 || !hold(taken)) {
      return;
    }
    LOG.atInfo().addKeyValue("lease", lease).addKeyValue("term", term).log("acquired the Lease");
    Listener hears = listener;
    if (hears != null) {
      hears.onAcquired(term);
    }
  }

  private void stand(Standing now, String why) {
    if (standing == now) {
      return;
    }
    standing = now;
    obstacle = "";
    switch (now) {
      case HELD_BY_ANOTHER -> tell(LOG.atInfo(), why, "waiting for the Lease");
      case REFUSED -> {
        tell(LOG.atError(), why, "the API refuses the Lease");
        obstacle("the API refuses the Lease " + lease + ": " + why, PROBLEM_TIMEOUT);
      }
      default -> tell(LOG.atWarn(), why, "nobody knows who holds the Lease");
    }
  }

  private void tell(LoggingEventBuilder line, String reason, String message) {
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
    Tenure last = finish();
    if (end() && last != null) {
      release(last);
    }
  }

  /** Stops without releasing the Lease: others have to wait until it expires. */
  public void abandon() {
    finish();
    end();
  }

  /** Returns whether no request of ours is left. */
  private boolean end() {
    loop.close();
    return loop.join(LeaseObject.TIMEOUT);
  }

  private void release(Tenure last) {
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
      tell(
          LOG.atInfo(),
          ApiProblem.of(e).message(),
          "could not release the Lease, others have to wait for its end");
    }
  }

  /** Takes the Lease on the server. */
  @FunctionalInterface
  private interface Write {
    LeaseRecord send(LeaseRecord next) throws ApiException;
  }

  /**
   * Holding the Lease.
   *
   * @param until by {@link System#nanoTime}
   */
  private record Tenure(long term, long until) {}
}
