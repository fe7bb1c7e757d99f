package io.herald.bootstrap.durable;

import akka.actor.AbstractActor;
import akka.cluster.ddata.DurableStore;
import akka.cluster.ddata.DurableStore.DurableDataEnvelope;
import akka.cluster.ddata.GSet;
import akka.cluster.ddata.ReplicatedData;
import akka.serialization.SerializationExtension;
import akka.serialization.SerializerWithStringManifest;
import com.typesafe.config.Config;
import io.herald.actors.replication.MeshSecret;
import io.herald.actors.replication.PlanReplica;
import io.herald.actors.replication.ReplicatedReports;
import io.herald.actors.replication.TableReplica;
import io.herald.dynamicpools.PoolReplicas;
import java.io.IOException;
import java.io.InputStream;
import java.io.NotSerializableException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.jdk.javaapi.CollectionConverters;

/**
 * A durable store for Akka Distributed Data that replaces the default LMDB store. It keeps one file
 * per replicated key, in a directory that only this speaker uses. The actor runs on its own thread.
 *
 * <p>The actor never fails, because that would stop Akka's replicator. It skips a file that it
 * cannot read, keeps the old file if it cannot write a new one, and logs both.
 */
public final class FileDurableStore extends AbstractActor {
  /**
   * An entry of {@link #KEYS} that ends in this suffix matches every replicated key that starts
   * with the rest of the entry.
   */
  private static final String WILDCARD = "*";

  /**
   * The replicated keys whose values are saved to files, because a speaker needs them after a
   * restart.
   */
  public static final List<String> KEYS =
      List.of(
          PlanReplica.PREFIX + WILDCARD,
          ReplicatedReports.SPEAKER_PREFIX + WILDCARD,
          TableReplica.ROUTING.prefix() + WILDCARD,
          TableReplica.SPREAD.prefix() + WILDCARD,
          TableReplica.NODE_RULES.prefix() + WILDCARD,
          PoolReplicas.PREFIX + WILDCARD,
          MeshSecret.KEY.id());

  private static final Logger log = LoggerFactory.getLogger(FileDurableStore.class);

  /**
   * Makes the saved files readable only by their owner, because they contain the key that signs
   * heartbeats, and BGP passwords.
   */
  private static final FileAttribute<?> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  private final Path folder;
  private final SerializerWithStringManifest serializer;
  private final String manifest;

  /**
   * The value that was last written for each key, so that an unchanged value is not written again.
   * After a partition, Akka's replicator asks to store every value once for each queued gossip
   * message.
   */
  private final Map<String, ReplicatedData> saved = new HashMap<>();

  private boolean warned;

  /**
   * Creates the store. Akka calls this constructor by reflection, and passes the configuration
   * block {@code akka.cluster.distributed-data.durable}.
   */
  public FileDurableStore(Config config) throws NotSerializableException {
    folder = Path.of(config.getString("folder"));
    serializer =
        (SerializerWithStringManifest)
            SerializationExtension.get(getContext().getSystem())
                .serializerFor(DurableDataEnvelope.class);
    manifest = serializer.manifest(new DurableDataEnvelope(GSet.create()));
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .matchEquals(DurableStore.LoadAll$.MODULE$, all -> load())
        .match(DurableStore.Store.class, this::store)
        .build();
  }

  private void load() {
    Map<String, DurableDataEnvelope> stored = new HashMap<>();
    for (String key : storedKeys()) {
      read(folder.resolve(key), key, stored);
    }
    if (!stored.isEmpty()) {
      log.atInfo()
          .addKeyValue("folder", folder)
          .addKeyValue("keys", stored.keySet())
          .log("restoring the state saved before the restart");
    }
    getSender()
        .tell(
            new DurableStore.LoadData(
                scala.collection.immutable.Map.from(CollectionConverters.asScala(stored))),
            getSelf());
    getSender().tell(DurableStore.LoadAllCompleted$.MODULE$, getSelf());
  }

  private List<String> storedKeys() {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> KEYS.stream().anyMatch(key -> matches(name, key)))
          .sorted()
          .toList();
    } catch (IOException | UncheckedIOException e) {
      log.atWarn()
          .addKeyValue("folder", folder)
          .addKeyValue("reason", e)
          .log("cannot list the state folder; starting without the saved state");
      return List.of();
    }
  }

  private static boolean matches(String name, String key) {
    return key.endsWith(WILDCARD)
        ? name.startsWith(key.substring(0, key.length() - WILDCARD.length()))
        : name.equals(key);
  }

  /**
   * Reads the value of {@code key} from {@code file} into {@code stored}. A damaged file fails the
   * gzip checksum, and is logged and skipped.
   */
  private void read(Path file, String key, Map<String, DurableDataEnvelope> stored) {
    try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
      stored.put(key, (DurableDataEnvelope) serializer.fromBinary(in.readAllBytes(), manifest));
    } catch (IOException | RuntimeException e) {
      log.atWarn()
          .addKeyValue("file", file)
          .addKeyValue("reason", e)
          .log("ignoring a saved state file that is damaged or has an unknown format");
    }
  }

  private void store(DurableStore.Store store) {
    if (store.reply().isDefined()) {
      // Report success before writing the file. The sender of an update needs to know only that it
      // was replicated, not that it was saved.
      DurableStore.StoreReply reply = store.reply().get();
      reply.replyTo().tell(reply.successMsg(), getSelf());
    }
    if (store.data().data().equals(saved.get(store.key()))) {
      return;
    }
    saved.remove(store.key());
    try {
      if (isTombstone(store.key(), store.data())) {
        Files.deleteIfExists(folder.resolve(store.key()));
      } else {
        write(store.key(), serializer.toBinary(store.data()));
        saved.put(store.key(), store.data().data());
      }
      warned = false;
    } catch (IOException | RuntimeException e) {
      warnOnce(e);
    }
  }

  /**
   * Returns whether the value is the marker that replaces the report of a removed node. The file of
   * such a key is deleted, because ever new node names would otherwise fill the small state volume.
   */
  private static boolean isTombstone(String key, DurableDataEnvelope envelope) {
    return ReplicatedReports.SPEAKERS.isTombstone(key, envelope.data())
        || PoolReplicas.REPORTS.isTombstone(key, envelope.data());
  }

  /**
   * Replaces the file of {@code key} atomically, so that a crash leaves the old content. It does
   * not call fsync, because the directory is in memory, and its content would be stale after a
   * power loss anyway.
   */
  private void write(String key, byte[] bytes) throws IOException {
    Path next = folder.resolve("." + key);
    Files.createDirectories(folder);
    Files.deleteIfExists(next);
    Files.createFile(next, OWNER_ONLY);
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(next))) {
      out.write(bytes);
    }
    Files.move(next, folder.resolve(key), StandardCopyOption.ATOMIC_MOVE);
  }

  /**
   * Logs that a value could not be saved. Further failures are not logged until a write has
   * succeeded again.
   */
  private void warnOnce(Exception e) {
    if (!warned) {
      warned = true;
      log.atWarn()
          .addKeyValue("folder", folder)
          .addKeyValue("reason", e)
          .log("cannot save state; it will be missing after a restart");
    }
  }
}
