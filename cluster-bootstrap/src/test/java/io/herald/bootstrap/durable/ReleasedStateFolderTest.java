package io.herald.bootstrap.durable;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Props;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.ddata.DurableStore;
import akka.cluster.ddata.LWWRegister;
import com.typesafe.config.ConfigFactory;
import io.herald.actors.replication.MeshSecret;
import io.herald.actors.replication.PlanAssembly;
import io.herald.actors.replication.PlanReplica;
import io.herald.actors.replication.ReplicatedReports;
import io.herald.actors.replication.TableReplica;
import io.herald.actors.serialization.ReplicatedCodecs;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.spread.Backend;
import io.herald.model.testing.ReleasedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The state folder that a speaker of each release leaves to the next container. */
@Tag("actors")
class ReleasedStateFolderTest {

  private static final ActorTestKit KIT = ActorTestKit.create(ConfigFactory.defaultReference());

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @ParameterizedTest
  @ValueSource(strings = {"60071ebb", "97b6f8d2", "91a824d9", "c4d2f7ad"})
  void files_giveThePlanTheRoutesAndTheReport(String release, @TempDir Path folder)
      throws Exception {
    DurableStore.LoadData loaded = load(release, folder);

    PlanAssembly assembly = new PlanAssembly();
    assembly.add(ReplicatedCodecs.PLAN_HEAD.read(bytes(loaded, PlanReplica.TABLE.headKey().id())));
    Plan plan = assembly.planAfter(PlanVersion.NONE).orElseThrow();
    assertThat(plan.version()).isEqualTo(new PlanVersion(3, 14));
    Assignment assignment = plan.assignment(IpAddress.parse("192.168.1.210")).orElseThrow();
    assertThat(assignment.candidates()).extracting(Candidate::node).containsExactly("n1", "n2");
    assertThat(ReplicatedCodecs.PLAN_PART.read(bytes(loaded, PlanReplica.PREFIX + 0)).assignments())
        .containsExactly(assignment);

    var head =
        ReplicatedCodecs.ROUTING_HEAD.read(
            bytes(loaded, TableReplica.ROUTING.pieces().headKey().id()));
    assertThat(head.shared().of("n2")).hasSize(2);
    var part = ReplicatedCodecs.ROUTING_PART.read(bytes(loaded, TableReplica.ROUTING.prefix() + 0));
    assertThat(part.entries().get(0).address()).isEqualTo(assignment.address());

    var report =
        ReplicatedCodecs.SPEAKER.read(bytes(loaded, ReplicatedReports.SPEAKER_PREFIX + "n1"));
    assertThat(report.links().get(0).name()).isEqualTo("bond0");
    assertThat(value(loaded, MeshSecret.KEY.id())).isEqualTo("example");
  }

  @Test
  void files_giveTheSpreadAddresses(@TempDir Path folder) throws Exception {
    DurableStore.LoadData loaded = load("91a824d9", folder);

    var head =
        ReplicatedCodecs.SPREAD_HEAD.read(
            bytes(loaded, TableReplica.SPREAD.pieces().headKey().id()));
    var part = ReplicatedCodecs.SPREAD_PART.read(bytes(loaded, TableReplica.SPREAD.prefix() + 0));
    assertThat(List.of(head.version(), part.version())).containsOnly(new PlanVersion(3, 14));
    assertThat(part.entries().get(0).address()).isEqualTo(IpAddress.parse("192.168.1.210"));
    assertThat(part.entries().get(0).backends())
        .extracting(Backend::node)
        .containsExactly("n1", "n2", "n3");
  }

  @Test
  void files_giveTheServedAddresses(@TempDir Path folder) throws Exception {
    var part =
        ReplicatedCodecs.NODE_RULES_PART.read(
            bytes(load("c4d2f7ad", folder), TableReplica.NODE_RULES.prefix() + 0));

    assertThat(part.entries())
        .containsExactly(
            new NodeRulesAddress(
                IpAddress.parse("192.168.1.210"),
                true,
                List.of(Cidr.parse("10.0.0.0/8")),
                List.of(),
                Optional.empty()));
  }

  private static DurableStore.LoadData load(String release, Path folder) throws IOException {
    for (var file : ReleasedFiles.read(release, "state-folder.properties").entrySet()) {
      Files.write(folder.resolve(file.getKey()), Base64.getDecoder().decode(file.getValue()));
    }
    var settings = ConfigFactory.parseMap(Map.of("folder", folder.toString()));
    var probe = KIT.createTestProbe();
    KIT.spawn(
        Behaviors.setup(
            context -> {
              Adapter.actorOf(context, Props.create(FileDurableStore.class, settings))
                  .tell(DurableStore.LoadAll$.MODULE$, Adapter.toClassic(probe.ref()));
              return Behaviors.empty();
            }));
    return probe.expectMessageClass(DurableStore.LoadData.class);
  }

  private static Object value(DurableStore.LoadData loaded, String key) {
    return ((LWWRegister<?>) loaded.data().apply(key).data()).getValue();
  }

  private static byte[] bytes(DurableStore.LoadData loaded, String key) {
    return (byte[]) value(loaded, key);
  }
}
