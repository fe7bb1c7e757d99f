package io.herald.speaker.startup;

import io.herald.actors.replication.ClusterState;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.PlanVersion;
import io.herald.speaker.http.StateRegistry;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The readiness conditions that say whether this speaker could take over addresses, so that a
 * rolling update stops the next speaker only then. The speaker must have published its report,
 * which means that its shard of announcers runs, and must have the current plan and a key for the
 * heartbeats. It needs neither an allocator nor the API server. Thread-safe; each actor system has
 * its own instance.
 */
public final class StandbyReadiness {
  private final ClusterState clusterState;
  private final String node;
  private final Supplier<MemberId> memberId;
  private volatile @Nullable PlanVersion plan;
  private volatile boolean secretKnown;

  public StandbyReadiness(ClusterState clusterState, String node, Supplier<MemberId> memberId) {
    this.clusterState = clusterState;
    this.node = node;
    this.memberId = memberId;
  }

  /**
   * Registers the three readiness conditions. They replace those of the previous actor system, so a
   * speaker that rejoins is not ready until it meets them again.
   */
  public void register(StateRegistry state) {
    state.readiness(
        "lane",
        () ->
            memberIdKnown() ? "" : "this speaker has not yet published its report to the cluster");
    state.readiness(
        "plan",
        () ->
            planKnown()
                ? ""
                : "this speaker has not yet received the current plan from the cluster");
    state.readiness(
        "hello",
        () -> secretKnown ? "" : "the speakers have not yet agreed on a key for the heartbeats");
  }

  private boolean memberIdKnown() {
    var report = clusterState.speakers().get(node);
    return report != null && report.memberId().equals(memberId.get());
  }

  private boolean planKnown() {
    var required = plan;
    return required != null && !required.isAfter(clusterState.plan().version());
  }

  /**
   * Sets the plan version that this speaker must have before it is ready. That is the version that
   * a majority of the members reported, or {@link PlanVersion#NONE} if the cluster has no plan yet.
   */
  void requirePlan(PlanVersion version) {
    plan = version;
  }

  void markSecretKnown() {
    secretKnown = true;
  }
}
