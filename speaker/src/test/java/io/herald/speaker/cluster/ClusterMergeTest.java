package io.herald.speaker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.Done;
import akka.actor.Address;
import akka.actor.CoordinatedShutdown;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import akka.cluster.ddata.typed.javadsl.DistributedData;
import akka.cluster.ddata.typed.javadsl.Replicator;
import akka.remote.RemoteActorRefProvider;
import akka.remote.testkit.Blackhole;
import akka.remote.testkit.Direction;
import akka.remote.testkit.SetThrottle;
import akka.remote.testkit.ThrottleMode;
import akka.remote.testkit.Unthrottled;
import io.herald.actors.replication.PlanReplica;
import io.herald.bootstrap.merge.ClusterSummary;
import io.herald.bootstrap.merge.ClusterView;
import io.herald.bootstrap.merge.MergeRule;
import io.herald.bootstrap.merge.MergeRule.Verdict;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.speaker.Members;
import io.herald.speaker.SpeakerThread;
import io.herald.speaker.testing.Loopback;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scala.jdk.javaapi.FutureConverters;

/** Speakers that could not reach each other merge into one cluster without manual intervention. */
@Tag("actors")
@Tag("slow")
class ClusterMergeTest {

  private final Loopback network = new Loopback();
  private final List<SpeakerThread> speakers = new ArrayList<>();

  @AfterEach
  void close() {
    speakers.forEach(SpeakerThread::close);
  }

  @Test
  void partitionThatHeals_needsNoAction() {
    start(2);
    var before = List.of(system(0), system(1));
    cut(Blackhole.getInstance());
    await().until(() -> up(0).equals(Set.of("127.0.0.1")));
    await().until(() -> up(1).equals(Set.of("127.0.0.2")));
    await()
        .during(Duration.ofSeconds(5))
        .until(() -> Members.all(system(0)).size() == 2 && Members.all(system(1)).size() == 2);

    cut(Unthrottled.getInstance());

    await().until(() -> up(0).size() == 2 && up(1).size() == 2);
    assertThat(List.of(system(0), system(1))).isEqualTo(before);
  }

  /**
   * Starts the speakers in separate clusters, as when all nodes boot at once and the switch between
   * them boots last.
   */
  private void startApart() {
    speakers.add(new SpeakerThread(network.settings(1, 1)));
    speakers.add(new SpeakerThread(network.settings(2, 2)));
    await().until(() -> up(0).size() == 1 && up(1).size() == 1);
    await().until(() -> clusterView(0).own().members().size() == 1);
    await().until(() -> clusterView(1).own().members().size() == 1);
  }

  @Test
  void clustersFormedSeparately_oneJoinsTheOther_andTheNewestPlanStays() {
    startApart();
    var before = List.of(system(0), system(1));
    boolean firstRejoins =
        MergeRule.decide(clusterView(0).own(), clusterView(1).own()) == Verdict.REJOIN;
    var newest = new PlanVersion(4, 1);
    publish(firstRejoins ? 1 : 0, new PlanVersion(3, 8));
    publish(firstRejoins ? 0 : 1, newest);

    clusterView(0).addForeignHost("127.0.0.2");
    clusterView(1).addForeignHost("127.0.0.1");

    await().until(() -> up(0).size() == 2 && up(1).size() == 2);
    assertThat(List.of(system(0) == before.get(0), system(1) == before.get(1)))
        .as("exactly one side gave way")
        .containsExactlyInAnyOrder(true, false);
    await().until(() -> plan(0).equals(newest) && plan(1).equals(newest));
  }

  /** The second speaker knows only itself, so the other speaker has to find it. */
  @Test
  void clustersFormedSeparately_heartbeatCannotBeRead_discoveryFindsTheOther() {
    var more = Map.of("HERALD_CLUSTER_OUTSIDER_CHECK_INTERVAL", "500ms");
    speakers.add(new SpeakerThread(network.settings(more, 1, 1, 2)));
    await().until(() -> up(0).size() == 1);
    speakers.add(new SpeakerThread(network.settings(more, 2, 2)));

    await().until(() -> up(0).size() == 2 && up(1).size() == 2);
  }

  /**
   * Leaving takes seconds, during which the other side must not decide to join this cluster
   * instead.
   */
  @Test
  void speakerThatJoinsAnotherCluster_reportsNoClusterWhileItLeaves() {
    startApart();
    int weaker =
        MergeRule.decide(clusterView(0).own(), clusterView(1).own()) == Verdict.REJOIN ? 0 : 1;
    var leave = new CompletableFuture<Done>();
    var leaving = system(weaker);
    CoordinatedShutdown.get(leaving)
        .addTask(CoordinatedShutdown.PhaseBeforeServiceUnbind(), "hold", () -> leave);
    try {
      clusterView(weaker).addForeignHost(Loopback.host(2 - weaker));

      await().until(() -> clusterView(weaker).own().equals(ClusterSummary.NONE));
      assertThat(Members.up(leaving)).hasSize(1);
    } finally {
      leave.complete(Done.getInstance());
    }
  }

  private void publish(int index, PlanVersion version) {
    var data = DistributedData.get(system(index));
    PlanReplica.writeAll(
        system(index), Plan.of(version, List.of(), List.of()), Replicator.writeLocal());
    // Flushing notifies the speaker immediately.
    data.replicator().tell(Replicator.flushChanges());
    await().until(() -> plan(index).equals(version));
  }

  /** The plan in a speaker's replica. */
  private PlanVersion plan(int index) {
    return PlanReplica.read(system(index), Replicator.readLocal())
        .toCompletableFuture()
        .join()
        .version();
  }

  @Test
  void memberDownedByOthers_rejoinsAutomatically() {
    start(2);
    akka.cluster.Cluster.get(system(0)).down(system(1).address());

    var downed = system(1);
    await().until(() -> downed.getWhenTerminated().toCompletableFuture().isDone());
    await().until(() -> up(0).size() == 2 && up(1).size() == 2);
  }

  /**
   * Starts the speakers one after another, because slow speakers that start at once may form two
   * clusters.
   */
  private void start(int size) {
    for (int number = 1; number <= size; number++) {
      int[] listed = IntStream.rangeClosed(1, number).toArray();
      speakers.add(new SpeakerThread(network.settings(number, listed)));
      await().until(() -> up(0).size() == speakers.size());
    }
    for (int index = 0; index < size; index++) {
      int node = index;
      await().until(() -> up(node).size() == size);
      // A member that is still waiting for its announcer shard would remove an unreachable one.
      await().until(() -> clusterView(node).memberIds().size() == size);
    }
  }

  private Set<String> up(int index) {
    return speakers.get(index).up();
  }

  private ActorSystem<?> system(int index) {
    return speakers.get(index).system().orElseThrow();
  }

  private ClusterView clusterView(int index) {
    return speakers.get(index).process().context().cluster();
  }

  private void cut(ThrottleMode mode) {
    cut(0, 1, mode);
  }

  private void cut(int one, int other, ThrottleMode mode) {
    throttle(system(one), system(other).address(), mode);
    throttle(system(other), system(one).address(), mode);
  }

  private static void throttle(ActorSystem<?> system, Address peer, ThrottleMode mode) {
    var both = Direction.Both$.MODULE$;
    var transport =
        ((RemoteActorRefProvider) ((ExtendedActorSystem) system.classicSystem()).provider())
            .transport();
    FutureConverters.asJava(transport.managementCommand(new SetThrottle(peer, both, mode)))
        .toCompletableFuture()
        .join();
  }
}
