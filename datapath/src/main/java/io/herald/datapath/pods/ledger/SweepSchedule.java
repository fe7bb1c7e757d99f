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
 * Decides when a {@link Sweep} runs. A sweep reads the whole conntrack table, which can have
 * millions of entries, so it runs only for a reason:
 *
 * <ul>
 *   <li>at once, if there are entries to delete;
 *   <li>soon, if a pod has left an address to which this node may have connections, or if an
 *       address has got its first ready pod;
 *   <li>within {@link #MAX_DELAY} after any other pod has left, and for as long as there are
 *       connections to such a pod. This also covers clients inside the cluster.
 * </ul>
 *
 * <p>Not thread-safe; times are those of {@link System#nanoTime}.
 */
public final class SweepSchedule {

  /** The shortest pause after a sweep, unless there are new entries to delete. */
  static final Duration MIN_PAUSE = Duration.ofSeconds(3);

  /**
   * The pause is this multiple of a sweep's duration, up to {@link #MAX_DELAY}, which limits the
   * CPU time.
   */
  private static final int PAUSE_FACTOR = 20;

  static final Duration MAX_DELAY = Duration.ofMinutes(1);

  /** How long the rules that record clients' SYNs may need to cover a new address. */
  static final Duration SAMPLING_DELAY = Duration.ofSeconds(5);

  /** The addresses that have lost a pod since the last sweep began. */
  private final Set<IpAddress> changed = new HashSet<>();

  /** For each address, the latest time at which this node may have had a connection to it. */
  private final Map<IpAddress, Long> usedAt = new HashMap<>();

  private Set<Deletion> applied = Set.of();
  private OptionalLong dueAt = OptionalLong.empty();
  private OptionalLong pausedUntil = OptionalLong.empty();
  private OptionalLong lastDepartureAt = OptionalLong.empty();
  private boolean repeatsDeletions;
  private boolean failing;
  private long startedAt;

  /**
   * The delay of the next repetition after a reset. It doubles after each sweep, and the
   * repetitions end when it reaches {@link #MAX_DELAY}.
   */
  private long repetitionDelay = Long.MAX_VALUE;

  void recordNewAddress(IpAddress address, long now) {
    usedAt.put(address, now + SAMPLING_DELAY.toNanos());
    request(pausedUntil.isEmpty() ? now : now + MAX_DELAY.toNanos());
  }

  /** Records that a client has opened a connection to this address through this node. */
  public void recordClient(IpAddress address, long now) {
    usedAt.merge(address, now, (before, next) -> before - next > 0 ? before : next);
    if (changed.contains(address)) {
      request(now);
    }
  }

  /**
   * Records that a pod has left an address, or has stopped being ready without terminating.
   *
   * @param interrupted whether the pod's node has been silent. Clients then retransmit to other
   *     nodes, which creates conntrack entries without a SYN
   */
  void recordDeparture(IpAddress address, boolean interrupted, long now) {
    changed.add(address);
    lastDepartureAt = OptionalLong.of(now);
    request(interrupted || usedAt.containsKey(address) ? now : now + MAX_DELAY.toNanos());
  }

  /**
   * Requests a sweep, because a client whose entry is deleted can now reach a pod that resets its
   * connection.
   */
  void recordFirstReadyPod(long now) {
    request(now);
  }

  /**
   * Makes the next sweep delete all selected entries again, because the rules that skip pods have
   * been reloaded, and may have been missing.
   */
  public void repeatDeletions() {
    repeatsDeletions = true;
  }

  private void request(long at) {
    if (dueAt.isEmpty() || at - dueAt.getAsLong() < 0) {
      dueAt = OptionalLong.of(at);
    }
  }

  /** Returns the nanoseconds until the next sweep is due, or {@code Long.MAX_VALUE}. */
  public long dueIn(Set<Deletion> deletions, long now) {
    long pause = Math.max(0, pausedUntil.orElse(now) - now);
    if (repeatsDeletions || !applied.containsAll(deletions)) {
      return failing ? pause : 0;
    }
    applied = deletions;
    return dueAt.isEmpty() ? Long.MAX_VALUE : Math.max(pause, dueAt.getAsLong() - now);
  }

  public void recordStart(long now) {
    startedAt = now;
    dueAt = OptionalLong.empty();
    changed.clear();
    repeatsDeletions = false;
    // Sweep once more after the last pod has left, because a slow kube-proxy may still choose it.
    if (lastDepartureAt.isPresent() && now - lastDepartureAt.getAsLong() < MAX_DELAY.toNanos()) {
      request(lastDepartureAt.getAsLong() + MAX_DELAY.toNanos());
    }
  }

  public void recordFailure(long now) {
    failing = true;
    pausedUntil = OptionalLong.of(now + MIN_PAUSE.toNanos());
    request(now);
  }

  /**
   * Records that a sweep has finished. The first sweep is repeated once, because kube-proxy may
   * start later than the speaker. A sweep that has reset connections is repeated several times,
   * because a slow kube-proxy can send their next packets to the old pod again.
   */
  public void recordSuccess(Sweep sweep, long now) {
    if (pausedUntil.isEmpty() || !sweep.collected().isEmpty()) {
      request(now + MAX_DELAY.toNanos());
    }
    repetitionDelay = sweep.hasResetUnlistedPods() ? MIN_PAUSE.toNanos() : repetitionDelay;
    if (repetitionDelay < MAX_DELAY.toNanos()) {
      request(now + repetitionDelay);
      repetitionDelay *= 2;
    }
    failing = false;
    applied = sweep.deletions();
    long pause = Math.min(PAUSE_FACTOR * (now - startedAt), MAX_DELAY.toNanos());
    pausedUntil = OptionalLong.of(now + Math.max(pause, MIN_PAUSE.toNanos()));
    usedAt.values().removeIf(at -> at - startedAt < 0);
    sweep.addressesInUse().forEach(address -> recordClient(address, startedAt));
  }
}
