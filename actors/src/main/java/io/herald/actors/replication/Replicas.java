package io.herald.actors.replication;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.actor.typed.receptionist.Receptionist;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.ddata.LWWRegister;
import akka.cluster.ddata.SelfUniqueAddress;
import akka.cluster.ddata.typed.javadsl.DistributedData;
import akka.cluster.ddata.typed.javadsl.Replicator;
import akka.cluster.typed.Cluster;
import io.herald.actors.plan.Lane;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.protocol.PlanPublished;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Actors that write this speaker's report and speed up the delivery of replicated data. */
public final class Replicas {

  /** Members that have not confirmed a report by then receive it by gossip. */
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(1);

  /** A tenth of the time after which a speaker outside the cluster is forgotten. */
  private static final Duration REPEAT = Duration.ofMinutes(1);

  /** By then the replica has passed on what was written, even on a busy node. */
  private static final Duration VERIFY_AFTER = Duration.ofSeconds(2);

  /** Messages of the actor that writes the report. */
  public interface ReporterCommand {}

  /** Replaces this speaker's report. */
  public record Report(SpeakerReport report) implements ReporterCommand {}

  /** The reports that this node's replica has, by node. */
  public record Stored(Map<String, SpeakerReport> reports) implements ReporterCommand {}

  private enum Event implements ReporterCommand {
    /** The local replica should have the last report by now. */
    VERIFY,
    /** Members on the other side of a partition may have forgotten this speaker. */
    REPEAT,
    /** Every member has the report, or the write has timed out. */
    WRITTEN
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

  /**
   * Writes this speaker's report when it changes, and again if the replica loses it to an earlier
   * process's report or to a removal. While all speakers reach each other, nothing else is written.
   */
  public static Behavior<ReporterCommand> reporter() {
    return reporter(REPEAT);
  }

  static Behavior<ReporterCommand> reporter(Duration repeat) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  timers.startTimerWithFixedDelay(Event.REPEAT, repeat);
                  return new Reporter(context, timers).receive();
                }));
  }

  private static final class Reporter {
    private final TimerScheduler<ReporterCommand> timers;
    private final SelfUniqueAddress self;
    private final ActorRef<Replicator.Command> replicator;
    private final ActorSystem<?> system;
    private final ActorRef<Replicator.UpdateResponse<LWWRegister<byte[]>>> writeReplyTo;
    private final ActorRef<FlushBroadcast.Command> flushBroadcast;
    private Optional<SpeakerReport> lastReport = Optional.empty();
    private Map<String, SpeakerReport> storedReports = Map.of();

    @SuppressWarnings("unchecked")
    Reporter(ActorContext<ReporterCommand> context, TimerScheduler<ReporterCommand> timers) {
      this.timers = timers;
      self = DistributedData.get(context.getSystem()).selfUniqueAddress();
      replicator = DistributedData.get(context.getSystem()).replicator();
      system = context.getSystem();
      writeReplyTo =
          context.messageAdapter(
              (Class<Replicator.UpdateResponse<LWWRegister<byte[]>>>)
                  (Class<?>) Replicator.UpdateResponse.class,
              answer -> Event.WRITTEN);
      flushBroadcast = context.spawn(FlushBroadcast.create(), "notices");
      context.watch(flushBroadcast);
    }

    Behavior<ReporterCommand> receive() {
      return Behaviors.receive(ReporterCommand.class)
          .onMessage(Report.class, this::onReport)
          .onMessage(Stored.class, this::onStored)
          .onMessageEquals(Event.VERIFY, this::restore)
          .onMessageEquals(Event.REPEAT, this::onRepeat)
          .onMessageEquals(Event.WRITTEN, this::onWritten)
          .build();
    }

    private Behavior<ReporterCommand> onReport(Report report) {
      Optional<SpeakerReport> before = lastReport;
      lastReport = Optional.of(report.report());
      return lastReport.equals(before) ? Behaviors.same() : write();
    }

    private Behavior<ReporterCommand> onStored(Stored now) {
      Optional<Lane> before = storedLane();
      storedReports = now.reports();
      return storedLane().equals(before) ? Behaviors.same() : restore();
    }

    private Optional<Lane> storedLane() {
      return lastReport.map(own -> storedReports.get(own.node())).map(SpeakerReport::lane);
    }

    /** The value that was written most often wins, and a new process starts to count at one. */
    private Behavior<ReporterCommand> restore() {
      return storedLane().equals(lastReport.map(SpeakerReport::lane)) ? Behaviors.same() : write();
    }

    /**
     * A speaker that this one does not reach may remove this one's report. A report that was
     * repeated meanwhile outlasts that removal when the partition heals.
     */
    private Behavior<ReporterCommand> onRepeat() {
      CurrentClusterState cluster = Cluster.get(system).state();
      Set<Lane> reached = new HashSet<>();
      cluster.getMembers().forEach(member -> reached.add(Lane.of(member.uniqueAddress())));
      cluster.getUnreachable().forEach(member -> reached.remove(Lane.of(member.uniqueAddress())));
      boolean allReachable =
          storedReports.values().stream().map(SpeakerReport::lane).allMatch(reached::contains);
      return allReachable ? Behaviors.same() : write();
    }

    private Behavior<ReporterCommand> write() {
      timers.startSingleTimer(Event.VERIFY, VERIFY_AFTER);
      lastReport.ifPresent(
          report ->
              replicator.tell(
                  ReplicatedReports.SPEAKERS.update(
                      self,
                      report.node(),
                      report,
                      LiveMembers.of(system).write(WRITE_TIMEOUT),
                      writeReplyTo)));
      return Behaviors.same();
    }

    private Behavior<ReporterCommand> onWritten() {
      flushBroadcast.tell(FlushBroadcast.Trigger.WRITTEN);
      return Behaviors.same();
    }
  }
}
