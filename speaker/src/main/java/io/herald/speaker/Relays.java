package io.herald.speaker;

import akka.actor.typed.ActorRef;
import io.herald.actors.protocol.AnnouncerCommand.HandOverRequest;
import io.herald.announcer.AnnouncementController;
import io.herald.announcer.ControllerCommand;
import io.herald.health.NodeChecks;
import io.herald.health.NodeEvidence;
import io.herald.health.NodeFailureDetector;
import io.herald.health.NodeHealthView;
import io.herald.model.plan.Claim;
import io.herald.model.problem.Problem;
import io.herald.model.state.StateDocument.PodProbe;
import io.herald.speaker.adapters.OwnReport;
import io.herald.speaker.startup.TakeoverGate;
import java.util.List;
import java.util.Optional;

/**
 * The connections that {@link SpeakerGuardian} makes between its children. Each relay implements an
 * interface that an actor calls, and turns the calls into messages for another actor. A relay runs
 * on its caller's thread, so the messages keep the order of the calls.
 */
final class Relays {
  private Relays() {}

  /** Passes evidence of whether other nodes are alive to the failure detector. */
  record EvidenceRelay(ActorRef<NodeFailureDetector.Command> health)
      implements NodeEvidence.Receiver {
    @Override
    public void receive(NodeEvidence evidence) {
      health.tell(new NodeFailureDetector.Evidence(evidence));
    }
  }

  /** Passes the failure detector's output to the controller and to the long-lived components. */
  record HealthRelay(ActorRef<ControllerCommand> controller, LongLivedComponents components)
      implements NodeFailureDetector.Listener {
    @Override
    public void healthChanged(NodeHealthView health) {
      controller.tell(new ControllerCommand.HealthChanged(health));
      components.updateNodes(health.view());
    }

    @Override
    public void claimsReceived(List<Claim> claims) {
      controller.tell(new ControllerCommand.ClaimsReceived(claims, true));
    }

    @Override
    public void handOverRequested(HandOverRequest request) {
      controller.tell(new ControllerCommand.HandOverRequested(request, Optional.empty()));
    }
  }

  /**
   * Reports that this speaker's shard of announcers is running. {@link TakeoverGate} and {@link
   * OwnReport} both wait for that before they present this node as able to take addresses.
   */
  record ShardRelay(TakeoverGate takeover, ActorRef<OwnReport.Command> ownReport)
      implements AnnouncementController.ShardListener {
    @Override
    public void shardStarted() {
      takeover.recordShardStarted();
      ownReport.tell(OwnReport.Event.SHARD_STARTED);
    }
  }

  /**
   * Passes on the results of the check of whether nodes forward Service traffic. This node's
   * outcome goes to {@link OwnReport}, which publishes it. The results that say which pods answered
   * the probes are kept for {@code /state}.
   */
  static final class CheckRelay implements NodeChecks.Listener {
    private final ActorRef<OwnReport.Command> ownReport;
    private volatile List<PodProbe> podProbes = List.of();
    private volatile List<Problem> problems = List.of();

    CheckRelay(ActorRef<OwnReport.Command> ownReport) {
      this.ownReport = ownReport;
    }

    @Override
    public void outcomeChanged(NodeChecks.Outcome outcome) {
      ownReport.tell(new OwnReport.Checked(outcome));
    }

    @Override
    public void podsProbed(List<PodProbe> probes) {
      podProbes = probes;
    }

    @Override
    public void problemsFound(List<Problem> found) {
      problems = found;
    }

    List<Problem> problems() {
      return problems;
    }

    List<PodProbe> podProbes() {
      return podProbes;
    }
  }
}
