package io.herald.actors.serialization;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.testing.ReleasedFiles;
import java.io.IOException;
import java.util.Base64;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Reads the parts of the plan and of the table of pods as earlier releases wrote them. */
class ReleasedPartsTest {
  private static byte[] bytes(String release, String part) throws IOException {
    return Base64.getDecoder().decode(ReleasedFiles.read(release, "parts.properties").get(part));
  }

  @Test
  void table_listsTheReadyPods_andShowsNoPodAsGone() throws IOException {
    var entry = ReplicatedCodecs.NODE_RULES_PART.read(bytes("a8156776", "served")).entries().get(0);

    assertThat(entry.ports().get(0).pods().get(0).address()).hasToString("10.244.1.2");
    assertThat(entry.allPods()).isEmpty();
    assertThat(entry.probed()).isTrue();
  }

  @Test
  void tableOfFormat8_listsAllPods_andNoneAsTerminating() throws IOException {
    var entry = ReplicatedCodecs.NODE_RULES_PART.read(bytes("f542476f", "served")).entries().get(0);
    var unready = IpAddress.parse("10.244.1.3");

    assertThat(entry.allPods()).contains(Set.of(IpAddress.parse("10.244.1.2"), unready));
    assertThat(entry.isTerminating(unready)).isFalse();
    assertThat(entry.probed()).isTrue();
  }

  @Test
  void planOfFormat9_hasAddressesWhoseTakeoverMayCutTcpConnections() throws IOException {
    var assignment =
        ReplicatedCodecs.PLAN_PART.read(bytes("d007cff0", "plan")).assignments().get(0);

    assertThat(assignment.isOwnedBy("n1")).isTrue();
    assertThat(assignment.formerOwners()).containsExactly("n3");
    assertThat(assignment.unready()).isTrue();
    assertThat(assignment.connections()).isEqualTo(Assignment.Connections.TCP);
  }

  @Test
  void plan_hasNoAddressThatLacksAReadyPod() throws IOException {
    var assignment =
        ReplicatedCodecs.PLAN_PART.read(bytes("a8156776", "plan")).assignments().get(0);

    assertThat(assignment.isOwnedBy("n1")).isTrue();
    assertThat(assignment.formerOwners()).containsExactly("n3");
    assertThat(assignment.unready()).isFalse();
  }
}
