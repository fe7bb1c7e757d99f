package io.herald.speaker.simulation;

import static io.herald.speaker.simulation.VirtualTime.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A standby that has only the owner as its peer, and whose own link fails. */
@Tag("simulation")
class TwoNodesTest {
  private final World world = new World(1, 2, 1, World.DEFAULTS, false, Bug.NONE);
  private final IpAddress address = world.addresses.get(0);
  private Machine owner;
  private Machine standby;

  @BeforeEach
  void settle() {
    world.run(8000 * MS);
    owner = world.machines.stream().filter(it -> it.answers(address)).findFirst().orElseThrow();
    standby = world.machines.get(1 - owner.index);
    world.kubernetes.api.stopped = true;
  }

  @Test
  void standbyIsSilentForLong_theOwnerKeepsItsAddress() {
    standby.silent(true);
    world.run(8000 * MS);
    assertThat(standby.answers(address)).as("it cannot know that it is cut off").isTrue();

    standby.silent(false);

    assertOwnerAnswersAlone();
  }

  @Test
  void standbyLosesItsLinkWhileItWaitsForProof_theOwnerKeepsItsAddress() {
    owner.silent(true);
    world.run(1000 * MS);
    standby.carrier(false);
    world.run(1000 * MS);
    owner.silent(false);
    world.run(5000 * MS);
    owner.silent(true);
    standby.carrier(true);
    world.run(1000 * MS);
    assertThat(standby.answers(address)).as("%s", world.timeline).isFalse();

    owner.silent(false);

    assertOwnerAnswersAlone();
  }

  private void assertOwnerAnswersAlone() {
    world.run(3000 * MS);
    assertThat(new Checks(world).answerers())
        .as("%s", world.timeline)
        .containsEntry(address, owner.name);
  }
}
