package io.herald.actors.replication;

import static io.herald.model.testing.DefaultTimeouts.patiently;
import static org.awaitility.Awaitility.await;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akka.cluster.ddata.LWWRegister;
import akka.cluster.ddata.typed.javadsl.DistributedData;
import akka.cluster.ddata.typed.javadsl.Replicator;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.ConfigFactory;
import io.herald.model.plan.MemberId;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests when a speaker writes its report, in a cluster of one member. */
@Tag("actors")
class ReplicationActorsTest {

  private static final String CONFIG =
      """
      akka.actor.provider = cluster
      akka.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      akka.cluster.jmx.enabled = off
      akka.cluster.distributed-data.notify-subscribers-interval = 50ms
      akka.coordinated-shutdown { exit-jvm = off, run-by-actor-system-terminate = off }
      """;
  private static final Duration REPEAT = Duration.ofMillis(50);
  private static final MemberId OTHER = new MemberId("127.0.0.2:1#1");

  private final ActorTestKit kit =
      ActorTestKit.create(ConfigFactory.parseString(CONFIG).withFallback(ConfigFactory.load()));
  private final Cluster cluster = Cluster.get(kit.system());
  private final DistributedData data = DistributedData.get(kit.system());
  private final SpeakerReport own =
      report("own", Members.memberId(cluster.selfMember().uniqueAddress()));
  private final ActorRef<ReplicationActors.ReporterCommand> reporter =
      kit.spawn(ReplicationActors.reporter("own", REPEAT));
  private volatile Map<String, SpeakerReport> stored = Map.of();

  @BeforeEach
  void writeOwnReport() {
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
    await().until(() -> cluster.state().members().nonEmpty());
    kit.spawn(
        ReplicatedReports.SPEAKERS.follow(
            reports -> {
              reporter.tell(new ReplicationActors.Stored(reports));
              stored = reports;
            }));
    reporter.tell(new ReplicationActors.Report(own));
    await().until(() -> own.equals(stored.get("own")));
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void allSpeakersReachable_sameReportIsNotWrittenAgain() throws Exception {
    long before = writes();

    reporter.tell(new ReplicationActors.Report(own));

    await().during(REPEAT.multipliedBy(10)).until(() -> writes() == before);
  }

  @Test
  void anotherSpeakerUnreachable_reportIsRepeated() throws Exception {
    long before = writes();

    write(report("other", OTHER));

    await().until(() -> writes() > before + 3);
  }

  @Test
  void reportIsRemoved_isWrittenAgain() throws Exception {
    long before = writes();

    data.replicator()
        .tell(
            ReplicatedReports.SPEAKERS.remove(
                data.selfUniqueAddress(),
                "own",
                Replicator.writeLocal(),
                kit.system().ignoreRef()));

    await().until(() -> writes() > before + 1 && own.equals(stored.get("own")));
  }

  @Test
  void earlierProcessWins_reportIsWrittenAgain() throws Exception {
    long before = writes();

    write(report("own", OTHER));

    await().until(() -> writes() > before + 1 && own.equals(stored.get("own")));
  }

  @Test
  void writerWithoutAValue_removesTheReportOfAnEarlierProcess() {
    write(report("other", OTHER));
    await().until(() -> stored.containsKey("other"));

    kit.spawn(ReplicaWriter.create(ReplicatedReports.SPEAKERS, "other"))
        .tell(new ReplicaWriter.Write<>(Optional.empty()));

    await().until(() -> !stored.containsKey("other"));
  }

  private void write(SpeakerReport report) {
    data.replicator()
        .tell(
            ReplicatedReports.SPEAKERS
                .table()
                .write(
                    data.selfUniqueAddress(),
                    report.node(),
                    ReplicatedReports.SPEAKERS.reports().write(report),
                    Replicator.writeLocal(),
                    kit.system().ignoreRef()));
  }

  /** Returns how often this speaker's report was written, which the register's timestamp counts. */
  private long writes() {
    return patiently(
            () ->
                ReplicatedTable.read(
                    kit.system(),
                    ReplicatedReports.SPEAKERS.table().key("own"),
                    Replicator.readLocal()))
        .map(LWWRegister::timestamp)
        .orElseThrow();
  }

  private static SpeakerReport report(String node, MemberId memberId) {
    return new SpeakerReport(node, memberId, List.of(), false);
  }
}
