package io.herald.commands.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.commands.Scene;
import io.herald.view.DepartingNodes;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class DepartingNodesTest {
  private static final String PLAN =
      """
      "plan": {"version": {"term": 1, "sequence": 1}, "assignments": [
        {"address": "192.168.1.210", "epoch": 1, "services": ["default/a"], "retiring": %s,
         "candidates": [{"node": "n1", "interfaces": "all"}, {"node": "n2", "interfaces": "all"}]},
        {"address": "192.168.1.211", "epoch": 1, "services": ["default/b"], "retiring": %1$s,
         "candidates": [{"node": "n1", "interfaces": "all"}]}]}
      """;

  @Test
  void nodeIsDrainedGracefully_isListedWithTheNodesThatGetItsNewClients() {
    assertThat(DepartingNodes.draining(new Scene().speaker("n2", PLAN.formatted(true)).asked()))
        .containsExactly(new DepartingNodes.DrainingNode("n1", 1, new TreeSet<>(Set.of("n2"))));
    assertThat(DepartingNodes.draining(new Scene().speaker("n2", PLAN.formatted(false)).asked()))
        .isEmpty();
  }

  @Test
  void speakerIsAway_reportsTheStandInsAndWhatCannotMove() {
    String state = PLAN.formatted(false) + ", \"standsInFor\": [\"n1\"]";

    assertThat(DepartingNodes.describeStandIns(new Scene().speaker("n2", state).asked()))
        .containsOnlyKeys("n1")
        .hasValueSatisfying(
            new org.assertj.core.api.Condition<>(
                text -> text.contains("n2 answers") && text.endsWith("announce: 192.168.1.211"),
                "who answers, and what stays"));
  }
}
