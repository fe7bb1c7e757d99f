package io.herald.actors.replication;

import akka.actor.typed.ActorSystem;
import akka.cluster.ddata.LWWRegister;
import akka.cluster.ddata.typed.javadsl.Replicator;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.herald.actors.serialization.Codec;
import io.herald.model.api.ConfigurationMemory;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates the last valid version of each configuration object to every speaker, so that the next
 * allocator can use it. The copies are not written to disk, so they are lost if all speakers stop.
 */
public final class ConfigurationReplica implements ConfigurationMemory {

  private static final Logger log = LoggerFactory.getLogger(ConfigurationReplica.class);
  private static final ReplicatedTable TABLE = new ReplicatedTable("configuration-");
  private static final String NAME = "objects";
  private static final Codec<JsonObject> CODEC = Codec.json(json -> json, json -> json);

  private final ActorSystem<?> system;
  private final SingleValue.Writer<ByteString> writer;
  private volatile ByteString latest = ByteString.EMPTY;

  public ConfigurationReplica(ActorSystem<?> system) {
    this.system = system;
    int limit = MessageSizes.of(system.settings().config()).limit();
    Codec<ByteString> fitting = new Codec<>(bytes -> fit(bytes, limit), ByteString::copyFrom);
    writer =
        new SingleValue.Writer<>(system, new SingleValue<>(TABLE, NAME, fitting, ByteString.EMPTY));
  }

  @Override
  public void remember(JsonObject objects) {
    latest = ByteString.copyFrom(CODEC.write(objects));
  }

  @Override
  public Optional<JsonObject> recall() {
    try {
      byte[] bytes = latest.isEmpty() ? read() : latest.toByteArray();
      return bytes.length == 0 ? Optional.empty() : Optional.of(CODEC.read(bytes));
    } catch (IOException | CompletionException e) {
      log.atWarn().addKeyValue("reason", e).log("cannot read the last valid configuration");
      return Optional.empty();
    }
  }

  /**
   * Reads the replicated configuration objects from a majority of the speakers. If too few respond,
   * it returns this speaker's own copy.
   */
  private byte[] read() {
    return ReplicatedTable.read(
            system, TABLE.key(NAME), new Replicator.ReadMajority(ReplicatedTable.TIMEOUT))
        .exceptionallyCompose(
            failure -> ReplicatedTable.read(system, TABLE.key(NAME), Replicator.readLocal()))
        .toCompletableFuture()
        .join()
        .map(LWWRegister::getValue)
        .orElse(ReplicatedTable.NOTHING);
  }

  /**
   * Replicates the configuration objects that were last passed to {@link #remember}, unless they
   * have already been replicated in this term. Only the allocator that holds the Lease calls this
   * method, always on the same thread.
   *
   * @param term the number of the allocator's period of holding the Lease
   */
  public void publish(long term) {
    if (!latest.isEmpty()) {
      writer.publish(term, latest);
    }
  }

  /**
   * Returns an empty value if the configuration would fill more than half of a message. The other
   * half is left free because Akka's gossip can put several values into one message.
   */
  private static byte[] fit(ByteString bytes, int limit) {
    if (bytes.size() > limit / 2) {
      log.warn("the configuration is too large to be passed to the next allocator");
      return ReplicatedTable.NOTHING;
    }
    return bytes.toByteArray();
  }
}
