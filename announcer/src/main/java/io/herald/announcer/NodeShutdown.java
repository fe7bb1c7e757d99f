package io.herald.announcer;

import io.herald.announcer.takeover.Decision;
import io.herald.announcer.takeover.Knowledge;
import io.herald.announcer.takeover.Takeover;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Tells when a speaker that hands over its addresses may stop: when it answers for none that
 * another node can take. Part of {@link Announcers}, on its thread.
 */
final class NodeShutdown {

  /**
   * How long to wait for a standby that is out of reach. Most are back at once, and can take the
   * address without having to notice our death. Much less than {@code
   * herald.cluster.leave-timeout}.
   */
  private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(2);

  private final Knowledge knowledge;
  private final LongSupplier nanoTime;
  private Optional<Runnable> whenDone = Optional.empty();
  private long patientSince;

  NodeShutdown(Knowledge knowledge, LongSupplier nanoTime) {
    this.knowledge = knowledge;
    this.nanoTime = nanoTime;
  }

  /** The speaker is to stop; {@code whenDone} runs when it may. */
  void begin(Runnable whenDone) {
    this.whenDone = Optional.of(whenDone);
    patientSince = nanoTime.getAsLong();
  }

  /** Call it whenever an address is withdrawn, and regularly. */
  void check() {
    if (whenDone.isPresent() && isDone()) {
      Runnable done = whenDone.get();
      whenDone = Optional.empty();
      done.run();
    }
  }

  private boolean isDone() {
    long now = nanoTime.getAsLong();
    boolean patient = now - patientSince < HANDOVER_TIMEOUT.toNanos();
    return knowledge.claims().stream()
        .map(claim -> knowledge.situation(claim.address()))
        .noneMatch(
            situation ->
                Takeover.decide(situation) instanceof Decision.HandOver
                    || (patient && situation.mayHaveStandby()));
  }
}
