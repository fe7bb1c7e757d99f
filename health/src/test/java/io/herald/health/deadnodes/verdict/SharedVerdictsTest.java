package io.herald.health.deadnodes.verdict;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SharedVerdictsTest {
  @Test
  void verdict_countsWhileItIsRepeated_andNotAgainstThisNodeOrOneThatItHears() {
    var heard = new NodeView.Entry(NodeStatus.UP, 0, HeartbeatStatus.HEARD, false, false, "");
    var view = new NodeView(Map.of("heard", heard), Set.of("heard"), Map.of());
    var shared = new SharedVerdicts();
    shared.record("other", Set.of("self", "heard", "unwatched"), 0);
    long interval = SharedVerdicts.REPEAT_INTERVAL.toNanos();

    assertThat(shared.declaredDead("self", view, 2 * interval)).containsExactly("unwatched");
    assertThat(shared.declaredDead("self", view, 3 * interval)).isEmpty();
  }
}
