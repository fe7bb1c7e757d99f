package io.herald.actors.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.Done;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.cluster.ddata.LWWRegister;
import akka.cluster.ddata.LWWRegisterKey;
import akka.cluster.ddata.typed.javadsl.Replicator;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.google.gson.JsonObject;
import com.typesafe.config.ConfigFactory;
import io.herald.model.nodes.NodeList;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.SpeakerReport;
import io.herald.model.routing.Neighbors;
import io.herald.model.table.AddressEntry;
import io.herald.model.table.Table;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Pins the key, the data type and the timestamp of the replicated values. All releases in a cluster
 * must agree on them, because the register with the highest timestamp wins.
 */
@Tag("actors")
class ReplicatedKeysTest {

  private static final String CONFIG =
      """
      akka.actor.provider = cluster
      akka.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      akka.cluster.jmx.enabled = off
      akka.cluster.distributed-data.notify-subscribers-interval = 50ms
      akka.coordinated-shutdown { exit-jvm = off, run-by-actor-system-terminate = off }
      """;

  private final ActorTestKit kit =
      ActorTestKit.create(ConfigFactory.parseString(CONFIG).withFallback(ConfigFactory.load()));

  @BeforeEach
  void join() {
    Cluster cluster = Cluster.get(kit.system());
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
    await().until(() -> cluster.state().members().nonEmpty());
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void plan_hasItsOwnVersion() {
    Plan plan = Plan.of(new PlanVersion(7, 3), List.of(), List.of());

    kit.spawn(PlanReplica.publisher(found -> {}, share -> {}))
        .tell(new ValuePublisher.Publish<>(plan));

    awaitTimestamp("plan-head", 0x7_0000_0003L);
  }

  @Test
  void tables_startEachTermAtOne() {
    publish(TableReplica.ROUTING, 7, Neighbors.NONE);
    publish(TableReplica.SPREAD, 7, Done.getInstance());
    publish(TableReplica.NODE_RULES, 7, Done.getInstance());

    for (String prefix : List.of("routing-", "spread-", "served-")) {
      for (String name : List.of("head", "0", "15")) {
        awaitTimestamp(prefix + name, 0x7_0000_0001L);
      }
    }
  }

  @Test
  void tableOfAHigherTerm_isSuperseded() {
    var earlier = kit.spawn(TableReplica.SPREAD.publisher(() -> 7, shared -> {}));
    earlier.tell(new ValuePublisher.Publish<>(new Table<>(Done.getInstance(), List.of())));
    awaitTimestamp("spread-head", 0x7_0000_0001L);
    kit.stop(earlier);

    publish(TableReplica.SPREAD, 1, Done.getInstance());

    awaitTimestamp("spread-head", 0x7_0000_0002L);
  }

  @Test
  void nodeList_countsChangesAcrossTerms() {
    var writer = new SingleValue.Writer<>(kit.system(), SingleValue.NODE_LIST);

    for (long term : new long[] {7, 7, 8}) {
      writer.publish(term, new NodeList(term, Map.of()));
    }

    awaitTimestamp("nodes-list", 0x8_0000_0002L);
  }

  @Test
  void configuration_countsChangesAcrossTerms() {
    JsonObject objects = new JsonObject();
    objects.addProperty("kind", "List");
    ConfigurationReplica replica = new ConfigurationReplica(kit.system());
    replica.remember(objects);

    List.of(7, 7, 8).forEach(replica::publish);

    awaitTimestamp("configuration-objects", 0x8_0000_0002L);
    await().until(new ConfigurationReplica(kit.system())::recall, Optional.of(objects)::equals);
  }

  @Test
  void reports_countTheirWrites() {
    SpeakerReport report = new SpeakerReport("n1", new MemberId("127.0.0.1:1#1"), List.of(), false);
    var writer = kit.spawn(ReplicaWriter.create(ReplicatedReports.SPEAKERS, "n1"));

    writer.tell(new ReplicaWriter.Write<>(Optional.of(report)));
    awaitTimestamp("speaker-n1", 2);
    writer.tell(new ReplicaWriter.Write<>(Optional.empty()));
    awaitTimestamp("speaker-n1", 3);

    assertThat(ReplicatedReports.ROUTERS.table().key("n1").id()).isEqualTo("router-n1");
  }

  private <S, E extends AddressEntry> void publish(TableReplica<S, E> table, long term, S shared) {
    kit.spawn(table.publisher(() -> term, earlier -> {}))
        .tell(new ValuePublisher.Publish<>(new Table<>(shared, List.<E>of())));
  }

  private void awaitTimestamp(String key, long expected) {
    await().untilAsserted(() -> assertThat(timestamp(key)).as(key).contains(expected));
  }

  private Optional<Long> timestamp(String key) {
    return ReplicatedTable.read(
            kit.system(), LWWRegisterKey.<byte[]>create(key), Replicator.readLocal())
        .toCompletableFuture()
        .join()
        .map(LWWRegister::timestamp);
  }
}
