package io.herald.kubernetes.lease;

import io.herald.kubernetes.client.KubernetesSettings.LeaseSettings;

/** The states of one process in the election. Times are those of {@link System#nanoTime}. */
sealed interface LeaseState {

  /** The next state, and the milliseconds until its request. */
  record Step(LeaseState next, long pause) {}

  /** A state before the Lease is held. */
  sealed interface Candidate extends LeaseState {
    Observed observed();
  }

  /** Another process holds the Lease. */
  record Waiting(Observed observed, String holder) implements Candidate {}

  /** The Lease is free, and is written next. */
  record Acquiring(Observed observed, LeaseRecord record, boolean exists) implements Candidate {}

  /** The API does not answer, so the holder is unknown. */
  record Unreachable(Observed observed, String reason) implements Candidate {}

  /** The Lease was free, but the write failed or another process was faster. */
  record NotAcquired(Observed observed) implements Candidate {}

  /** The Lease has not been read yet. */
  record Starting(Observed observed) implements Candidate {}

  /** The API does not let this process read the Lease. */
  record Refused(Observed observed, String reason, long since) implements Candidate {}

  /**
   * The Lease is being renewed.
   *
   * @param until when this process must stop writing, unless a renewal succeeds
   * @param failure why the last request failed, or an empty string
   * @param lapsed whether it was logged that {@code until} has passed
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
   * The Lease was lost or closed, and is never held again. {@code problem} describes an internal
   * error, if there was one.
   */
  record Finished(String reason, String problem) implements LeaseState {}

  /**
   * What a candidate has learned from reading the Lease.
   *
   * @param holderIsSlow whether a holder has renewed after it seemed overdue
   */
  record Observed(
      LeaseView view,
      long highestTerm,
      long lastAnswer,
      boolean holderIsSlow,
      boolean uncontested) {

    Observed after(LeaseRecord record, LeaseSettings settings, long now) {
      LeaseView next = view.observe(record, now);
      boolean overdue = next.nanosUntilOverdue(settings, now) <= 0;
      boolean expired = next.nanosToWait(settings.identity(), settings.duration(), now) <= 0;
      boolean slow = holderIsSlow || (uncontested && !overdue);
      return new Observed(
          next, Math.max(highestTerm, record.transitions()), now, slow, slow ? expired : overdue);
    }

    Observed outdated() {
      return new Observed(view, highestTerm, lastAnswer, holderIsSlow, false);
    }

    /** Counts from the last read, so that time without an answer is not held against the holder. */
    long nanosUntilFree(LeaseSettings settings) {
      return view.nanosToWait(settings.identity(), settings.duration(), lastAnswer);
    }

    /** Returns when an unchanged Lease becomes uncontested, or else free. */
    long nanosUntilChange(LeaseSettings settings) {
      return uncontested || holderIsSlow
          ? nanosUntilFree(settings)
          : view.nanosUntilOverdue(settings, lastAnswer);
    }
  }
}
