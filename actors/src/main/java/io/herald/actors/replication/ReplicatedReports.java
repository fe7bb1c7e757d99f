package io.herald.actors.replication;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.ddata.LWWRegister;
import akka.cluster.ddata.ReplicatedData;
import akka.cluster.ddata.SelfUniqueAddress;
import akka.cluster.ddata.typed.javadsl.DistributedData;
import akka.cluster.ddata.typed.javadsl.Replicator;
import io.herald.actors.serialization.Codec;
import io.herald.actors.serialization.ReplicatedBytes;
import io.herald.model.report.SpeakerReport;
import io.herald.model.routing.RouterReport;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * One report of each node, written by its own speaker. A speaker's report counts only while the
 * process that wrote it is in the cluster.
 *
 * @param table the reports by node
 */
public record ReplicatedReports<R>(ReplicatedTable table, Codec<R> reports) {

  /** The prefix of the keys of the speakers' reports. */
  public static final String SPEAKER_PREFIX = "speaker-";

  public static final ReplicatedReports<SpeakerReport> SPEAKERS =
      new ReplicatedReports<>(new ReplicatedTable(SPEAKER_PREFIX), ReplicatedBytes.SPEAKER);

  /** The speakers' reports about their nodes' routers. */
  public static final ReplicatedReports<RouterReport> ROUTERS =
      new ReplicatedReports<>(new ReplicatedTable("router-"), ReplicatedBytes.ROUTER);

  /** The time to collect the initial reports, which the replicator sends in quick succession. */
  private static final Duration INITIAL_BATCH_DELAY = Duration.ofMillis(50);

  /**
   * Removes a node's report. A live speaker behind a partition has rewritten its report more often
   * in the meantime, so its report wins when the partition heals.
   */
  public Replicator.Update<LWWRegister<byte[]>> forget(
      SelfUniqueAddress self,
      String node,
      Replicator.WriteConsistency consistency,
      ActorRef<Replicator.UpdateResponse<LWWRegister<byte[]>>> replyTo) {
    return table.write(self, node, ReplicatedTable.NOTHING, consistency, replyTo);
  }

  /** Whether this is the tombstone that {@link #forget} leaves under one of this table's keys. */
  public boolean isForgotten(String key, ReplicatedData data) {
    return key.startsWith(table.prefix())
        && data instanceof LWWRegister<?> register
        && register.getValue() instanceof byte[] bytes
        && bytes.length == 0;
  }

  /**
   * Reads the reports of these nodes from one other member, since gossip takes seconds to reach a
   * new member. The stage never fails: reads that time out are left to gossip.
   */
  public CompletionStage<Void> fetch(ActorSystem<?> system, Set<String> nodes) {
    Replicator.ReadConsistency oneOther = new Replicator.ReadFrom(2, ReplicatedTable.TIMEOUT);
    return CompletableFuture.allOf(
            nodes.stream()
                .map(node -> ReplicatedTable.read(system, table.key(node), oneOther))
                .map(CompletionStage::toCompletableFuture)
                .toArray(CompletableFuture<?>[]::new))
        .exceptionally(unanswered -> null)
        .thenRun(() -> DistributedData.get(system).replicator().tell(Replicator.flushChanges()));
  }

  /**
   * Returns an actor that passes all reports, by node, to the listener whenever one changes. The
   * initial reports are batched, since a missing one would make its speaker look dead.
   */
  public Behavior<?> follow(Consumer<Map<String, R>> listener) {
    return Behaviors.<Message<R>>setup(
        context -> {
          ActorRef<Message<R>> self = context.getSelf();
          context.watch(
              context.spawn(
                  table.follow(
                      (node, bytes) -> self.tell(new Written<>(node, read(bytes))),
                      () -> self.tell(new BatchEnded<>())),
                  "replica"));
          return Behaviors.withTimers(
              timers -> Behaviors.receiveMessage(new Follower<>(timers, listener)::onMessage));
        });
  }

  private Optional<R> read(byte[] bytes) throws IOException {
    return bytes.length == 0 ? Optional.empty() : Optional.of(reports.read(bytes));
  }

  private sealed interface Message<R> {}

  /** A node has a new report, or was forgotten. */
  private record Written<R>(String node, Optional<R> report) implements Message<R> {}

  /** All reports of one batch from the replicator have arrived. */
  private record BatchEnded<R>() implements Message<R> {}

  private record InitialBatchEnded<R>() implements Message<R> {}

  private static final class Follower<R> {
    private final TimerScheduler<Message<R>> timers;
    private final Consumer<Map<String, R>> listener;
    private final Map<String, R> reports = new HashMap<>();
    private Map<String, R> lastSent = Map.of();

    Follower(TimerScheduler<Message<R>> timers, Consumer<Map<String, R>> listener) {
      this.timers = timers;
      this.listener = listener;
    }

    Behavior<Message<R>> onMessage(Message<R> message) {
      if (message instanceof Written<R> written) {
        written
            .report()
            .ifPresentOrElse(
                report -> reports.put(written.node(), report),
                () -> reports.remove(written.node()));
      } else if (message instanceof BatchEnded && lastSent.isEmpty()) {
        waitForOthers();
      } else if (!reports.equals(lastSent)) {
        lastSent = Map.copyOf(reports);
        listener.accept(lastSent);
      }
      return Behaviors.same();
    }

    private void waitForOthers() {
      Message<R> first = new InitialBatchEnded<>();
      if (!timers.isTimerActive(first)) {
        timers.startSingleTimer(first, INITIAL_BATCH_DELAY);
      }
    }
  }
}
