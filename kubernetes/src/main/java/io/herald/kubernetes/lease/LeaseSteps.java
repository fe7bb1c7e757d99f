package io.herald.kubernetes.lease;

import io.herald.kubernetes.client.ApiProblem;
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
import io.herald.model.plan.PlanVersion;
import io.kubernetes.client.openapi.ApiException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The transitions of the election for the Lease. Depending on the current {@link LeaseState}, a
 * method reads, acquires or renews the Lease, and returns the next state. This class has no mutable
 * state.
 */
final class LeaseSteps {

  private final LeaseObject lease;
  private final String namespace;
  private final LeaseSettings settings;
  private final LeaseTimes times;
  private final long interval;

  LeaseSteps(LeaseObject lease, String namespace, LeaseSettings settings) {
    this.lease = lease;
    this.namespace = namespace;
    this.settings = settings;
    times = new LeaseTimes(settings);
    interval = settings.renewInterval().toMillis();
  }

  Step poll(Candidate state, Set<String> stopped) {
    try {
      Optional<LeaseRecord> found = lease.find(times.timeout());
      LeaseRecord record = found.orElseGet(lease::fresh);
      Observed observed = state.observed().after(record, stopped, settings, System.nanoTime());
      return observed.nanosUntilFree(settings) <= 0
          ? new Step(new Acquiring(observed, record, found.isPresent()), 0)
          : new Step(
              new Waiting(observed, record.holder()),
              Math.min(observed.nanosUntilChange(settings) / 1_000_000 + 1, jittered(interval)));
    } catch (ApiException e) {
      ApiProblem problem = ApiProblem.of(e);
      Observed observed =
          hasPassed(settings.duration(), state.observed().lastAnswer())
              ? state.observed().outdated()
              : state.observed();
      long since = state instanceof Refused refused ? refused.since() : System.nanoTime();
      return new Step(
          problem.isTransient()
              ? new Unreachable(observed, problem.message())
              : new Refused(observed, describe(problem), since),
          untilRetry(problem));
    }
  }

  Step acquire(Acquiring state, long termFloor) {
    long term = termAbove(Math.max(state.observed().highestTerm(), termFloor));
    LeaseRecord next = state.record().takenBy(settings, term, Instant.now());
    long sent = System.nanoTime();
    try {
      return hold(
          state.exists()
              ? lease.replace(next, times.longTimeout())
              : lease.create(next, times.longTimeout()),
          term,
          sent);
    } catch (ApiException e) {
      // Go back to reading the Lease. A failed write is not treated as a reason to restart the
      // allocator, and WriteHealth already reports its cause.
      return new Step(new LeaseState.NotAcquired(state.observed()), untilRetry(ApiProblem.of(e)));
    }
  }

  Step renew(Holding state, long termFloor, @Nullable String source) {
    if (state.nanosLeft() <= 0 && hasPassed(times.maxSilence(), state.lastAnswer())) {
      return lose(state.whyExpired());
    } else if (state.nanosLeft() <= 0 && !state.lapsed()) {
      return new Step(state.lapse(), 0);
    }
    long term = termFloor >= state.term() ? termAbove(termFloor) : state.term();
    LeaseRecord next = state.record().renewed(Instant.now()).withTransitions(term);
    long sent = System.nanoTime();
    try {
      Duration timeout = state.failure().isEmpty() ? times.timeout() : times.longTimeout();
      return hold(
          lease.replace(
              source == null || source.equals(next.configurationSource())
                  ? next
                  : next.withConfigurationSource(source),
              timeout),
          term,
          sent);
    } catch (ApiException e) {
      ApiProblem problem = ApiProblem.of(e);
      return afterFailedRenewal(state.failed(describe(problem)), term, problem);
    }
  }

  /**
   * Returns the state after a successful acquisition or renewal. Both the deadline for writes and
   * the pause until the next renewal count from {@code sent}, the time at which the request was
   * sent. On a slow server, one renewal therefore follows the other without a pause.
   */
  private Step hold(LeaseRecord record, long term, long sent) {
    long now = System.nanoTime();
    long jitter = ThreadLocalRandom.current().nextLong(interval / 10 + 1);
    return new Step(
        new Holding(record, term, sent + times.renewDeadline().toNanos(), now, "", false),
        Math.max(0, interval + jitter - (now - sent) / 1_000_000));
  }

  private Step afterFailedRenewal(Holding state, long attemptedTerm, ApiProblem problem) {
    long untilEnd = state.nanosLeft() / 1_000_000;
    if (problem.kind() == ApiProblem.Kind.NOT_FOUND) {
      return lose("the Lease was deleted");
    } else if (problem.kind() == ApiProblem.Kind.CONFLICT) {
      return checkHolder(state, attemptedTerm);
    } else if (untilEnd <= 0) {
      // The deadline for renewing has passed, so read the Lease to see whether another process has
      // taken it. The failed write does not show that, because a webhook may refuse it before the
      // server checks for a conflict.
      return new Step(checkHolder(state, attemptedTerm).next(), untilRetry(problem));
    }
    // Retry sooner if there was no response, because the retry uses a new connection, which may
    // reach another API server.
    long pause = problem.kind() == ApiProblem.Kind.UNREACHABLE ? interval / 10 : interval / 2;
    return new Step(
        state, Math.min(untilEnd, Math.max(pause, Math.min(retryAfter(problem), untilEnd / 2))));
  }

  /**
   * Reads the Lease after a failed renewal to find out whether this process still holds it. The
   * Lease may have been taken by another process, edited, or renewed by an earlier request whose
   * response was lost.
   */
  private Step checkHolder(Holding state, long attemptedTerm) {
    try {
      LeaseRecord found = lease.find(times.timeout()).orElse(null);
      if (found == null) {
        return lose("the Lease was deleted");
      }
      boolean ours =
          found.holder().equals(settings.identity())
              && (found.transitions() == state.term() || found.transitions() == attemptedTerm);
      return ours
          ? new Step(state.reread(found), 0)
          : lose(
              found.holder().isEmpty()
                  ? "its holder was cleared"
                  : "it was taken by " + found.holder());
    } catch (ApiException e) {
      return new Step(state.failed(describe(ApiProblem.of(e))), interval / 10);
    }
  }

  private static Step lose(String reason) {
    return new Step(new Finished(reason, ""), 0);
  }

  private long untilRetry(ApiProblem problem) {
    return Math.max(
        jittered(interval), Math.min(retryAfter(problem), settings.duration().toMillis()));
  }

  private static long retryAfter(ApiProblem problem) {
    return problem.retryAfter().orElse(Duration.ZERO).toMillis();
  }

  private static boolean hasPassed(Duration time, long since) {
    return System.nanoTime() - since > time.toNanos();
  }

  private static long termAbove(long last) {
    return last < PlanVersion.LAST_TERM ? last + 1 : 1;
  }

  private static long jittered(long millis) {
    return millis - ThreadLocalRandom.current().nextLong(millis / 5 + 1);
  }

  private String describe(ApiProblem problem) {
    return switch (problem.kind()) {
      case UNREACHABLE -> "the API does not answer (" + problem.message() + ")";
      case FORBIDDEN ->
          problem.message().startsWith("401")
              ? problem.message()
              : problem.message() + "; grant get, create and update on leases in " + namespace;
      default -> problem.message();
    };
  }
}
