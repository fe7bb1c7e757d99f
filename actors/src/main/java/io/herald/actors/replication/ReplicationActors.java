package io.herald.actors.replication;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.Receptionist;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.ddata.typed.javadsl.DistributedData;
import akka.cluster.ddata.typed.javadsl.Replicator;
import akka.cluster.typed.Cluster;
import io.herald.actors.protocol.PlanPublished;
import io.herald.model.plan.MemberId;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Creates two actors that run on every speaker. One replicates the speaker's own {@link
 * SpeakerReport}, and the other makes newly replicated data reach the speaker's subscribers without
 * delay.
 */
public final class ReplicationActors {

  /**
   * The interval at which a speaker writes its report again while another speaker is unreachable.
   * It is well below {@code DepartedSpeakers.TIMEOUT}, after which the report of a speaker that has
   * left the cluster is removed.
   */
  private static final Duration REPEAT = Duration.ofMinutes(1);

  /** The messages to the actor that replicates this speaker's own {@link SpeakerReport}. */
  public interface ReporterCommand {}

  /** Sets the report about this speaker's node that is replicated to all speakers. */
  public record Report(SpeakerReport report) implements ReporterCommand {}

  /**
   * Passes on the reports of all speakers, by node name, as the local replica has them. The
   * receiving actor uses them to find out whether any speaker is unreachable.
   */
  public record Stored(Map<String, SpeakerReport> reports) implements ReporterCommand {}

  private enum Event implements ReporterCommand {
    /**
     * The timer for writing this speaker's report again, in case speakers on the other side of a
     * network partition have removed it.
     */
    REPEAT
  }

  private ReplicationActors() {}

  /**
   * Returns an actor that makes Akka's replicator notify its subscribers whenever a {@link
   * PlanPublished} arrives. A new plan or report thus takes effect at once, instead of at the end
   * of {@code notify-subscribers-interval}.
   */
  public static Behavior<PlanPublished> flushOnNotice() {
    return Behaviors.setup(
        context -> {
          ActorRef<Replicator.Command> replicator =
              DistributedData.get(context.getSystem()).replicator();
          context
              .getSystem()
              .receptionist()
              .tell(Receptionist.register(PlanReplica.FOLLOWERS, context.getSelf()));
          return Behaviors.receiveMessage(
              notice -> {
                replicator.tell(Replicator.flushChanges());
                return Behaviors.same();
              });
        });
  }

  /**
   * Returns the actor that replicates this speaker's own {@link SpeakerReport}. While another
   * speaker is unreachable, the actor writes the report again once per {@code
   * ReplicationActors.REPEAT}, so that it survives a removal on the other side of a network
   * partition.
   */
  public static Behavior<ReporterCommand> reporter(String node) {
    return reporter(node, REPEAT);
  }

  static Behavior<ReporterCommand> reporter(String node, Duration repeat) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  timers.startTimerWithFixedDelay(Event.REPEAT, repeat);
                  return new Reporter(context, node).receive();
                }));
  }

  private static final class Reporter {
    private final ActorSystem<?> system;
    private final ActorRef<ReplicaWriter.Command<SpeakerReport>> writer;
    private Map<String, SpeakerReport> storedReports = Map.of();

    Reporter(ActorContext<ReporterCommand> context, String node) {
      system = context.getSystem();
      ActorRef<FlushBroadcast.Command> notices = context.spawn(FlushBroadcast.create(), "notices");
      Runnable onWritten = () -> notices.tell(FlushBroadcast.Trigger.WRITTEN);
      writer =
          context.spawn(
              ReplicaWriter.create(ReplicatedReports.SPEAKERS, node, onWritten), "writer");
      context.watch(notices);
      context.watch(writer);
    }

    Behavior<ReporterCommand> receive() {
      return Behaviors.receive(ReporterCommand.class)
          .onMessage(Report.class, this::onReport)
          .onMessage(Stored.class, this::onStored)
          .onMessageEquals(Event.REPEAT, this::onRepeat)
          .build();
    }

    private Behavior<ReporterCommand> onReport(Report report) {
      writer.tell(new ReplicaWriter.Write<>(Optional.of(report.report())));
      return Behaviors.same();
    }

    private Behavior<ReporterCommand> onStored(Stored stored) {
      storedReports = stored.reports();
      return Behaviors.same();
    }

    /**
     * Writes this speaker's report again if any other speaker is unreachable, because that speaker
     * may remove the report. The version with the higher count of writes wins, so a repeated report
     * survives the removal when the network partition heals.
     */
    private Behavior<ReporterCommand> onRepeat() {
      CurrentClusterState cluster = Cluster.get(system).state();
      Set<MemberId> reached = new HashSet<>();
      cluster.getMembers().forEach(member -> reached.add(Members.memberId(member.uniqueAddress())));
      cluster
          .getUnreachable()
          .forEach(member -> reached.remove(Members.memberId(member.uniqueAddress())));
      boolean allReachable =
          storedReports.values().stream().map(SpeakerReport::memberId).allMatch(reached::contains);
      if (!allReachable) {
        writer.tell(new ReplicaWriter.Repeat<>());
      }
      return Behaviors.same();
    }
  }
}
