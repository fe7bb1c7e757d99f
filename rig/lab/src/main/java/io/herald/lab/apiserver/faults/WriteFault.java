package io.herald.lab.apiserver.faults;

import java.time.Duration;

/**
 * What happens to one write. Writes with different delays overtake each other.
 *
 * @param delay the time before the write is handled, even if its client has gone by then
 */
public record WriteFault(Duration delay, Outcome outcome) {
  public static final WriteFault NONE = new WriteFault(Duration.ZERO, Outcome.APPLIED);

  /** What becomes of the write after the delay. */
  public enum Outcome {
    APPLIED,
    /** The write is answered with status 500, as when an admission webhook is down. */
    REFUSED,
    /** The write is neither applied nor answered. */
    REQUEST_LOST,
    /** The write is applied, but not answered. */
    RESPONSE_LOST
  }
}
