package io.herald.datapath.pods.ledger;

import io.herald.datapath.pods.ledger.PodDecisions.Deletion;
import io.herald.model.net.IpAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Decides when a {@link Sweep} runs. Conntrack can have millions of entries, so a sweep runs only
 * for a reason:
 *
 * <ul>
 *   <li>A targeted sweep runs at once for the pods that have entries to delete, or that have left
 *       an address to which this node may have connections. {@link TargetedSchedule} paces these
 *       sweeps, and they never wait for a full one.
 *   <li>A full sweep runs soon if an address has got its first ready pod. It runs within {@link
 *       #MAX_DELAY} after any pod has left, and for as long as there are connections to such a pod.
 *       This also covers clients inside the cluster.
 * </ul>
 *
 * <p>Not thread-safe; times are those of {@link System#nanoTime}.
 */
public final class SweepSchedule {

  /** The shortest pause after a full sweep, and after a failure. */
  static final Duration MIN_PAUSE = Duration.ofSeconds(3);

  /**
   * The pause is this multiple of a sweep's duration, up to {@link #MAX_DELAY}, which limits the
   * CPU time.
   */
  private static final int PAUSE_FACTOR = 20;

  static final Duration MAX_DELAY = Duration.ofMinutes(1);

  /** How long the rules that record clients' SYNs may need to be replaced. */
  static final Duration SAMPLING_DELAY = Duration.ofSeconds(5);

  private final TargetedSchedule targeted = new TargetedSchedule();

  /** The pods that have left each address, and that no sweep has been requested for. */
  private final Map<IpAddress, Set<IpAddress>> departed = new HashMap<>();

  /** For each address, the latest time at which this node may have had a connection to it. */
  private final Map<IpAddress, Long> usedAt = new HashMap<>();

  private OptionalLong dueAt = OptionalLong.empty();
  private OptionalLong pausedUntil = OptionalLong.empty();
  private OptionalLong lastDepartureAt = OptionalLong.empty();
  private boolean running;

  /** The latest time at which a client of any address may have connected unnoticed. */
  private OptionalLong unsampledAt = OptionalLong.empty();

  /**
   * Records that an address has been added or removed. That can replace the rules that record SYNs,
   * which loses the latest ones, so every address counts as used until a full sweep has looked.
   */
  void recordChangedAddresses(long now) {
    unsampledAt = OptionalLong.of(now + SAMPLING_DELAY.toNanos());
    request(pausedUntil.isEmpty() ? now : now + MAX_DELAY.toNanos());
  }

  /** Records that a client has opened a connection to this address through this node. */
  public void recordClient(IpAddress address, long now) {
    usedAt.merge(address, now, (before, next) -> before - next > 0 ? before : next);
    departed.getOrDefault(address, Set.of()).forEach(targeted::request);
    departed.remove(address);
  }

  /**
   * Records that a pod has left an address, or has stopped being ready.
   *
   * @param interrupted whether the pod's node has been silent. Clients then retransmit to other
   *     nodes, which creates conntrack entries without a SYN
   */
  void recordDeparture(ServicePod pod, boolean interrupted, long now) {
    lastDepartureAt = OptionalLong.of(now);
    request(now + MAX_DELAY.toNanos());
    if (interrupted || unsampledAt.isPresent() || usedAt.containsKey(pod.address())) {
      targeted.request(pod.pod());
    } else {
      departed.computeIfAbsent(pod.address(), unused -> new HashSet<>()).add(pod.pod());
    }
  }

  /** Records that connections to a pod have been reset without a sweep. */
  void recordReset(IpAddress pod, long now) {
    targeted.recordReset(pod, now);
  }

  /**
   * Requests a full sweep, because a client whose entry is deleted can now reach a pod that resets
   * its connection.
   */
  void recordFirstReadyPod(long now) {
    request(now);
  }

  /**
   * Makes the next sweep delete all selected entries again, because the rules that skip pods have
   * been reloaded, and may have been missing.
   */
  public void repeatDeletions() {
    targeted.repeatDeletions();
  }

  private void request(long at) {
    if (dueAt.isEmpty() || at - dueAt.getAsLong() < 0) {
      dueAt = OptionalLong.of(at);
    }
  }

  /** Returns the nanoseconds until the next sweep is due, or {@code Long.MAX_VALUE}. */
  public long dueIn(Set<Deletion> deletions, long now) {
    return Math.min(fullSweepDueIn(now), targeted.dueIn(deletions, now));
  }

  private long fullSweepDueIn(long now) {
    return running || dueAt.isEmpty()
        ? Long.MAX_VALUE
        : Math.max(Math.max(0, pausedUntil.orElse(now) - now), dueAt.getAsLong() - now);
  }

  /**
   * Records the start of the sweeps that are due, and returns the pods of each. An empty set stands
   * for a full sweep.
   */
  public List<Set<IpAddress>> start(Set<Deletion> deletions, long now) {
    List<Set<IpAddress>> sweeps = new ArrayList<>();
    if (targeted.dueIn(deletions, now) <= 0) {
      sweeps.add(targeted.start(deletions, now));
    }
    if (fullSweepDueIn(now) <= 0) {
      sweeps.add(Set.of());
      running = true;
      dueAt = OptionalLong.empty();
      departed.clear();
      // Sweep once more after the last pod has left, because a slow kube-proxy may still choose it.
      if (lastDepartureAt.isPresent() && now - lastDepartureAt.getAsLong() < MAX_DELAY.toNanos()) {
        request(lastDepartureAt.getAsLong() + MAX_DELAY.toNanos());
      }
    }
    return sweeps;
  }

  public void recordFailure(Sweep sweep, long now) {
    if (!sweep.isFull()) {
      targeted.recordFailure(now);
      return;
    }
    running = false;
    pausedUntil = OptionalLong.of(now + MIN_PAUSE.toNanos());
    request(now);
  }

  /**
   * Records that a sweep has finished. The first full sweep is repeated once, because kube-proxy
   * may start later than the speaker.
   */
  public void recordSuccess(Sweep sweep, long now) {
    if (pausedUntil.isEmpty() || !sweep.collected().isEmpty()) {
      request(now + MAX_DELAY.toNanos());
    }
    sweep.abandonedPods().forEach(pod -> targeted.recordReset(pod, now));
    if (sweep.isFull()) {
      running = false;
      pausedUntil = OptionalLong.of(now + longPause(now - sweep.startedAt(), MIN_PAUSE));
      usedAt.values().removeIf(at -> at - sweep.startedAt() < 0);
      if (unsampledAt.isPresent() && unsampledAt.getAsLong() - sweep.startedAt() < 0) {
        unsampledAt = OptionalLong.empty();
      }
    } else {
      targeted.recordSuccess(sweep, now);
    }
    sweep.addressesInUse().forEach(address -> recordClient(address, sweep.startedAt()));
  }

  /** Returns the nanoseconds to wait after a sweep that took this long, if nothing is urgent. */
  static long longPause(long duration, Duration shortest) {
    return Math.max(Math.min(PAUSE_FACTOR * duration, MAX_DELAY.toNanos()), shortest.toNanos());
  }
}
