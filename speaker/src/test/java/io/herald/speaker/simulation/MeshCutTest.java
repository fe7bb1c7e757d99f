package io.herald.speaker.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.herald.model.net.IpAddress;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The network between the speakers fails while the LAN that addresses are answered on keeps
 * working, as when the switch of a management network is restarted.
 */
@Tag("simulation")
@Tag("slow")
class MeshCutTest {
  private static final long SETTLED = 8_000 * World.MS;

  /**
   * Longer than the cluster and the allocator need to continue without the unreachable speakers.
   */
  private static final long CUT = 30_000 * World.MS;

  /** The time until the standby probes the LAN again and has queried every node. */
  private static final long NOTICED = 700 * World.MS;

  @Test
  void everyAddressStaysWhereItIs() {
    for (long seed = 1; seed <= SimulationTest.seeds(8); seed++) {
      World world = cut(seed, Bug.NONE);
      assertThat(changed(world, CUT)).as("seed %d%n%s", seed, world.timeline).isEmpty();
    }
  }

  @Test
  void ownersThatOnlyReply_areMistakenForSwitches_andThatIsDetected() {
    World world = cut(1, Bug.OWNER_ONLY_REPLIES);
    assertThatExceptionOfType(Violation.class)
        .isThrownBy(() -> changed(world, CUT))
        .withMessageContaining("both answer");
  }

  @Test
  void ownerDiesMeanwhile_aStandbyAnswersSoon() {
    for (long seed = 1; seed <= SimulationTest.seeds(8); seed++) {
      World world = cut(seed, Bug.NONE);
      world.run(seed * 2_000 * World.MS);
      world.machines.get(0).powerOff();
      world.run(NOTICED);
      assertThat(new Checks(world).answerers())
          .as("seed %d%n%s", seed, world.timeline)
          .containsOnlyKeys(world.addresses)
          .doesNotContainValue(world.machines.get(0).name);
    }
  }

  /**
   * The owner pauses long enough to be considered dead, but too briefly to notice the pause itself.
   */
  @Test
  void ownerPausesMeanwhile_soonOnlyOneNodeAnswersAgain() {
    for (long seed = 1; seed <= SimulationTest.seeds(8); seed++) {
      World world = cut(seed, Bug.NONE);
      world.run(seed * 2_000 * World.MS);
      world.machines.get(0).pause(1_200 * World.MS);
      world.run(1_200 * World.MS + TwoAnswerers.APART);
      assertThat(new Checks(world).answerers().values())
          .as("seed %d%n%s", seed, world.timeline)
          .hasSize(world.addresses.size())
          .noneMatch(names -> names.contains("+"));
    }
  }

  /** Returns two to five nodes that have settled and then lose contact with each other. */
  private static World cut(long seed, Bug bug) {
    World world = new World(seed, 2 + (int) (seed % 4), 6, bug);
    // A potential stand-in learns from the node's kernel that the node is alive, regardless of
    // other faults.
    world.standIns = bug == Bug.NONE;
    world.run(SETTLED);
    for (Machine one : world.machines) {
      for (Machine other : world.machines) {
        world.setCut(one.index, other.index, one != other);
      }
    }
    world.mendLan();
    return world;
  }

  /** Returns the addresses that another node answered for at any moment, each with that node. */
  private static Map<IpAddress, String> changed(World world, long time) {
    Checks checks = new Checks(world);
    Map<IpAddress, String> before = checks.answerers();
    Map<IpAddress, String> changed = new TreeMap<>();
    for (long end = world.now + time; world.now < end; ) {
      world.run(5 * World.MS);
      Map<IpAddress, String> after = checks.answerers();
      before.forEach(
          (address, names) -> {
            String now = after.getOrDefault(address, "nobody");
            if (!now.equals(names)) {
              changed.put(address, now);
            }
          });
    }
    return changed;
  }
}
