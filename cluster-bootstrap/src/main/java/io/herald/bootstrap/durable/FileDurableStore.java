package io.herald.bootstrap.durable;

import akka.actor.AbstractActor;
import akka.cluster.ddata.DurableStore;
import akka.cluster.ddata.DurableStore.DurableDataEnvelope;
import akka.cluster.ddata.GSet;
import akka.serialization.SerializationExtension;
import akka.serialization.SerializerWithStringManifest;
import com.typesafe.config.Config;
import io.herald.actors.replication.MeshSecret;
import io.herald.actors.replication.PlanParts;
import io.herald.actors.replication.ReplicatedReports;
import io.herald.actors.replication.TableReplica;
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
 * Akka Distributed Data's plug-in for durable keys: one file for each, in a folder that only this
 * speaker uses. It has its own thread.
 *
 * <p>It never fails, because the replicator would end with it. It skips a file that it cannot read,
 * and keeps the old one if it cannot write; the log says so.
 */
public final class FileDurableStore extends AbstractActor {
  /** Ends a key that stands for all keys with this beginning. */
  private static final String ANY = "*";

  /** What a speaker needs again after a restart. */
  public static final List<String> KEYS =
      List.of(
          PlanParts.PREFIX + ANY,
          ReplicatedReports.SPEAKER_PREFIX + ANY,
          TableReplica.ROUTING.prefix() + ANY,
          MeshSecret.KEY.id());

  private static final Logger LOG = LoggerFactory.getLogger(FileDurableStore.class);

  /** The key of the hello and the passwords of BGP sessions are secrets. */
  private static final FileAttribute<?> FOR_THE_OWNER =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  private final Path folder;
  private final SerializerWithStringManifest serializer;
  private final String manifest;
  private boolean complained;

  /** Akka calls it through reflection, with {@code akka.cluster.distributed-data.durable}. */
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
    Map<String, DurableDataEnvelope> kept = new HashMap<>();
    for (String key : keptKeys()) {
      read(folder.resolve(key), key, kept);
    }
    if (!kept.isEmpty()) {
      LOG.atInfo()
          .addKeyValue("folder", folder)
          .addKeyValue("keys", kept.keySet())
          .log("going on from what outlived the last actor system");
    }
    getSender()
        .tell(
            new DurableStore.LoadData(
                scala.collection.immutable.Map.from(CollectionConverters.asScala(kept))),
            getSelf());
    getSender().tell(DurableStore.LoadAllCompleted$.MODULE$, getSelf());
  }

  private List<String> keptKeys() {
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
      LOG.atWarn().addKeyValue("folder", folder).addKeyValue("reason", e).log("cannot read");
      return List.of();
    }
  }

  private static boolean matches(String name, String key) {
    return key.endsWith(ANY)
        ? name.startsWith(key.substring(0, key.length() - ANY.length()))
        : name.equals(key);
  }

  /** The checksum of the compressed form tells a damaged file. */
  private void read(Path file, String key, Map<String, DurableDataEnvelope> kept) {
    try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
      kept.put(key, (DurableDataEnvelope) serializer.fromBinary(in.readAllBytes(), manifest));
    } catch (IOException | RuntimeException e) {
      LOG.atWarn()
          .addKeyValue("file", file)
          .addKeyValue("reason", e)
          .log("ignoring a file that is damaged or not ours");
    }
  }

  private void store(DurableStore.Store store) {
    if (store.reply().isDefined()) {
      // The sender waits for the members to have the value, not for their files.
      DurableStore.StoreReply reply = store.reply().get();
      reply.replyTo().tell(reply.successMsg(), getSelf());
    }
    try {
      if (isForgotten(store.key(), store.data())) {
        Files.deleteIfExists(folder.resolve(store.key()));
      } else {
        write(store.key(), serializer.toBinary(store.data()));
      }
      complained = false;
    } catch (IOException | RuntimeException e) {
      complain(e);
    }
  }

  /** Each file takes a page of a small volume, and nodes may get new names for ever. */
  private static boolean isForgotten(String key, DurableDataEnvelope envelope) {
    return ReplicatedReports.SPEAKERS.isForgotten(key, envelope.data());
  }

  /**
   * In one step, so that a process that ends meanwhile leaves the old file. Nothing is forced to a
   * disk: the folder is in memory, and after a loss of power its content would be out of date.
   */
  private void write(String key, byte[] bytes) throws IOException {
    Path next = folder.resolve("." + key);
    Files.createDirectories(folder);
    Files.deleteIfExists(next);
    Files.createFile(next, FOR_THE_OWNER);
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(next))) {
      out.write(bytes);
    }
    Files.move(next, folder.resolve(key), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Logs once, until writing works again. */
  private void complain(Exception e) {
    if (!complained) {
      complained = true;
      LOG.atWarn()
          .addKeyValue("folder", folder)
          .addKeyValue("reason", e)
          .log("cannot write: after a restart this speaker will know less");
    }
  }
}
