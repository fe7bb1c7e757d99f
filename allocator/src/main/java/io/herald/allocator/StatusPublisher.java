package io.herald.allocator;

import io.herald.allocator.allocation.PoolUsage;
import io.herald.allocator.explain.LastDecision;
import io.herald.allocator.observation.Quarantine;
import io.herald.dynamicpools.tracking.PoolTracker;
import io.herald.model.api.KubernetesApi;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.ClusterSnapshot;
import java.util.List;

/**
 * Publishes the allocator's state on its own speaker, for the metrics and {@code /state}. Not
 * thread-safe.
 */
final class StatusPublisher {

  private final KubernetesApi api;
  private final AllocatorPorts ports;
  private final AllocatorInputs inputs;
  private final Quarantine quarantine;
  private final PoolTracker dynamicPools;
  private final ServiceReconciler reconciler;
  private final LastDecision lastDecision;

  private AllocatorStatus status = AllocatorStatus.waiting(0);
  private double planMessageShare;

  StatusPublisher(AllocatorParts parts) {
    api = parts.api();
    ports = parts.ports();
    inputs = parts.inputs();
    quarantine = parts.quarantine();
    dynamicPools = parts.dynamicPools();
    reconciler = parts.reconciler();
    lastDecision = parts.lastDecision();
  }

  /**
   * Records the size of the plan's largest message, as a fraction of the size that Akka can send.
   */
  void recordPlanSize(double share) {
    planMessageShare = share;
  }

  /** Returns the usage of the pools in the status that was published last. */
  List<PoolUsage> pools() {
    return status.pools();
  }

  /** Publishes the status if it has changed. */
  void publish(Plan plan, ServiceReconciler.Outcome outcome) {
    lastDecision.recordPass(outcome.details());
    lastDecision.recordMoves(reconciler.moves().history());
    AllocatorStatus next =
        new AllocatorStatus(
            true,
            true,
            api.lease().isHeld(),
            api.lease().term(),
            inputs.isApiReachable(),
            inputs.isConfigured(),
            plan,
            inputs.snapshot().map(ClusterSnapshot::problems).orElse(List.of()),
            outcome.unassigned(),
            outcome.unannounced(),
            inputs.snapshot().map(this::poolUsage).orElse(List.of()),
            quarantine.addresses(),
            reconciler.moves().last(),
            planMessageShare,
            reconciler.differences(),
            lastDecision);
    if (!next.equals(status)) {
      status = next;
      ports.status().accept(next);
    }
  }

  private List<PoolUsage> poolUsage(ClusterSnapshot snapshot) {
    return reconciler.pools(
        dynamicPools.resolve(snapshot).configuration(), quarantine.addresses().keySet());
  }
}
