package io.herald.announcer.standin;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.announcer.standin.PodShutdownState.Step;
import io.herald.health.liveness.NodeState;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Speaker {@code b} is told to stop at 100 s, because its pod is terminating. */
class PodShutdownStateTest {
  private static final long MS = 1_000_000;

  /**
   * Each row has the latest status of {@code a} and {@code c}, and its time in milliseconds
   * relative to the stop request.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          others go on                        | LEAVES | UP           | -90000 | UP           | -90000 | 1000 | GOES
          others may be told as well          | LEAVES | UP           | -90000 | UP           | -90000 | 999  | LEAVES
          one goes on                         | LEAVES | NODE_DOWN    | -90000 | UP           | -90000 | 1000 | GOES
          one is back, and has not heard all  | LEAVES | LEAVING      | -3000  | UP           | 0      | 1900 | LEAVES
          one is back                         | LEAVES | LEAVING      | -3000  | UP           | 0      | 2000 | GOES
          all are told, and a comes first     | LEAVES | LEAVING      | 50     | LEAVING      | 50     | 9000 | LEAVES
          a was told long before              | LEAVES | LEAVING      | -9000  | LEAVING      | 50     | 9000 | LEAVES
          a is gone, and c leaves             | LEAVES | SPEAKER_DOWN | -90000 | LEAVING      | 50     | 1000 | STAYS
          the others are being replaced       | LEAVES | SPEAKER_DOWN | -3000  | RESTARTED    | -3000  | 1000 | STAYS
          it stays, and nobody is back        | STAYS  | SPEAKER_DOWN | -3000  | LEAVING      | 50     | 9000 | STAYS
          it stays, and one is just back      | STAYS  | UP           | 8000   | SPEAKER_DOWN | 50     | 9900 | STAYS
          it stays until one is back          | STAYS  | UP           | 8000   | SPEAKER_DOWN | 50     | 10000 | LEAVES
          it stays, and is cut off            | STAYS  | NODE_DOWN    | 3000   | NODE_DOWN    | 3000   | 9000 | STAYS
          it stays, and hears of nobody       | STAYS  | UNKNOWN      | 3000   | UNKNOWN      | 3000   | 9000 | STAYS
          the others are dead                 | LEAVES | NODE_DOWN    | -3000  | NODE_DOWN    | -3000  | 1000 | GOES
          there are no others                 | LEAVES | UNKNOWN      | 0      | UNKNOWN      | 0      | 1000 | GOES
          """)
  void speaker_whosePodTerminates_exitsWhenAnotherAnswers(
      String what,
      String label,
      NodeStatus statusOfA,
      long atA,
      NodeStatus statusOfC,
      long atC,
      long now,
      String next) {
    Map<String, NodeState> others = new TreeMap<>();
    others.put("a", state(statusOfA, atA));
    others.put("c", state(statusOfC, atC));
    long told = 100_000 * MS;
    var step = Stream.of(Step.values()).filter(s -> s.label().equals(label)).findAny();

    assertThat(
            new PodShutdownState(step.orElseThrow(), told)
                .next("b", others, told + now * MS)
                .step())
        .as(what)
        .extracting(Step::label)
        .isEqualTo(next);
  }

  private static NodeState state(NodeStatus status, long at) {
    boolean dead = status == NodeStatus.NODE_DOWN;
    HeartbeatStatus heartbeat =
        switch (status) {
          case UP -> HeartbeatStatus.HEARD;
          case SPEAKER_DOWN -> HeartbeatStatus.NO_PROCESS;
          case NODE_DOWN -> HeartbeatStatus.SILENT;
          case RESTARTED -> HeartbeatStatus.RESTARTED;
          case LEAVING -> HeartbeatStatus.LEAVING;
          case UNKNOWN -> HeartbeatStatus.UNKNOWN;
        };
    return new NodeState(
        heartbeat,
        dead ? NodeState.Uptime.BROKEN : NodeState.Uptime.CONTINUOUS,
        !dead,
        (100_000 + at) * MS);
  }
}
