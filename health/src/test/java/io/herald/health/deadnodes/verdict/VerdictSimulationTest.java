package io.herald.health.deadnodes.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.health.deadnodes.verdict.SimulatedCluster.DeadVerdict;
import io.herald.health.liveness.SpeakerlessNodes;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The properties of {@link Verdicts} under seeded random partitions. */
@Tag("slow")
class VerdictSimulationTest {
  private static final int SEEDS = 25;

  /** A speaker needs up to two rounds to notice that nodes without a speaker are unreachable. */
  private static final long TWO_ROUNDS = 2 * SpeakerlessNodes.INTERVAL.toMillis();

  /** Partitions end during the vote, soon after it, or after the speakers have given up. */
  private static final int[] MAX_PARTITION_MILLIS = {1_000, 10_000, 150_000};

  private static void checkPartitions(int speakers, int workers, Predicate<DeadVerdict> allowed) {
    int verdicts = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      Random random = new Random(seed);
      SimulatedCluster cluster = new SimulatedCluster(random, speakers, workers, 0.1);
      for (int max : MAX_PARTITION_MILLIS) {
        int sides = 2 + random.nextInt(2);
        cluster.split(node -> random.nextInt(sides));
        cluster.run(random.nextInt(max));
        cluster.heal();
        cluster.run(8_000);
        assertThat(cluster.declaredDead()).as("still declared dead, seed %d", seed).isEmpty();
      }
      assertThat(cluster.deadVerdicts).as("seed %d", seed).allMatch(allowed);
      verdicts += cluster.deadVerdicts.size();
    }
    assertThat(verdicts).isPositive();
  }

  @ParameterizedTest
  @CsvSource({"3, 0", "4, 0", "5, 0", "8, 0", "4, 3"})
  void minorityOfSpeakers_neverDeclaresANodeDead_andEveryVerdictIsRevoked(
      int speakers, int workers) {
    checkPartitions(speakers, workers, verdict -> 2 * verdict.speakers() > speakers);
  }

  @Test
  void twoNodes_onlyOneThatReachesTheRouterDeclaresTheOtherDead() {
    checkPartitions(2, 0, DeadVerdict::hasRouter);
  }

  @ParameterizedTest
  @CsvSource({"1, 4", "2, 3", "3, 6"})
  void minorityOfNodes_neverDeclaresNodesDeadOnceItHasProbedThem(int speakers, int workers) {
    checkPartitions(
        speakers,
        workers,
        verdict ->
            2 * verdict.nodes() > speakers + workers || verdict.millisAfterSplit() <= TWO_ROUNDS);
  }

  @ParameterizedTest
  @CsvSource({"2, 0, 700", "3, 0, 700", "20, 0, 700", "3, 4, 1600"})
  void lostNode_isDeclaredDeadInTime_regardlessOfTheApiServer(
      int speakers, int workers, int millis) {
    for (int seed = 0; seed < 5; seed++) {
      SimulatedCluster cluster = new SimulatedCluster(new Random(seed), speakers, workers, 0);
      String lost = SimulatedCluster.name(speakers + workers - 1);

      cluster.split(node -> node.equals(lost) ? 1 : 0);
      cluster.run(millis);

      assertThat(cluster.declaredDead()).as("seed %d", seed).containsExactly(lost);
    }
  }
}
