package io.herald.speaker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import com.typesafe.config.ConfigFactory;
import io.herald.bootstrap.forming.AkkaConfig;
import io.herald.speaker.Members;
import io.herald.speaker.SpeakerThread;
import io.herald.speaker.testing.Loopback;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Reproduces, without overload, the states that overload leaves behind. Plain actor systems act as
 * the members that disappear. There is no API server, so no Lease decides anything.
 */
@Tag("actors")
@Tag("slow")
class StuckClusterTest {
  private static final String NEVER_REMOVES =
      "herald.cluster { remove-after = 10m, remove-silent-after = 10m }\n";

  /** Leaving a group that is stuck runs into both timeouts. */
  private static final String LEAVES_QUICKLY =
      """
      akka.coordinated-shutdown.phases.cluster-sharding-shutdown-region.timeout = 1s
      akka.coordinated-shutdown.phases.cluster-exiting.timeout = 1s
      """;

  /** Discovery does not list the speaker itself, so the speaker does not form a cluster. */
  private static final int NOBODY = 9;

  private final Loopback network = new Loopback();
  private final List<SpeakerThread> speakers = new ArrayList<>();
  private final List<ActorSystem<?>> others = new ArrayList<>();

  @AfterEach
  void close() {
    killOthers();
    speakers.forEach(SpeakerThread::close);
  }

  @Test
  void lastFullMemberDies_workingClusterIsReachable_newSpeakerJoinsIt() {
    var working = start(NEVER_REMOVES, 3, 3);
    var newcomer = strand(NEVER_REMOVES);
    // A speaker that reports no cluster is only queried again after discovery has listed it.
    var summary = working.process().context().cluster();
    await().until(() -> summary.own().identity().isPresent());
    var before = working.system().orElseThrow();

    newcomer.process().context().cluster().addForeignHost(Loopback.host(3));

    awaitReadyCluster(2, 3);
    assertThat(working.system()).containsSame(before);
  }

  @Test
  void lastFullMemberDies_noOtherCluster_newSpeakerBecomesAFullMember() {
    strand("");

    awaitReadyCluster(2);
  }

  /**
   * The old cluster still counts its dead members, so it is the larger one, but it has too few live
   * members to remove them.
   */
  @Test
  void mostMembersDie_oneRestartsAndFormsItsOwnCluster_theClustersMerge() {
    // On a busy machine a shorter time would remove a slow member while the others join.
    var survivor = start("herald.cluster { remove-after = 5s, remove-silent-after = 5s }\n", 1, 1);
    await().until(() -> survivor.up().size() == 1);
    for (int number = 2; number <= 4; number++) {
      Cluster.get(startOther(number, "")).join(survivor.system().orElseThrow().address());
    }
    await().until(() -> survivor.up().size() == 4);
    killOthers();

    start("", 2, 2);

    awaitReadyCluster(1, 2);
  }

  /** Speaker 2 joins a cluster whose only full member dies before it has admitted any speaker. */
  private SpeakerThread strand(String settings) {
    var newcomer = start(settings, 2, NOBODY);
    var founder = startOther(1, "akka.cluster.leader-actions-interval = 1h");
    Cluster.get(founder).join(founder.address());
    await().until(() -> newcomer.system().isPresent());
    Cluster.get(newcomer.system().orElseThrow()).join(founder.address());
    await().until(() -> Members.all(newcomer.system().orElseThrow()).size() == 2);
    killOthers();
    return newcomer;
  }

  private void awaitReadyCluster(int... numbers) {
    var hosts = Set.copyOf(Arrays.stream(numbers).mapToObj(Loopback::host).toList());
    await()
        .untilAsserted(
            () ->
                assertThat(speakers)
                    .allSatisfy(
                        speaker -> {
                          assertThat(speaker.up()).isEqualTo(hosts);
                          assertThat(speaker.process().context().state().notReady()).isEmpty();
                        }));
  }

  private SpeakerThread start(String settings, int number, int listed) {
    var speaker = new SpeakerThread(network.settings(LEAVES_QUICKLY + settings, number, listed));
    speakers.add(speaker);
    return speaker;
  }

  private ActorSystem<?> startOther(int number, String more) {
    var config =
        ConfigFactory.parseString(more)
            .withFallback(network.settings(NEVER_REMOVES, number, number).akkaConfig());
    var system = ActorSystem.create(Behaviors.empty(), AkkaConfig.SYSTEM, config);
    others.add(system);
    return system;
  }

  private void killOthers() {
    others.forEach(ActorSystem::terminate);
    for (var system : others) {
      await().until(system.getWhenTerminated().toCompletableFuture()::isDone);
    }
    others.clear();
  }
}
