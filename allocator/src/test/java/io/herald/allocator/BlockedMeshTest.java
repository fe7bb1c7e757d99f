package io.herald.allocator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BlockedMeshTest {
  private final BlockedMesh mesh = new BlockedMesh();
  private long now;

  /** Returns the seconds of the next ten minutes at which the speaker steps down. */
  private String run(boolean holdsLease, int connected, int blocked) {
    return IntStream.range(0, 600)
        .filter(
            second -> mesh.shouldStepDown(holdsLease, connected, blocked, now += 1_000_000_000L))
        .mapToObj(Integer::toString)
        .collect(Collectors.joining(" "));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the allocator's port is blocked, true,  1, 2, 5 26 107 428",
    "another node's port is blocked,  true,  2, 1, ''",
    "one of two nodes is blocked,     true,  1, 1, ''",
    "all other nodes are dead,        true,  1, 0, ''",
    "another speaker has the Lease,   false, 1, 2, ''"
  })
  void holderOfTheLease_stepsDownIfMostRunningSpeakersAreBlocked(
      String what, boolean holdsLease, int connected, int blocked, String seconds) {
    assertThat(run(holdsLease, connected, blocked)).isEqualTo(seconds);
    run(true, 3, 0);
    assertThat(run(holdsLease, connected, blocked)).as("in a second outage").isEqualTo(seconds);
  }
}
