package io.herald.bootstrap.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.testing.FixedSeeds;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the rules for forming, downing and merging together. From any state left by crashes,
 * restarts, partitions and slowness, the speakers become one cluster, with or without an API
 * server. {@code -Dconvergence.seeds=100000} runs more seeds.
 */
@Tag("simulation")
@Tag("slow")
class ConvergenceTest {
  /**
   * The limit in seconds. The slowest recovery is that of a speaker that is never admitted and
   * starts over.
   */
  private static final int LIMIT = 240;

  /** Longer than any timeout that could still undo the result. */
  private static final int STABLE = 130;

  private static final int HANDSHAKE_SECONDS = 30;

  @Test
  void anySeed_afterTheFaultsEnd_speakersFormOneStableCluster() {
    long first = FixedSeeds.seedOr(1);
    for (long seed = first; seed < first + Long.getLong("convergence.seeds", 150); seed++) {
      var network = new ModelNetwork(seed);
      network.disturb();
      network.recover();
      int recovered = network.now;
      int lastTrouble = recovered;
      while (network.now - lastTrouble < STABLE) {
        int started = network.started;
        network.tick();
        if (network.started != started || !network.isOneCluster()) {
          lastTrouble = network.now;
          assertThat(lastTrouble - recovered).as("seed %d, %s", seed, network).isLessThan(LIMIT);
        }
      }
    }
  }

  /** Gossip unites the marks of both halves long before all handshakes are done. */
  @Test
  void hundredSpeakers_halvesReconnect_threeContend_andNoneRejoins() {
    var network = new ModelNetwork(1, 100);
    network.tick();
    network.partitionInHalves();
    while (network.now < 12) {
      network.tick();
    }
    assertThat(network.contenders()).as("three on each side").hasSize(6);
    network.healWithHandshakes(HANDSHAKE_SECONDS);

    int healed = network.now;
    var contenders = new TreeSet<String>();
    do {
      network.tick();
      contenders.addAll(network.contenders());
      assertThat(network.now - healed).isLessThan(HANDSHAKE_SECONDS);
    } while (!network.isOneCluster());

    assertThat(contenders).containsExactly("node000", "node001", "node002");
    assertThat(network.started).isEqualTo(100);
  }
}
