package io.herald.speaker.startup;

import io.herald.model.plan.Lane;
import io.herald.model.plan.PlanVersion;
import io.herald.model.state.ClusterState;
import io.herald.speaker.http.StateRegistry;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports whether this member could take over addresses, so that a rolling update may stop the next
 * speaker. That requires a published lane (its shard), the current plan and a heartbeat key, but
 * neither an allocator nor the API server. Thread-safe; each actor system has its own.
 */
public final class StandbyReadiness {
  private final ClusterState clusterState;
  private final String node;
  private final Supplier<Lane> lane;
  private volatile @Nullable PlanVersion plan;
  private volatile boolean secretKnown;

  public StandbyReadiness(ClusterState clusterState, String node, Supplier<Lane> lane) {
    this.clusterState = clusterState;
    this.node = node;
    this.lane = lane;
  }

  /** Replaces the conditions of an earlier actor system. */
  public void register(StateRegistry state) {
    state.readiness("lane", () -> laneKnown() ? "" : "the other speakers do not know of this one");
    state.readiness("plan", () -> planKnown() ? "" : "the members have not reported the plan yet");
    state.readiness("hello", () -> secretKnown ? "" : "no key has been agreed on for the hello");
  }

  private boolean laneKnown() {
    var report = clusterState.speakers().get(node);
    return report != null && report.lane().equals(lane.get());
  }

  private boolean planKnown() {
    var required = plan;
    return required != null && !required.isAfter(clusterState.plan().version());
  }

  /** Sets the plan version that a majority reported, which may be {@link PlanVersion#NONE}. */
  void planIs(PlanVersion version) {
    plan = version;
  }

  void secretIsKnown() {
    secretKnown = true;
  }
}
