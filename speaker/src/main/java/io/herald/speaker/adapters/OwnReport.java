package io.herald.speaker.adapters;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import io.herald.actors.inbox.ActorInbox;
import io.herald.actors.replication.ClusterState;
import io.herald.actors.replication.Members;
import io.herald.actors.replication.ReplicationActors;
import io.herald.datapath.NodeRules;
import io.herald.health.NodeChecks;
import io.herald.health.peers.HeartbeatPort;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.plan.MemberId;
import io.herald.model.report.SpeakerReport;
import io.herald.runtime.Boot;
import io.herald.speaker.settings.Settings;
import java.util.List;
import java.util.Optional;

/**
 * An actor that assembles this speaker's {@link SpeakerReport} from the node's interfaces, the
 * results of its health checks and the status of its nftables rules, and publishes it to the
 * cluster after each change. It publishes nothing until this speaker's shard of announcers runs,
 * because the report makes the node eligible for addresses. The logic is in {@link OwnReportCore}.
 */
public final class OwnReport {
  public sealed interface Command {}

  public record LinksChanged(List<Link> links) implements Command {}

  public record Checked(NodeChecks.Outcome outcome) implements Command {}

  public enum Event implements Command {
    SHARD_STARTED,
    /**
     * The speaker is stopping, and the hand-over of its addresses has completed or timed out. From
     * then on, its report says that it is leaving.
     */
    HANDED_OVER,
    /**
     * Makes the actor publish the report again, because the status of this node's nftables rules
     * has changed or because an interface's loss may now have lasted long enough to be reported.
     */
    REFRESH
  }

  private OwnReport() {}

  public static Behavior<Command> create(
      Settings settings,
      HeartbeatPort heartbeat,
      Optional<NodeRules> nodeRules,
      ClusterState cluster,
      ActorRef<ReplicationActors.ReporterCommand> reporter) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  var inbox = new ActorInbox<>(context.getSelf(), timers);
                  var self =
                      new OwnReportCore.Identity(
                          settings.node().name(),
                          memberId(context.getSystem()),
                          IpAddress.of(heartbeat.local().getAddress()),
                          heartbeat.process(),
                          Boot.id());
                  var core =
                      new OwnReportCore(
                          inbox,
                          self,
                          settings.liveness(),
                          () -> nodeRules.map(NodeRules::status),
                          cluster,
                          report -> reporter.tell(new ReplicationActors.Report(report)));
                  nodeRules.ifPresent(rules -> rules.listen(() -> inbox.post(Event.REFRESH)));
                  return Behaviors.receiveMessage(
                      message -> {
                        core.handle(message);
                        return Behaviors.same();
                      });
                }));
  }

  public static MemberId memberId(ActorSystem<?> system) {
    return Members.memberId(Cluster.get(system).selfMember().uniqueAddress());
  }
}
