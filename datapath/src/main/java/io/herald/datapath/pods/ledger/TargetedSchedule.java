package io.herald.datapath.pods.ledger;

import io.herald.datapath.pods.ledger.PodDecisions.Deletion;
import io.herald.model.net.IpAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Decides when a targeted {@link Sweep} runs, and for which pods. One runs at a time, and each is
 * followed by a pause. Not thread-safe; times are those of {@link System#nanoTime}.
 */
final class TargetedSchedule {

  /** The shortest pause after a sweep. */
  static final Duration MIN_PAUSE = Duration.ofMillis(250);

  /** The pause is this multiple of a sweep's duration, which limits the CPU time. */
  static final int PAUSE_FACTOR = 3;

  /**
   * The shortest time between two searches for a pod's stalled connections. A connection is stalled
   * for longer than this before its client retransmits for the fifth time, after 6.2 s.
   */
  private static final Duration SEARCH_INTERVAL = Duration.ofMillis(1500);

  /** The time from a reset to the first repeated sweep. It doubles for each further one. */
  private static final Duration FIRST_REPETITION = Duration.ofSeconds(3);

  private record Repetition(long at, long delay) {}

  private final Set<IpAddress> requested = new HashSet<>();
  private final Map<IpAddress, Repetition> repetitions = new HashMap<>();

  /** The deletions that a sweep has applied, or is applying. */
  private final Set<Deletion> applied = new HashSet<>();

  private Set<IpAddress> running = Set.of();
  private OptionalLong pausedUntil = OptionalLong.empty();
  private OptionalLong searchAt = OptionalLong.empty();

  void request(IpAddress pod) {
    requested.add(pod);
  }

  void repeatDeletions() {
    applied.clear();
  }

  /**
   * Records that connections to a pod have been reset. It is swept several times more, because a
   * slow kube-proxy can send their next packets to that pod again.
   */
  void recordReset(IpAddress pod, long now) {
    long delay = FIRST_REPETITION.toNanos();
    repetitions.put(pod, new Repetition(now + delay, delay));
  }

  /** Returns the nanoseconds until the next sweep is due, or {@code Long.MAX_VALUE}. */
  long dueIn(Set<Deletion> deletions, long now) {
    applied.retainAll(deletions);
    if (!running.isEmpty()) {
      return Long.MAX_VALUE;
    }
    long due = requested.isEmpty() && applied.size() == deletions.size() ? Long.MAX_VALUE : 0;
    for (Repetition repetition : repetitions.values()) {
      due = Math.min(due, repetition.at() - now);
    }
    if (deletions.stream().anyMatch(deletion -> deletion.evidence().needsStall())) {
      due = Math.min(due, searchAt.orElse(now) - now);
    }
    return Math.max(due, Math.max(0, pausedUntil.orElse(now) - now));
  }

  /** Records the start of a sweep that is due, and returns its pods. */
  Set<IpAddress> start(Set<Deletion> deletions, long now) {
    boolean searches = searchAt.orElse(now) - now <= 0;
    for (Deletion deletion : deletions) {
      if (applied.add(deletion) || (searches && deletion.evidence().needsStall())) {
        requested.add(deletion.pod().pod());
      }
    }
    if (searches) {
      searchAt = OptionalLong.empty();
    }
    for (IpAddress pod : Set.copyOf(repetitions.keySet())) {
      Repetition repetition = repetitions.get(pod);
      if (repetition.at() - now <= 0) {
        requested.add(pod);
        long delay = 2 * repetition.delay();
        repetitions.put(pod, new Repetition(now + delay, delay));
      }
    }
    repetitions.values().removeIf(next -> next.delay() >= SweepSchedule.MAX_DELAY.toNanos());
    running = Set.copyOf(requested);
    requested.clear();
    return running;
  }

  void recordFailure(long now) {
    requested.addAll(running);
    running = Set.of();
    pausedUntil = OptionalLong.of(now + SweepSchedule.MIN_PAUSE.toNanos());
  }

  /**
   * Records that a sweep has finished. The search for stalled connections can go on for as long as
   * a pod has clients, so it may take no more of the CPU time than the full sweeps.
   */
  void recordSuccess(Sweep sweep, long now) {
    running = Set.of();
    applied.removeIf(deletion -> sweep.spared().contains(deletion.pod()));
    long duration = now - sweep.startedAt();
    long pause = Math.min(PAUSE_FACTOR * duration, SweepSchedule.MAX_DELAY.toNanos());
    pausedUntil = OptionalLong.of(now + Math.max(pause, MIN_PAUSE.toNanos()));
    if (searchAt.isEmpty()) {
      searchAt = OptionalLong.of(now + SweepSchedule.longPause(duration, SEARCH_INTERVAL));
    }
  }
}
