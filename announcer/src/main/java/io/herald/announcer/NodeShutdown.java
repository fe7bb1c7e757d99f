package io.herald.announcer;

import io.herald.announcer.takeover.Decision;
import io.herald.announcer.takeover.SituationTracker;
import io.herald.announcer.takeover.Takeover;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Decides when a speaker that hands over its addresses may stop: once it has none left that another
 * node can take. This class runs on the thread of {@link AnnouncementController}.
 */
final class NodeShutdown {

  /**
   * How long a stopping speaker waits for an unreachable standby to return and take an address.
   * Most return quickly, and a hand-over disturbs clients less than a takeover. This must be much
   * less than {@code herald.cluster.leave-timeout}.
   */
  private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(2);

  private record Draining(long since, Runnable whenDone) {}

  private final SituationTracker tracker;
  private final LongSupplier nanoTime;
  private Optional<Draining> draining = Optional.empty();

  NodeShutdown(SituationTracker tracker, LongSupplier nanoTime) {
    this.tracker = tracker;
    this.nanoTime = nanoTime;
  }

  /** Starts the shutdown. {@code whenDone} runs when the speaker may stop. */
  void begin(Runnable whenDone) {
    draining = Optional.of(new Draining(nanoTime.getAsLong(), whenDone));
  }

  /**
   * Runs the callback given to {@link #begin} if no address is left to hand over. Call this method
   * on each tick, and whenever this node has stopped answering for an address.
   */
  void advance() {
    if (draining.filter(this::isDone).isPresent()) {
      Runnable done = draining.get().whenDone();
      draining = Optional.empty();
      done.run();
    }
  }

  private boolean isDone(Draining drain) {
    long now = nanoTime.getAsLong();
    boolean withinTimeout = now - drain.since() < HANDOVER_TIMEOUT.toNanos();
    return tracker.own().claims().stream()
        .map(claim -> tracker.situation(claim.address()))
        .noneMatch(
            situation ->
                Takeover.decide(situation) instanceof Decision.HandOver
                    || (withinTimeout && situation.mayHaveStandby()));
  }
}
