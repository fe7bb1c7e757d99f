package io.herald.speaker.adapters;

import akka.actor.typed.ActorRef;
import io.herald.actors.replication.ClusterState;
import io.herald.actors.replication.ReplicationActors;
import io.herald.announcer.ControllerCommand;
import io.herald.bootstrap.forming.KnownSpeakers;
import io.herald.bootstrap.merge.ClusterView;
import io.herald.datapath.NodeRules;
import io.herald.health.NodeChecks;
import io.herald.health.NodeFailureDetector;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Passes each new plan and each change of the speakers' reports to the local actors and components
 * that need them. It has no state, and {@link ClusterState} calls it under a lock, so all receivers
 * see the changes in the same order.
 */
public record ReplicaRelay(
    ActorRef<ControllerCommand> controller,
    ActorRef<NodeFailureDetector.Command> health,
    ActorRef<NodeChecks.Command> checks,
    ActorRef<ReplicationActors.ReporterCommand> reporter,
    ClusterView cluster,
    KnownSpeakers knownSpeakers,
    Optional<NodeRules> nodeRules) {

  /**
   * Subscribes to {@code state}. The receivers first get the plan and the reports that it has kept
   * from an earlier actor system of this process, and then every change.
   */
  public void follow(ClusterState state) {
    controller.tell(new ControllerCommand.Resume(state.plan()));
    state.listen(this::onPlan, this::onReports);
  }

  private void onPlan(Plan newest) {
    controller.tell(new ControllerCommand.PlanChanged(newest));
    health.tell(new NodeFailureDetector.PlanChanged(newest));
    checks.tell(new NodeChecks.PlanChanged(newest));
    nodeRules.ifPresent(rules -> rules.connectionRules().updatePlan(newest));
  }

  private void onReports(Map<String, SpeakerReport> reports) {

    cluster.memberIds(
        reports.values().stream().map(SpeakerReport::memberId).collect(Collectors.toSet()));
    knownSpeakers.add(reports.values().stream().map(report -> report.memberId().host()).toList());
    reporter.tell(new ReplicationActors.Stored(reports));
    controller.tell(new ControllerCommand.ReportsChanged(reports));
    health.tell(new NodeFailureDetector.ReportsChanged(reports));
    checks.tell(new NodeChecks.ReportsChanged(reports));
    nodeRules.ifPresent(rules -> rules.updateReports(reports));
  }
}
