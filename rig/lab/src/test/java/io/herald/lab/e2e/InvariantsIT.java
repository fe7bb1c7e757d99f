package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.herald.lab.invariants.Invariants;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Causes faults that the lab does not record, and expects {@link Invariants} to report them. */
@InLab
class InvariantsIT {
  @Test
  void speakerIsKilledByAnotherProgram_isReported(Cluster cluster) {
    var node = cluster.lab().nodes().get(0);
    var speaker = cluster.lab().speaker(node);

    speaker.process().orElseThrow().destroyForcibly();
    await().until(() -> !speaker.alive());

    assertThatThrownBy(() -> Invariants.verify(List.of()))
        .hasMessageContaining(node + " has exited unasked with status 137");
  }

  @Test
  void secondNodeKeepsAnswering_isReportedForBothFamilies(Cluster cluster) {
    cluster.configure(Cluster.service("six", "ipFamilyPolicy: SingleStack", "ipFamilies: [IPv6]"));
    var addresses = List.of(cluster.serveNew("four"), cluster.serve("six"));
    try {
      // Every node's kernel answers for the addresses, so several nodes answer no matter which node
      // Herald chooses.
      bindOnEveryNode(cluster, "add", addresses);
      Invariants.inspectSettledState();
    } finally {
      bindOnEveryNode(cluster, "del", addresses);
    }

    assertThatThrownBy(() -> Invariants.verify(List.of()))
        .hasMessageContainingAll(
            "several nodes keep answering for " + addresses.get(0),
            "several nodes keep answering for " + addresses.get(1));
  }

  private static void bindOnEveryNode(Cluster cluster, String verb, List<String> addresses) {
    for (var node : cluster.lab().nodes()) {
      for (var address : addresses) {
        var rest = address.contains(":") ? "/128 dev eth0 nodad preferred_lft 0" : "/32 dev lo";
        node.namespace().ip("address " + verb + " " + address + rest);
      }
    }
  }
}
