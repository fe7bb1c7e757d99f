package io.herald.kubernetes.lease;

import io.herald.kubernetes.client.KubernetesSettings.LeaseSettings;
import java.util.Set;

/**
 * The state of one process in the election for the allocator's Lease. All points in time are values
 * of {@link System#nanoTime}.
 */
sealed interface LeaseState {

  /**
   * The outcome of one step in the election.
   *
   * @param next the state that this process enters
   * @param pause the milliseconds to wait before the next request for the Lease
   */
  record Step(LeaseState next, long pause) {}

  /** A state in which this process has not acquired the Lease yet. */
  sealed interface Candidate extends LeaseState {
    Observed observed();
  }

  /** Another process holds the Lease. */
  record Waiting(Observed observed, String holder) implements Candidate {}

  /**
   * The Lease is free, so the next request tries to acquire it.
   *
   * @param record the Lease as it was last read
   * @param exists false if the Lease has to be created
   */
  record Acquiring(Observed observed, LeaseRecord record, boolean exists) implements Candidate {}

  /** The API server is unreachable or overloaded, so the Lease's holder is unknown. */
  record Unreachable(Observed observed, String reason) implements Candidate {}

  /** The Lease was free, but the write to acquire it failed or another process was faster. */
  record NotAcquired(Observed observed) implements Candidate {}

  /** The Lease has not been read yet. */
  record Starting(Observed observed) implements Candidate {}

  /**
   * The API server has refused to return the Lease since the time {@code since}, typically because
   * a permission is missing.
   */
  record Refused(Observed observed, String reason, long since) implements Candidate {}

  /**
   * This process has acquired the Lease and keeps renewing it.
   *
   * @param term the number under which the Lease is held, as written to {@code
   *     spec.leaseTransitions}
   * @param until the time from which this process may start no more writes, unless a renewal
   *     succeeds
   * @param lastAnswer when the Lease was last read or written successfully
   * @param failure why the last request failed, or an empty string
   * @param lapsed whether the warning that {@code until} has passed was already logged
   */
  record Holding(
      LeaseRecord record, long term, long until, long lastAnswer, String failure, boolean lapsed)
      implements LeaseState {
    long nanosLeft() {
      return until - System.nanoTime();
    }

    String whyExpired() {
      return failure.isEmpty() ? "it was not renewed in time" : "not renewed: " + failure;
    }

    Holding failed(String reason) {
      return new Holding(record, term, until, lastAnswer, reason, lapsed);
    }

    Holding reread(LeaseRecord found) {
      return new Holding(found, term, until, System.nanoTime(), failure, lapsed);
    }

    Holding lapse() {
      return new Holding(record, term, until, lastAnswer, failure, true);
    }
  }

  /**
   * The final state: the Lease was lost, or this process has withdrawn from the election.
   *
   * @param problem describes the internal error that caused this state, or is empty
   */
  record Finished(String reason, String problem) implements LeaseState {}

  /**
   * The results of a candidate's reads of the Lease.
   *
   * @param highestTerm the highest {@code spec.leaseTransitions} that was read
   * @param lastAnswer when the Lease was last read successfully
   * @param holderIsSlow whether a holder has ever renewed the Lease after its renewal seemed
   *     overdue
   * @param uncontested whether the reads show that no other process is renewing the Lease
   * @param holderHasStopped whether the Lease is unchanged since the first read, at which it named
   *     a speaker that seemed to have stopped. A renewal after that does not make the holder slow,
   *     because it may have been under way when the speaker stopped
   */
  record Observed(
      LeaseView view,
      long highestTerm,
      long lastAnswer,
      boolean holderIsSlow,
      boolean uncontested,
      boolean holderHasStopped) {

    Observed after(LeaseRecord record, Set<String> stopped, LeaseSettings settings, long now) {
      LeaseView next = view.observe(record, now);
      boolean overdue = next.nanosUntilOverdue(settings, now) <= 0;
      boolean expired = next.nanosToWait(settings.identity(), settings.duration(), now) <= 0;
      boolean slow = holderIsSlow || (uncontested && !overdue);
      boolean hasStopped =
          view.seen() == null
              ? stopped.contains(record.holder())
              : holderHasStopped && next.equals(view);
      return new Observed(
          next,
          Math.max(highestTerm, record.transitions()),
          now,
          slow,
          slow ? expired : overdue,
          hasStopped);
    }

    boolean seemsUncontested() {
      return uncontested || holderHasStopped;
    }

    Observed outdated() {
      return new Observed(view, highestTerm, lastAnswer, holderIsSlow, false, false);
    }

    /**
     * Returns how long it takes until the Lease may be acquired, if it stays unchanged. Only the
     * time up to the last successful read counts as elapsed, because the holder may have renewed
     * the Lease since then.
     */
    long nanosUntilFree(LeaseSettings settings) {
      return view.nanosToWait(settings.identity(), settings.duration(), lastAnswer);
    }

    /**
     * Returns how long a candidate should wait before it reads an unchanged Lease again. Normally
     * it waits until the holder's renewal is overdue. If that has already happened, or a holder has
     * renewed late before, it waits until the Lease may be acquired.
     */
    long nanosUntilChange(LeaseSettings settings) {
      return uncontested || holderIsSlow
          ? nanosUntilFree(settings)
          : view.nanosUntilOverdue(settings, lastAnswer);
    }
  }
}
