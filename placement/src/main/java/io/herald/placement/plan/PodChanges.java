package io.herald.placement.plan;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.PodState;
import io.herald.model.snapshot.ReadyPods;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.owners.PodTimeline.Replacement;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Compares the Services' endpoints from one allocation pass to the next. It finds the Services
 * whose pods have just been replaced, and those that have been without a ready pod for a long time.
 * The pods of the first snapshot count as old, since they may have had clients for long. Not
 * thread-safe; times are those of {@link System#nanoTime}.
 */
final class PodChanges {

  /**
   * How long an owner goes on answering for an address whose pods are present but not ready. An
   * overloaded pod usually recovers, or is restarted by its liveness probe, within this time.
   */
  static final Duration UNREADY_TIMEOUT = Duration.ofMinutes(5);

  /**
   * How long a pod counts as new after it has first become ready. In a rolling update, this is the
   * time within which the old pod must end.
   */
  static final Duration NEW_FOR = Duration.ofSeconds(10);

  /** How long a pod counts as new if it has become ready before its node's speaker has started. */
  static final Duration NEW_WITHOUT_SPEAKER_FOR = Duration.ofMinutes(2);

  /**
   * The pods of a Service with more endpoints than this never count as new, to bound the memory.
   */
  static final int MAX_ENDPOINTS = 32;

  /** The state of one Service whose pods have changed recently. */
  private static final class Rollout {
    /** The pods that have never been ready. */
    final Set<IpAddress> starting = new HashSet<>();

    /** The time at which each new pod stops counting as new. */
    final Map<IpAddress, Long> newUntil = new HashMap<>();

    /**
     * The number of endpoints, apart from those that were starting, when the Service was last
     * stable.
     */
    int replicas;

    long changedAt;
    boolean beforeSpeaker;

    /**
     * True if a ready pod on a live node has left the Service without terminating first. Its labels
     * have probably changed, so it still has its connections.
     */
    boolean oldPodMayRun;

    Rollout(int replicas, long now) {
      this.replicas = replicas;
      changedAt = now;
    }
  }

  private final Map<ServiceKey, Rollout> rollouts = new HashMap<>();
  private final Map<ServiceKey, Long> unreadySince = new HashMap<>();
  private Optional<ClusterSnapshot> last = Optional.empty();

  /**
   * Records the changes since the last snapshot.
   *
   * @param speakers the nodes whose speakers are reachable
   * @param plan the current plan
   */
  void update(ClusterSnapshot snapshot, Set<String> speakers, Plan plan, long now) {
    unreadySince.keySet().removeIf(service -> !snapshot.endpointsOf(service).isUnready());
    for (ServiceKey service : snapshot.services().keySet()) {
      Endpoints after = snapshot.endpointsOf(service);
      Endpoints before = last.orElse(snapshot).endpointsOf(service);
      if (after.isUnready()) {
        unreadySince.putIfAbsent(service, now);
      }
      if (!after.equals(before) && !snapshot.services().get(service).ingress().isEmpty()) {
        recordChange(service, before, after, speakers, now);
      }
    }
    last = Optional.of(snapshot);
    rollouts.keySet().retainAll(snapshot.services().keySet());
    rollouts.values().forEach(rollout -> rollout.newUntil.values().removeIf(end -> now - end >= 0));
    // Forget a replacement once the addresses are on the pods' node. If that node failed next, the
    // remembered replacement would move them from its standby back to the failed node.
    replaced().keySet().stream()
        .filter(service -> isOnPodNode(snapshot, snapshot.services().get(service), plan))
        .forEach(rollouts::remove);
    rollouts
        .values()
        .removeIf(
            rollout ->
                rollout.starting.isEmpty()
                    && now - rollout.changedAt >= NEW_WITHOUT_SPEAKER_FOR.toNanos());
  }

  private void recordChange(
      ServiceKey service, Endpoints before, Endpoints after, Set<String> speakers, long now) {
    if (Math.max(count(before), count(after)) > MAX_ENDPOINTS) {
      rollouts.remove(service);
      return;
    }
    Rollout rollout =
        rollouts.computeIfAbsent(service, key -> new Rollout(countReady(before), now));
    int started = count(before) - rollout.starting.size();
    if (now - rollout.changedAt >= StablePods.STABILIZATION_TIMEOUT.toNanos() && started > 0) {
      rollout.replicas = started;
    }
    rollout.changedAt = now;
    Map<IpAddress, PodState> old = before.podStates();
    Map<IpAddress, PodState> pods = after.podStates();
    rollout.starting.retainAll(pods.keySet());
    pods.keySet().stream().filter(pod -> !old.containsKey(pod)).forEach(rollout.starting::add);
    for (IpAddress pod : pods.keySet()) {
      if (pods.get(pod) == PodState.READY && rollout.starting.remove(pod)) {
        rollout.beforeSpeaker = !speakers.containsAll(after.readyNodes());
        Duration time = rollout.beforeSpeaker ? NEW_WITHOUT_SPEAKER_FOR : NEW_FOR;
        rollout.newUntil.put(pod, now + time.toNanos());
      }
    }
    rollout.oldPodMayRun |=
        !Collections.disjoint(speakers, before.readyNodes())
            && old.keySet().stream()
                .anyMatch(pod -> old.get(pod) == PodState.READY && !pods.containsKey(pod));
  }

  /**
   * Returns the Services whose ready pods are all new. A Service must have as many ready pods as it
   * had before, because the first new pod of a rollout does not show where the others will run.
   */
  Map<ServiceKey, Replacement> replaced() {
    Map<ServiceKey, Replacement> replaced = new HashMap<>();
    rollouts.forEach(
        (service, rollout) -> {
          Endpoints endpoints = last.orElseThrow().endpointsOf(service);
          if (!rollout.newUntil.isEmpty()
              && countReady(endpoints) >= Math.max(1, rollout.replicas)
              && endpoints.readyPods().stream()
                  .flatMap(ReadyPods::pods)
                  .allMatch(pod -> rollout.newUntil.containsKey(pod.address()))) {
            replaced.put(service, replacement(rollout, endpoints));
          }
        });
    return replaced;
  }

  private static Replacement replacement(Rollout rollout, Endpoints endpoints) {
    if (rollout.oldPodMayRun || !rollout.starting.containsAll(endpoints.unreadyPods())) {
      return Replacement.OLD_PODS_REMAIN;
    }
    return rollout.beforeSpeaker ? Replacement.BEFORE_SPEAKER : Replacement.COMPLETE;
  }

  /**
   * Returns the Services whose pods have been present but not ready for {@link #UNREADY_TIMEOUT}.
   */
  Set<ServiceKey> unreadyTooLong(long now) {
    return unreadySince.keySet().stream()
        .filter(service -> now - unreadySince.get(service) >= UNREADY_TIMEOUT.toNanos())
        .collect(Collectors.toSet());
  }

  private static boolean isOnPodNode(ClusterSnapshot snapshot, Service service, Plan plan) {
    String node = snapshot.endpointsOf(service.key()).podNode().orElse("");
    return service.ingress().stream()
        .allMatch(
            address ->
                plan.assignment(address).filter(planned -> planned.isOwnedBy(node)).isPresent());
  }

  private static int count(Endpoints endpoints) {
    return countReady(endpoints) + endpoints.unreadyPods().size();
  }

  private static int countReady(Endpoints endpoints) {
    return endpoints.readyPods().stream().mapToInt(ReadyPods::size).sum();
  }
}
