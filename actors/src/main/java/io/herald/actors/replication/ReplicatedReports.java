package io.herald.actors.replication;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.cluster.ddata.LWWRegister;
import akka.cluster.ddata.ReplicatedData;
import akka.cluster.ddata.SelfUniqueAddress;
import akka.cluster.ddata.typed.javadsl.DistributedData;
import akka.cluster.ddata.typed.javadsl.Replicator;
import io.herald.actors.serialization.Codec;
import io.herald.actors.serialization.ReplicatedCodecs;
import io.herald.model.report.SpeakerReport;
import io.herald.model.routing.RouterReport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A replicated map from node names to one kind of report, such as {@link SpeakerReport}. Each
 * speaker writes the entry of its own node. An entry outlives the process that wrote it, so readers
 * should trust it only while that process is a cluster member.
 *
 * @param table the registers, one for each node
 */
public record ReplicatedReports<R>(ReplicatedTable table, Codec<R> reports) {

  /**
   * The prefix of the Distributed Data key of each {@link SpeakerReport}. The node's name follows
   * it.
   */
  public static final String SPEAKER_PREFIX = "speaker-";

  public static final ReplicatedReports<SpeakerReport> SPEAKERS =
      new ReplicatedReports<>(new ReplicatedTable(SPEAKER_PREFIX), ReplicatedCodecs.SPEAKER);

  /** The speakers' reports about the BGP routers (FRR) on their nodes. */
  public static final ReplicatedReports<RouterReport> ROUTERS =
      new ReplicatedReports<>(new ReplicatedTable("router-"), ReplicatedCodecs.ROUTER);

  /**
   * How long a new subscriber collects reports before it first calls its listener. Akka's
   * replicator sends the existing reports one by one, in quick succession.
   */
  private static final Duration INITIAL_BATCH_DELAY = Duration.ofMillis(50);

  /**
   * Returns the message that makes Akka's replicator remove a node's report, by writing an empty
   * value as a tombstone. The version with the highest count of writes wins. If the node's speaker
   * is alive behind a network partition, it keeps rewriting its report, so the report returns when
   * the partition heals.
   */
  public Replicator.Update<LWWRegister<byte[]>> remove(
      SelfUniqueAddress self,
      String node,
      Replicator.WriteConsistency consistency,
      ActorRef<Replicator.UpdateResponse<LWWRegister<byte[]>>> replyTo) {
    return table.write(self, node, ReplicatedTable.NOTHING, consistency, replyTo);
  }

  /**
   * Returns whether a replicated key and its data are the tombstone that {@link #remove} leaves in
   * place of a node's report.
   */
  public boolean isTombstone(String key, ReplicatedData data) {
    return key.startsWith(table.prefix())
        && data instanceof LWWRegister<?> register
        && register.getValue() instanceof byte[] bytes
        && bytes.length == 0;
  }

  /**
   * Reads the reports of these nodes from one other cluster member into the local replica, since
   * gossip takes seconds to reach a new member. The stage never fails: if a read times out, gossip
   * delivers that report later.
   */
  public CompletionStage<Void> fetch(ActorSystem<?> system, Set<String> nodes) {
    Replicator.ReadConsistency oneOther = new Replicator.ReadFrom(2, ReplicatedTable.TIMEOUT);
    return table
        .read(system, nodes.stream(), oneOther, (node, bytes) -> {})
        .exceptionally(unanswered -> null)
        .thenRun(() -> DistributedData.get(system).replicator().tell(Replicator.flushChanges()));
  }

  /**
   * Returns an actor that passes the reports of all nodes, by node name, to the listener whenever
   * one of them changes. The actor collects reports for {@code
   * ReplicatedReports.INITIAL_BATCH_DELAY} before the first call, because a speaker whose report is
   * still missing would look dead.
   */
  public Behavior<?> follow(Consumer<Map<String, R>> listener) {
    Map<String, R> all = new HashMap<>();
    return new ValueFollower<Map<String, R>>(
            table,
            (node, bytes) ->
                read(bytes)
                    .ifPresentOrElse(report -> all.put(node, report), () -> all.remove(node)),
            last ->
                all.equals(last.orElse(Map.of())) ? Optional.empty() : Optional.of(Map.copyOf(all)),
            last -> last.orElse(Map.of()).isEmpty() ? INITIAL_BATCH_DELAY : Duration.ZERO)
        .follow(listener);
  }

  /**
   * Reads one node's report from a majority of the live members. The future fails if too few of
   * them respond, or if the report cannot be decoded.
   */
  public CompletableFuture<Optional<R>> read(ActorSystem<?> system, String node) {
    Replicator.ReadConsistency most =
        LiveMembers.of(system).readMajority(ReplicatedTable.TIMEOUT.multipliedBy(3));
    return ReplicatedTable.read(system, table.key(node), most)
        .thenApply(
            found -> {
              try {
                return read(found.map(LWWRegister::getValue).orElse(ReplicatedTable.NOTHING));
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            })
        .toCompletableFuture();
  }

  private Optional<R> read(byte[] bytes) throws IOException {
    return bytes.length == 0 ? Optional.empty() : Optional.of(reports.read(bytes));
  }
}
