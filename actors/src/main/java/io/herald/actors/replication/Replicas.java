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
import io.herald.model.plan.Lane;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Actors that write this speaker's report and speed up the delivery of replicated data. */
public final class Replicas {

  /** A tenth of the time after which a speaker outside the cluster is forgotten. */
  private static final Duration REPEAT = Duration.ofMinutes(1);

  /** Messages of the actor that writes the report. */
  public interface ReporterCommand {}

  /** Replaces this speaker's report. */
  public record Report(SpeakerReport report) implements ReporterCommand {}

  /** The reports that this node's replica has, by node. */
  public record Stored(Map<String, SpeakerReport> reports) implements ReporterCommand {}

  private enum Event implements ReporterCommand {
    /** Members on the other side of a partition may have forgotten this speaker. */
    REPEAT
  }

  private Replicas() {}

  /**
   * Makes the replicator notify its subscribers as soon as a writer announces a plan or report,
   * instead of at the end of {@code notify-subscribers-interval}.
   */
  public static Behavior<PlanPublished> hurryPlan() {
    return Behaviors.setup(
        context -> {
          ActorRef<Replicator.Command> replicator =
              DistributedData.get(context.getSystem()).replicator();
          context
              .getSystem()
              .receptionist()
              .tell(Receptionist.register(PlanParts.FOLLOWERS, context.getSelf()));
          return Behaviors.receiveMessage(
              notice -> {
                replicator.tell(Replicator.flushChanges());
                return Behaviors.same();
              });
        });
  }

  /** Passes this speaker's report to a {@link ReplicaWriter}, and repeats it during a partition. */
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

    private Behavior<ReporterCommand> onStored(Stored now) {
      storedReports = now.reports();
      return Behaviors.same();
    }

    /**
     * A speaker that this one does not reach may remove this one's report. A report that was
     * repeated meanwhile outlasts that removal when the partition heals.
     */
    private Behavior<ReporterCommand> onRepeat() {
      CurrentClusterState cluster = Cluster.get(system).state();
      Set<Lane> reached = new HashSet<>();
      cluster.getMembers().forEach(member -> reached.add(Members.lane(member.uniqueAddress())));
      cluster
          .getUnreachable()
          .forEach(member -> reached.remove(Members.lane(member.uniqueAddress())));
      boolean allReachable =
          storedReports.values().stream().map(SpeakerReport::lane).allMatch(reached::contains);
      if (!allReachable) {
        writer.tell(new ReplicaWriter.Repeat<>());
      }
      return Behaviors.same();
    }
  }
}
