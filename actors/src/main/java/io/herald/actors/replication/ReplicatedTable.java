package io.herald.actors.replication;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import akka.cluster.ddata.Key;
import akka.cluster.ddata.LWWRegister;
import akka.cluster.ddata.LWWRegisterKey;
import akka.cluster.ddata.ReplicatedData;
import akka.cluster.ddata.SelfUniqueAddress;
import akka.cluster.ddata.typed.javadsl.DistributedData;
import akka.cluster.ddata.typed.javadsl.Replicator;
import io.herald.model.plan.PlanVersion;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A map from names to byte arrays in Akka Distributed Data, with a copy on every speaker. Each
 * entry is a separate {@code LWWRegister}, whose key is the prefix followed by the entry's name.
 *
 * <p>Akka's own replicated maps are not used. After a network partition, each side permanently
 * prunes from them the entries that the other side's members wrote, so a returning node would
 * remove those entries everywhere.
 */
public record ReplicatedTable(String prefix) {

  /**
   * The timeout for reading a replicated value from other cluster members, or for writing it to
   * them.
   */
  public static final Duration TIMEOUT = Duration.ofSeconds(1);

  private static final Logger log = LoggerFactory.getLogger(ReplicatedTable.class);

  /** The value of an entry that was removed or has not been written yet. */
  static final byte[] NOTHING = {};

  /**
   * The number of low bits of a register's 64-bit timestamp that hold the sequence number of a
   * {@link PlanVersion}. The version's term is in the bits above them, so that timestamps have the
   * same order as versions.
   */
  private static final int SEQUENCE_BITS = 32;

  @FunctionalInterface
  interface Listener {
    /**
     * Receives the new value of a replicated entry.
     *
     * @param bytes the value, or {@link #NOTHING} if the entry was removed
     * @throws IOException if the bytes cannot be decoded
     */
    void accept(String name, byte[] bytes) throws IOException;
  }

  public Key<LWWRegister<byte[]>> key(String name) {
    return LWWRegisterKey.create(prefix + name);
  }

  /**
   * Writes an entry. The write with the highest version wins, regardless of clocks and of the order
   * in which writes arrive.
   *
   * @param consistency how many replicas must have the write before {@code replyTo} is notified
   */
  void write(
      ActorSystem<?> system,
      String name,
      PlanVersion version,
      byte[] bytes,
      Replicator.WriteConsistency consistency,
      ActorRef<Replicator.UpdateResponse<LWWRegister<byte[]>>> replyTo) {
    long timestamp = version.term() << SEQUENCE_BITS | version.sequence();
    DistributedData data = DistributedData.get(system);
    data.replicator()
        .tell(
            write(
                data.selfUniqueAddress(),
                name,
                (before, value) -> timestamp,
                bytes,
                consistency,
                replyTo));
  }

  /**
   * Returns the message that makes Akka's replicator write an entry that normally has a single
   * writer. Each write increments a counter in the entry, and if replicas disagree, the value with
   * the higher counter wins.
   */
  Replicator.Update<LWWRegister<byte[]>> write(
      SelfUniqueAddress self,
      String name,
      byte[] bytes,
      Replicator.WriteConsistency consistency,
      ActorRef<Replicator.UpdateResponse<LWWRegister<byte[]>>> replyTo) {
    return write(self, name, (before, value) -> before + 1, bytes, consistency, replyTo);
  }

  private Replicator.Update<LWWRegister<byte[]>> write(
      SelfUniqueAddress self,
      String name,
      LWWRegister.Clock<byte[]> clock,
      byte[] bytes,
      Replicator.WriteConsistency consistency,
      ActorRef<Replicator.UpdateResponse<LWWRegister<byte[]>>> replyTo) {
    return new Replicator.Update<>(
        key(name),
        LWWRegister.create(self, NOTHING, clock),
        consistency,
        replyTo,
        register -> register.withValue(self, bytes, clock));
  }

  @SuppressWarnings("unchecked")
  static LWWRegister<byte[]> register(Replicator.Changed<?> changed) {
    return (LWWRegister<byte[]>) changed.dataValue();
  }

  /**
   * Passes a register's name and value to the listener. If the listener cannot decode the value,
   * for example because another release wrote it, this method logs a warning and skips the value.
   */
  void pass(Key<?> key, LWWRegister<byte[]> register, Listener listener) {
    pass(key.id().substring(prefix.length()), register.getValue(), listener);
  }

  void pass(String name, byte[] bytes, Listener listener) {
    try {
      listener.accept(name, bytes);
    } catch (IOException | IllegalArgumentException e) {
      log.atWarn()
          .addKeyValue("key", prefix + name)
          .setCause(e)
          .log("a replicated value cannot be decoded");
    }
  }

  /**
   * Reads these entries into the local replica, and passes them to the listener, one at a time. The
   * stage fails if too few members respond for any of them.
   */
  CompletableFuture<Void> read(
      ActorSystem<?> system,
      Stream<String> names,
      Replicator.ReadConsistency consistency,
      Listener listener) {
    return CompletableFuture.allOf(
        names
            .map(this::key)
            .map(
                key ->
                    read(system, key, consistency)
                        .thenAccept(
                            found -> {
                              synchronized (listener) {
                                found.ifPresent(register -> pass(key, register, listener));
                              }
                            }))
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture<?>[]::new));
  }

  /**
   * Reads a replicated value from the cluster members, which also updates the local replica.
   *
   * @return the value, or empty if the key has none. The stage fails if too few members respond
   */
  public static <T extends ReplicatedData> CompletionStage<Optional<T>> read(
      ActorSystem<?> system, Key<T> key, Replicator.ReadConsistency consistency) {
    return AskPattern.<Replicator.Command, Replicator.GetResponse<T>>ask(
            DistributedData.get(system).replicator(),
            replyTo -> new Replicator.Get<>(key, consistency, replyTo),
            Collections.max(List.of(consistency.timeout(), TIMEOUT)).plus(TIMEOUT),
            system.scheduler())
        .thenApply(
            response -> {
              if (response instanceof Replicator.GetSuccess<T> success) {
                return Optional.of(success.get(key));
              } else if (response instanceof Replicator.NotFound<T>) {
                return Optional.empty();
              }
              throw new IllegalStateException("too few members have answered: " + response);
            });
  }
}
