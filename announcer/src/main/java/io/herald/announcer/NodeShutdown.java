package io.herald.announcer;

import io.herald.announcer.takeover.Decision;
import io.herald.announcer.takeover.Knowledge;
import io.herald.announcer.takeover.Takeover;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Decides when a speaker that hands over its addresses may stop: once it has none left that another
 * node can take. This class is part of {@link Announcers} and runs on its thread.
 */
final class NodeShutdown {

  /**
   * How long to wait for an unreachable standby. Most return quickly, and a hand-over is faster
   * than a takeover. This must be much less than {@code herald.cluster.leave-timeout}.
   */
  private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(2);

  private final Knowledge knowledge;
  private final LongSupplier nanoTime;
  private Optional<Runnable> whenDone = Optional.empty();
  private long startedAt;

  NodeShutdown(Knowledge knowledge, LongSupplier nanoTime) {
    this.knowledge = knowledge;
    this.nanoTime = nanoTime;
  }

  /** Starts the shutdown. {@code whenDone} runs when the speaker may stop. */
  void begin(Runnable whenDone) {
    this.whenDone = Optional.of(whenDone);
    startedAt = nanoTime.getAsLong();
  }

  /** Checks whether the speaker may stop. Call it regularly and after each withdrawal. */
  void check() {
    if (whenDone.isPresent() && isDone()) {
      Runnable done = whenDone.get();
      whenDone = Optional.empty();
      done.run();
    }
  }

  private boolean isDone() {
    long now = nanoTime.getAsLong();
    boolean withinTimeout = now - startedAt < HANDOVER_TIMEOUT.toNanos();
    return knowledge.claims().stream()
        .map(claim -> knowledge.situation(claim.address()))
        .noneMatch(
            situation ->
                Takeover.decide(situation) instanceof Decision.HandOver
                    || (withinTimeout && situation.mayHaveStandby()));
  }
}
