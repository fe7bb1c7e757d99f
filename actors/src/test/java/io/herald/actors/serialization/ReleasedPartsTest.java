package io.herald.actors.serialization;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.PodState;
import io.herald.model.testing.ReleasedFiles;
import java.io.IOException;
import java.util.Base64;
import org.junit.jupiter.api.Test;

/** Reads the parts of the plan and of the table of pods as release 0.6.0 wrote them. */
class ReleasedPartsTest {
  private static byte[] bytes(String part) throws IOException {
    return Base64.getDecoder().decode(ReleasedFiles.read("a8156776", "parts.properties").get(part));
  }

  @Test
  void table_listsTheReadyPods_andShowsNoPodAsGone() throws IOException {
    var states =
        ReplicatedCodecs.NODE_RULES_PART.read(bytes("served")).entries().get(0).podStates();

    assertThat(states.apply(IpAddress.parse("10.244.1.2"))).isEqualTo(PodState.READY);
    assertThat(states.apply(IpAddress.parse("10.244.1.3"))).isEqualTo(PodState.PRESENT);
  }

  @Test
  void plan_hasNoAddressThatLacksAReadyPod() throws IOException {
    var assignment = ReplicatedCodecs.PLAN_PART.read(bytes("plan")).assignments().get(0);

    assertThat(assignment.isOwnedBy("n1")).isTrue();
    assertThat(assignment.formerOwners()).containsExactly("n3");
    assertThat(assignment.unready()).isFalse();
  }
}
