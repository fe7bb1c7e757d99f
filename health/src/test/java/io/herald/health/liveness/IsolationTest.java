package io.herald.health.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.nodes.HeartbeatStatus;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests whether silence indicates a failure of the other nodes or of this node. */
class IsolationTest {

  /** Some of the watched nodes have long been dead, and others now become silent one by one. */
  @ParameterizedTest(name = "{0} watched, {1} long dead, {2} fall silent: together {3}")
  @CsvSource({
    "1, 0, 1, false",
    "2, 0, 1, false",
    "2, 0, 2, true",
    "2, 1, 1, false",
    "4, 0, 2, false",
    "4, 0, 3, true",
    "4, 1, 2, true",
    "4, 3, 1, false",
    "99, 0, 49, false",
    "99, 0, 50, true"
  })
  void isolated_requiresMostWatchedNodesSilent_andAtLeastTwo(
      int watched, int longDead, int silent, boolean together) {
    AtomicLong now = new AtomicLong();
    NodeStates states = new NodeStates("self", true, now::get);
    states.watch(nodes(0, watched));
    // Nodes that are not watched appear alive for seconds, regardless of what happens.
    nodes(0, 200).forEach(node -> states.heartbeat(node, HeartbeatStatus.HEARD, 0));
    nodes(0, longDead).forEach(node -> states.heartbeat(node, HeartbeatStatus.SILENT, 0));
    states.view();
    now.set(Duration.ofMinutes(1).toNanos());
    for (String node : nodes(longDead, longDead + silent)) {
      now.addAndGet(Duration.ofMillis(10).toNanos());
      states.heartbeat(node, HeartbeatStatus.SILENT, 0);
      states.view();
    }

    assertThat(states.view().isolatedSince().isPresent()).isEqualTo(together);
  }

  private static Set<String> nodes(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> "n" + i).collect(Collectors.toSet());
  }
}
