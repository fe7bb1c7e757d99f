package io.herald.health.forwarding;

import io.herald.health.forwarding.ClientWatch.Sample;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Decides whether the clients of a suspected node prove that it forwards nothing. They do if the
 * node has served none of them for the time that proves a failure, although they kept trying for
 * half of that time. Each suspicion has its own instance. Not thread-safe; times are those of
 * {@link System#nanoTime}.
 */
final class UnansweredClients {
  /** Attempts that are further apart do not add up, because each may be a single lost packet. */
  private static final Duration MAX_GAP = Duration.ofSeconds(10);

  private final Duration proof;

  /** When a client was last served, or else when the observation began. */
  private OptionalLong servedAt = OptionalLong.empty();

  private OptionalLong firstAttempt = OptionalLong.empty();
  private long lastAttempt;
  private boolean accepted;
  private boolean proven;

  UnansweredClients(Duration proof) {
    this.proof = proof;
  }

  void record(Sample sample, long now) {
    accepted |= sample == Sample.ACCEPTED;
    if (servedAt.isEmpty() || accepted || sample == Sample.SERVED) {
      servedAt = OptionalLong.of(now);
      firstAttempt = OptionalLong.empty();
    } else if (sample == Sample.UNANSWERED) {
      if (firstAttempt.isEmpty() || now - lastAttempt > MAX_GAP.toNanos()) {
        firstAttempt = OptionalLong.of(now);
      }
      lastAttempt = now;
      proven |=
          now - servedAt.getAsLong() >= proof.toNanos()
              && now - firstAttempt.getAsLong() >= proof.toNanos() / 2;
    }
  }

  /**
   * Returns whether the node has accepted a new connection during the suspicion. Only the probes
   * are dropped then, so clients that fail later have another cause, such as a NetworkPolicy.
   */
  boolean haveClearedNode() {
    return accepted;
  }

  boolean proveFailure() {
    return proven;
  }
}
