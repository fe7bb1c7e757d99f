package io.herald.placement.plan;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.PersistentMap;
import io.herald.model.snapshot.PodState;
import io.herald.model.snapshot.ReadyPods;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.owners.PodTimeline;
import io.herald.placement.plan.NodeLosses.Outage;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the Services' endpoints from one allocation pass to the next, to find out which pods can
 * have connections. The pods of the first snapshot can, since their past is unknown.
 *
 * <p>A pod that leaves its Service has ended only if it was terminating, or if the nodes of all the
 * Service's pods have failed. Otherwise only labels may have changed, so that it runs on with its
 * connections. Herald never learns when such a pod ends, so the Service can have connections from
 * then on. Not thread-safe; times are those of {@link System#nanoTime}.
 */
final class PodChanges {

  /**
   * How long an owner goes on answering for an address without a ready pod. An overloaded pod
   * usually recovers, or is restarted by its liveness probe, within this time.
   */
  static final Duration UNREADY_TIMEOUT = Duration.ofMinutes(5);

  /** How long a pod counts as new after it has first become ready. */
  static final Duration NEW_FOR = Duration.ofSeconds(10);

  /**
   * Replaces {@link #NEW_FOR} if the old pods were lost with their node. After a reboot, the node's
   * speaker can start much later than its other pods.
   */
  static final Duration NEW_AFTER_FAILURE_FOR = Duration.ofMinutes(2);

  /**
   * The pods of a Service with more endpoints than this are not tracked, to bound the memory. It
   * counts as having connections from then on.
   */
  static final int MAX_ENDPOINTS = 32;

  /** The state of one Service whose pods have changed recently. */
  private static final class Rollout {
    /** The pods that have never been ready. */
    final Set<IpAddress> starting = new HashSet<>();

    /** The time at which each new pod has first become ready. */
    final Map<IpAddress, Long> readyAt = new HashMap<>();

    /**
     * The outages of the nodes of the Service's pods, recorded if all of them had one when a pod
     * vanished or was evicted.
     */
    final Map<String, Outage> failedNodes = new HashMap<>();

    /** The number of pods that had started when the Service was last stable. */
    int replicas;

    long changedAt;

    Rollout(int replicas, long now) {
      this.replicas = replicas;
      changedAt = now;
    }
  }

  private final Map<ServiceKey, Rollout> rollouts = new HashMap<>();
  private final Map<ServiceKey, Long> unreadySince = new HashMap<>();
  private final Map<ServiceKey, Long> selectorChangedAt = new HashMap<>();

  /** The Services that a pod has left without ending. */
  private final Set<ServiceKey> withUnlistedPods = new HashSet<>();

  private final NodeLosses outages = new NodeLosses();
  private Optional<ClusterSnapshot> last = Optional.empty();
  private Map<ServiceKey, List<IpAddress>> addresses = Map.of();

  /** Records the changes since the last input. {@code plan} is the current plan. */
  void update(PlannerInput input, Plan plan) {
    ClusterSnapshot snapshot = input.snapshot();
    ClusterSnapshot previous = last.orElse(snapshot);
    last = Optional.of(snapshot);
    long now = input.nanos();
    outages.update(input.speakers(), snapshot.nodes().keySet(), now);
    unreadySince.keySet().removeIf(service -> !snapshot.endpointsOf(service).isUnready());
    Set<ServiceKey> changed = PersistentMap.changedKeys(addresses, input.addresses());
    addresses = input.addresses();
    changed.addAll(snapshot.changedServices(previous));
    changed.removeIf(service -> !addresses.containsKey(service));
    for (ServiceKey service : changed) {
      Endpoints after = snapshot.endpointsOf(service);
      Endpoints before = previous.endpointsOf(service);
      if (after.isUnready()) {
        unreadySince.putIfAbsent(service, now);
      }
      if (!after.equals(before)) {
        recordChange(service, before, after, now);
      }
      Service old = previous.services().get(service);
      Service current = snapshot.services().get(service);
      if (old != null
          && current != null
          && old.exposure().selector() != current.exposure().selector()
          && (count(before) > 0 || rollouts.containsKey(service))) {
        // A new selector can leave out any pod, even one that is terminating or has survived a
        // failure.
        withUnlistedPods.add(service);
        selectorChangedAt.put(service, now);
      }
    }
    forgetOutdated(input, plan);
  }

  private void forgetOutdated(PlannerInput input, Plan plan) {
    long now = input.nanos();
    withUnlistedPods.removeIf(service -> !input.addresses().containsKey(service));
    selectorChangedAt.values().removeIf(at -> now - at >= UNREADY_TIMEOUT.toNanos());
    rollouts.keySet().removeIf(service -> !input.addresses().containsKey(service));
    rollouts
        .values()
        .removeIf(
            rollout ->
                rollout.starting.isEmpty()
                    && rollout.failedNodes.isEmpty()
                    && now - rollout.changedAt >= NEW_AFTER_FAILURE_FOR.toNanos());
    for (Rollout rollout : rollouts.values()) {
      boolean recovered =
          rollout.readyAt.values().stream()
              .anyMatch(at -> now - at >= NEW_AFTER_FAILURE_FOR.toNanos());
      if (recovered
          || !rollout.failedNodes.entrySet().stream()
              .allMatch(
                  failed -> outages.of(failed.getKey()).equals(Optional.of(failed.getValue())))) {
        rollout.failedNodes.clear();
      }
    }
    // Forget a replacement once the addresses are on the pods' node. If that node failed next, the
    // remembered replacement would move them from its standby back to the failed node.
    for (ServiceKey service :
        changedServices(service -> isReplaced(service, NEW_AFTER_FAILURE_FOR, now))) {
      String node = endpoints(service).podNode().orElse("");
      if (input.addresses().getOrDefault(service, List.of()).stream()
          .allMatch(
              address ->
                  plan.assignment(address)
                      .filter(planned -> planned.isOwnedBy(node))
                      .isPresent())) {
        rollouts.get(service).readyAt.clear();
        rollouts.get(service).failedNodes.clear();
      }
    }
  }

  private void recordChange(ServiceKey service, Endpoints before, Endpoints after, long now) {
    if (Math.max(count(before), count(after)) > MAX_ENDPOINTS) {
      rollouts.remove(service);
      withUnlistedPods.add(service);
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

    // If the pods' addresses are unknown, as with hand-written endpoints, any change counts.
    boolean vanished =
        (before.anyServing() && old.isEmpty())
            || old.keySet().stream()
                .anyMatch(
                    pod ->
                        !pods.containsKey(pod)
                            && !rollout.starting.contains(pod)
                            && !before.terminatingPods().contains(pod));
    Set<String> nodes = before.nodes();
    Map<String, Outage> failed = new HashMap<>();
    nodes.forEach(node -> outages.of(node).ifPresent(outage -> failed.put(node, outage)));
    boolean allFailed = !nodes.isEmpty() && failed.size() == nodes.size();
    // Kubernetes evicts the pods of a node that stays down, but they cannot close their
    // connections.
    // A pod that became ready during the outage runs, and only its node's speaker is missing.
    boolean evicted =
        !after.terminatingPods().isEmpty()
            && failed.values().stream().allMatch(Outage::isSilent)
            && after.terminatingPods().stream()
                .flatMap(pod -> Stream.ofNullable(rollout.readyAt.get(pod)))
                .allMatch(at -> failed.values().stream().allMatch(outage -> outage.beganAfter(at)));
    if (allFailed && (vanished || evicted)) {
      rollout.failedNodes.putAll(failed);
    } else if (vanished) {
      withUnlistedPods.add(service);
    } else if (!before.terminatingPods().containsAll(after.terminatingPods())) {
      // A pod terminates on a working node, so the next pods replace that one and not the lost
      // ones.
      rollout.failedNodes.clear();
    }

    rollout.starting.retainAll(pods.keySet());
    rollout.readyAt.keySet().retainAll(pods.keySet());
    pods.forEach(
        (pod, state) -> {
          if (!old.containsKey(pod)) {
            rollout.starting.add(pod);
          }
          if (state == PodState.READY && rollout.starting.remove(pod)) {
            rollout.readyAt.put(pod, now);
          }
        });
  }

  /** Returns the facts for placement, with {@code stableNodes} added unchanged. */
  PodTimeline timeline(Map<IpAddress, Set<String>> stableNodes, long now) {
    return new PodTimeline(
        stableNodes,
        changedServices(this::isStarting),
        changedServices(service -> isReplaced(service, NEW_FOR, now)),
        changedServices(
            service ->
                isLost(service)
                    && hasOnlyStartingUnreadyPods(service)
                    && isReplaced(service, NEW_AFTER_FAILURE_FOR, now)),
        Set.copyOf(selectorChangedAt.keySet()),
        unreadySince.keySet().stream()
            .filter(service -> now - unreadySince.get(service) >= UNREADY_TIMEOUT.toNanos())
            .collect(Collectors.toSet()));
  }

  /**
   * Returns whether all ready pods of the Service have become ready within the given time. There
   * must be as many as before, because the first new pod of a rollout does not show where the
   * others will run.
   */
  private boolean isReplaced(ServiceKey service, Duration within, long now) {
    Rollout rollout = rollouts.get(service);
    Endpoints endpoints = endpoints(service);
    return countReady(endpoints) >= Math.max(1, rollout.replicas)
        && endpoints.readyPods().stream()
            .flatMap(ReadyPods::pods)
            .map(pod -> rollout.readyAt.get(pod.address()))
            .allMatch(at -> at != null && now - at < within.toNanos());
  }

  /** Returns whether the Service's old pods were lost, and its new ones have never been ready. */
  private boolean isStarting(ServiceKey service) {
    return endpoints(service).isUnready()
        && hasOnlyStartingUnreadyPods(service)
        && !withUnlistedPods.contains(service)
        && isLost(service);
  }

  /**
   * Returns whether the Service's old pods were lost with their nodes. Each of those is still down,
   * or it has rebooted and the new pods run on one of them. If the new pods are elsewhere after a
   * reboot, or if the selector has changed, the old ones may have started again and been
   * relabelled.
   */
  private boolean isLost(ServiceKey service) {
    Map<String, Outage> failed = rollouts.get(service).failedNodes;
    boolean inPlace = endpoints(service).podNode().filter(failed::containsKey).isPresent();
    return !failed.isEmpty()
        && !selectorChangedAt.containsKey(service)
        && failed.values().stream()
            .allMatch(outage -> outage.isDown() || (inPlace && outage.endedInReboot()));
  }

  private boolean hasOnlyStartingUnreadyPods(ServiceKey service) {
    return rollouts.get(service).starting.containsAll(endpoints(service).unreadyPods());
  }

  private Set<ServiceKey> changedServices(Predicate<ServiceKey> wanted) {
    return rollouts.keySet().stream().filter(wanted).collect(Collectors.toSet());
  }

  private Endpoints endpoints(ServiceKey service) {
    return last.orElseThrow().endpointsOf(service);
  }

  private static int count(Endpoints endpoints) {
    return countReady(endpoints) + endpoints.unreadyPods().size();
  }

  private static int countReady(Endpoints endpoints) {
    return endpoints.readyPods().stream().mapToInt(ReadyPods::size).sum();
  }
}
