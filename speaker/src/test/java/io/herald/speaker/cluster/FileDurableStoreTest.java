package io.herald.speaker.cluster;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static io.herald.model.testing.DefaultTimeouts.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import akka.cluster.ddata.Key;
import akka.cluster.ddata.LWWRegister;
import akka.cluster.ddata.typed.javadsl.DistributedData;
import akka.cluster.ddata.typed.javadsl.Replicator;
import io.herald.actors.replication.MeshSecret;
import io.herald.actors.replication.PlanReplica;
import io.herald.actors.replication.ReplicatedReports;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.SpeakerReport;
import io.herald.speaker.SpeakerThread;
import io.herald.speaker.testing.Loopback;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs consecutive speakers in the same folder, like a container that restarts. */
@Tag("actors")
@Tag("slow")
class FileDurableStoreTest {
  private static final String DAMAGED = "no plan";
  private static final Plan PLAN = new Plan(new PlanVersion(3, 17), new TreeMap<>(), List.of());

  private static final String REPORT = ReplicatedReports.SPEAKER_PREFIX + "node-1";

  @TempDir private Path folder;

  private final Loopback network = new Loopback();

  /** No pod variables are set here, so the API server cannot be asked where the speakers are. */
  @Test
  void restart_withoutApiServer_formsAClusterWithTheSamePlanAndSecret() throws Exception {
    // The first start skips the damaged file, and replaces it.
    Files.writeString(folder.resolve(PlanReplica.TABLE.headKey().id()), DAMAGED);
    Files.createFile(folder.resolve(MeshSecret.KEY.id()));
    String secret;
    try (var speaker = start("list")) {
      awaitReady(speaker);
      publish(system(speaker));
      secret = value(system(speaker), MeshSecret.KEY);
      await()
          .until(
              () ->
                  Stream.of(PlanReplica.TABLE.headKey().id(), MeshSecret.KEY.id(), REPORT)
                      .allMatch(key -> folder.resolve(key).toFile().length() > DAMAGED.length()));
    }
    assertThat(Files.getPosixFilePermissions(folder.resolve(MeshSecret.KEY.id())))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));

    try (var speaker = start("kubernetes")) {
      awaitReady(speaker);
      assertThat(patiently(() -> PlanReplica.read(system(speaker), Replicator.readLocal())))
          .isEqualTo(PLAN);
      assertThat(value(system(speaker), MeshSecret.KEY)).isEqualTo(secret);
    }
  }

  @Test
  void removedNode_hasItsFileDeleted_untilItReportsAgain() {
    try (var speaker = start("list")) {
      awaitReady(speaker);
      var system = system(speaker);
      var data = DistributedData.get(system);
      var self = data.selfUniqueAddress();
      var reports = ReplicatedReports.SPEAKERS;
      var report = new SpeakerReport("gone", new MemberId("127.0.0.9:1#1"), List.of(), false, 1);
      var file = folder.resolve(ReplicatedReports.SPEAKER_PREFIX + "gone");
      write(system, "gone", report);
      await().until(() -> Files.exists(file));

      data.replicator()
          .tell(reports.remove(self, "gone", Replicator.writeLocal(), system.ignoreRef()));

      await().until(() -> Files.notExists(file));
      write(system, "gone", report);
      await().until(() -> Files.exists(file));
    }
  }

  @Test
  void unchangedValue_isNotWrittenAgain() throws Exception {
    try (var speaker = start("list")) {
      awaitReady(speaker);
      var system = system(speaker);
      var data = DistributedData.get(system);
      var self = data.selfUniqueAddress();
      var reports = ReplicatedReports.SPEAKERS;
      var report = new SpeakerReport("a", new MemberId("127.0.0.9:1#1"), List.of(), false, 1);
      var local = Replicator.writeLocal();
      var first = folder.resolve(ReplicatedReports.SPEAKER_PREFIX + "a");
      write(system, "a", report);
      await().until(() -> Files.exists(first));
      Files.delete(first);

      data.replicator()
          .tell(
              new Replicator.Update<>(
                  reports.table().key("a"),
                  LWWRegister.create(self, new byte[0]),
                  local,
                  system.ignoreRef(),
                  same -> same));
      write(system, "b", report);

      var second = folder.resolve(ReplicatedReports.SPEAKER_PREFIX + "b");
      await().until(() -> Files.exists(second));
      assertThat(first).doesNotExist();
    }
  }

  /** Writes a report to the local replica, in the form in which a speaker writes its own. */
  private static void write(ActorSystem<?> system, String node, SpeakerReport report) {
    var data = DistributedData.get(system);
    var self = data.selfUniqueAddress();
    byte[] bytes = ReplicatedReports.SPEAKERS.reports().write(report);
    LWWRegister.Clock<byte[]> countsWrites = (before, value) -> before + 1;
    data.replicator()
        .tell(
            new Replicator.Update<>(
                ReplicatedReports.SPEAKERS.table().key(node),
                LWWRegister.create(self, bytes, countsWrites),
                Replicator.writeLocal(),
                system.ignoreRef(),
                register -> register.withValue(self, bytes, countsWrites)));
  }

  private SpeakerThread start(String discovery) {
    return new SpeakerThread(
        network.settings(
            Map.of(
                "HERALD_CLUSTER_STATE_FOLDER",
                folder.toString(),
                "HERALD_DISCOVERY_METHOD",
                discovery),
            1,
            1));
  }

  private static void awaitReady(SpeakerThread speaker) {
    await()
        .until(
            () ->
                speaker.up().size() == 1
                    && speaker.process().context().state().notReady().isEmpty());
  }

  private static ActorSystem<?> system(SpeakerThread speaker) {
    return speaker.system().orElseThrow();
  }

  private static void publish(ActorSystem<?> system) {
    PlanReplica.writeAll(system, PLAN, Replicator.writeLocal());
  }

  /** Returns the value in the speaker's replica. */
  private static <T> T value(ActorSystem<?> system, Key<LWWRegister<T>> key) {
    return AskPattern.<Replicator.Command, Replicator.GetResponse<LWWRegister<T>>>ask(
            DistributedData.get(system).replicator(),
            replyTo -> new Replicator.Get<>(key, Replicator.readLocal(), replyTo),
            TIMEOUT,
            system.scheduler())
        .thenApply(response -> ((Replicator.GetSuccess<LWWRegister<T>>) response).get(key))
        .thenApply(LWWRegister::getValue)
        .toCompletableFuture()
        .join();
  }
}
