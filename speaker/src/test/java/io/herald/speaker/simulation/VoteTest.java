package io.herald.speaker.simulation;

import static io.herald.speaker.simulation.VirtualTime.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.health.liveness.SpeakerlessNodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which speakers may find a node dead, in random partitions. Some nodes run no speaker. */
@Tag("simulation")
@Tag("slow")
class VoteTest {
  /** A speaker needs up to two rounds to notice that nodes without a speaker are unreachable. */
  private static final long TWO_ROUNDS = 2 * SpeakerlessNodes.INTERVAL.toNanos();

  /** The time in which a verdict reaches the other speakers. */
  private static final long SHARED = 10 * MS;

  /** Partitions end during the vote, soon after it, or after the proof. */
  private static final int[] LONGEST_PARTITIONS = {1_000, 4_000, 12_000};

  /** A verdict, with the number of speakers and of nodes on the side that holds it. */
  private record Verdict(long speakers, long nodes, boolean hasRouter, long afterSplit) {}

  private static final class Cluster implements Observer {
    final World world;
    final List<Verdict> verdicts = new ArrayList<>();
    final Map<Machine, Set<String>> dead = new HashMap<>();
    private long splitAt;

    Cluster(long seed, int speakers, int others) {
      world = new World(seed, speakers + others, true);
      world.observe(this);
      world.run(1000 * MS);
      world.machines.subList(speakers, speakers + others).forEach(Machine::kill);
      world.run(9000 * MS);
    }

    void split(ToIntFunction<Machine> side, long duration) {
      world.split(side);
      splitAt = world.now;
      world.run(duration);
    }

    @Override
    public void declaredDeadChanged(Speaker speaker, Set<String> nodes) {
      Machine own = speaker.machine;
      Set<String> before = dead.getOrDefault(own, Set.of());
      dead.put(own, nodes);
      if (!before.containsAll(nodes) && own.has(FaultPeriod.Kind.CUT)) {
        List<Machine> side = world.machines.stream().filter(it -> it.side == own.side).toList();
        long speakers = side.stream().filter(it -> it.running).count();
        verdicts.add(new Verdict(speakers, side.size(), own.side == 0, world.now - splitAt));
      }
    }
  }

  private static void checkPartitions(int speakers, int others, Predicate<Verdict> allowed) {
    int verdicts = 0;
    for (long seed = 1; seed <= SimulationTest.seeds(10) || (verdicts == 0 && seed <= 10); seed++) {
      Cluster cluster = new Cluster(seed, speakers, others);
      World world = cluster.world;
      for (int longest : LONGEST_PARTITIONS) {
        int sides = 2 + world.random.nextInt(2);
        world.loss = 0.05;
        cluster.split(machine -> world.random.nextInt(sides), world.random.nextInt(longest) * MS);
        world.loss = 0;
        cluster.split(machine -> 0, 10_000 * MS);
        assertThat(cluster.dead.values())
            .as("seed %d%n%s", seed, world.timeline)
            .allMatch(Set::isEmpty);
      }
      assertThat(cluster.verdicts).as("seed %d%n%s", seed, world.timeline).allMatch(allowed);
      verdicts += cluster.verdicts.size();
    }
    assertThat(verdicts).isPositive();
  }

  @Test
  void oneOfThreeSpeakers_neverFindsANodeDead_andEveryVerdictIsRevoked() {
    checkPartitions(3, 0, verdict -> verdict.speakers() > 1);
  }

  @Tag("scale")
  @ParameterizedTest
  @CsvSource({"4, 0", "5, 0", "8, 0", "4, 3"})
  void minorityOfSpeakers_neverFindsANodeDead_andEveryVerdictIsRevoked(int speakers, int others) {
    checkPartitions(speakers, others, verdict -> 2 * verdict.speakers() > speakers);
  }

  @Test
  void twoNodes_onlyOneThatReachesTheRouterFindsTheOtherDead() {
    checkPartitions(2, 0, Verdict::hasRouter);
  }

  @Tag("scale")
  @ParameterizedTest
  @CsvSource({"1, 4", "2, 3", "3, 6"})
  void minorityOfNodes_neverFindsNodesDeadOnceItHasProbedThem(int speakers, int others) {
    checkPartitions(
        speakers,
        others,
        verdict ->
            2 * verdict.nodes() > speakers + others || verdict.afterSplit() <= TWO_ROUNDS + SHARED);
  }

  @ParameterizedTest
  @CsvSource({"2, 0, 700", "3, 0, 700", "13, 0, 700", "3, 4, 1600"})
  void lostNode_isFoundDeadInTime_withoutTheApiServer(int speakers, int others, int millis) {
    for (long seed = 1; seed <= SimulationTest.seeds(5); seed++) {
      Cluster cluster = new Cluster(seed, speakers, others);
      Machine lost = cluster.world.machines.get(speakers + others - 1);
      cluster.world.kubernetes.api.stopped = true;

      cluster.split(machine -> machine == lost ? 1 : 0, millis * MS);

      assertThat(cluster.dead.values().stream().flatMap(Set::stream).distinct())
          .as("seed %d%n%s", seed, cluster.world.timeline)
          .containsExactly(lost.name);
    }
  }
}
