package io.herald.speaker.startup;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import io.herald.actors.replication.ReplicaWriter;
import io.herald.actors.replication.ReplicatedReports;
import io.herald.actors.replication.ReplicatedTable;
import io.herald.actors.serialization.Codec;
import io.herald.kubernetes.pods.PodList.Pod;
import io.herald.model.json.Records;
import io.herald.model.report.SpeakerReport;
import io.herald.model.routing.RouterReport;
import io.herald.speaker.startup.TrialRecord.Predecessor;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Reads what this node's previous speaker has left in the replicated data, and replicates this
 * speaker's {@link TrialRecord}. One instance lasts for the whole process. Thread-safe.
 */
public final class TrialReplica {
  static final ReplicatedReports<TrialRecord> RECORDS =
      new ReplicatedReports<>(
          new ReplicatedTable("trial-"),
          Codec.json(
              trial -> Records.write(trial).getAsJsonObject(),
              json -> Records.read(json, TrialRecord.class)));

  private final CompletableFuture<Predecessor> predecessor = new CompletableFuture<>();
  private volatile long process;

  // The next two fields are guarded by this object's lock.
  private Optional<TrialRecord> own = Optional.empty();
  private Consumer<TrialRecord> writer = unused -> {};

  /** Returns the actor that connects this object to the replicated data of an actor system. */
  public Behavior<Void> connect(String node, long process) {
    this.process = process;
    return Behaviors.setup(
        context -> {
          ActorSystem<?> system = context.getSystem();
          var actor = context.spawn(ReplicaWriter.create(RECORDS, node), "writer");
          context.watch(actor);
          writeTo(actor, CoordinatedShutdown.get(system));
          // Read as soon as this speaker is a member, because its own reports soon replace those of
          // its predecessor.
          Cluster.get(system).registerOnMemberUp(() -> read(system, node));
          return Behaviors.empty();
        });
  }

  private synchronized void writeTo(
      ActorRef<ReplicaWriter.Command<TrialRecord>> actor, CoordinatedShutdown shutdown) {
    writer =
        next -> {
          // What stops together with the speaker must not count as a fault of the node.
          if (shutdown.getShutdownReason().isEmpty()) {
            actor.tell(new ReplicaWriter.Write<>(Optional.of(next)));
          }
        };
    own.ifPresent(writer);
  }

  private void read(ActorSystem<?> system, String node) {
    var speaker = ReplicatedReports.SPEAKERS.read(system, node);
    var router = ReplicatedReports.ROUTERS.read(system, node);
    var trial = RECORDS.read(system, node);
    var unused =
        CompletableFuture.allOf(speaker, router, trial)
            .thenApply(all -> predecessor(process, speaker.join(), router.join(), trial.join()))
            .exceptionally(unanswered -> Predecessor.UNKNOWN)
            .thenAccept(predecessor::complete);
  }

  /**
   * Combines the replicated values of this node. A record counts only if the process of the last
   * report wrote it, because a speaker that wrote no record may have run since. If this speaker's
   * own report has already replaced that one, the record is all that is left, and counts.
   */
  static Predecessor predecessor(
      long ownProcess,
      Optional<SpeakerReport> speaker,
      Optional<RouterReport> router,
      Optional<TrialRecord> trial) {
    return speaker
        .map(
            report ->
                report.process() == ownProcess
                    ? new Predecessor(trial, TrialRecord.Parts.UNKNOWN)
                    : new Predecessor(
                        trial.filter(
                            last -> last.process().equals(Long.toString(report.process()))),
                        TrialRecord.Parts.of(TrialChecks.ofReports(report, router))))
        .orElse(Predecessor.UNKNOWN);
  }

  /**
   * Returns this speaker's record, and writes its first one if necessary. The result is empty until
   * this speaker has joined a cluster, and the read of its predecessor has ended or timed out.
   */
  synchronized Optional<TrialRecord> own(Pod pod) {
    if (own.isEmpty() && predecessor.isDone()) {
      write(
          TrialRecord.first(
              Long.toString(process), pod.revision(), pod.restarts() > 0, predecessor.join()));
    }
    return own;
  }

  synchronized void write(TrialRecord next) {
    if (!own.equals(Optional.of(next))) {
      own = Optional.of(next);
      writer.accept(next);
    }
  }
}
