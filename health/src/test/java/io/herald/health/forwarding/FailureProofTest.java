package io.herald.health.forwarding;

import static io.herald.model.testing.Takeovers.address;
import static io.herald.model.testing.Takeovers.passing;
import static io.herald.model.testing.Takeovers.plan;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.nodes.NodeView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when node "a" gives up its address after the probes through it have gone unanswered. */
class FailureProofTest {
  private static final int NEVER = 600;

  private static Topology topology(boolean standbyReachesOwner) {
    return new Topology(
        "a",
        new TreeMap<>(Map.of("b", passing("b", standbyReachesOwner ? "a" : "c"))),
        NodeView.EMPTY,
        plan(address("a", "b")).withProbeTargets(List.of(SimulatedLan.API_SERVER)));
  }

  /**
   * The columns say whether packets are passed and the node connects, before and after the fault.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # case                                  | passed        | connects      | dead port | seconds
          the rules are lost                      | true  | true  | true  | false | false | 0
          the same without node rules             | false | false | true  | false | false | 5
          the port is dead                        | true  | false | true  | true  | true  | 0
          the same without node rules             | false | false | true  | true  | true  | 5
          a firewall drops the probes             | true  | true  | true  | true  | false | 3
          the same without node rules             | false | false | true  | true  | false | 600
          it drops passed packets too             | true  | false | true  | true  | false | 600
          the node has never been able to connect | false | false | false | false | false | 600
          """)
  void suspectedNode(
      String name,
      boolean passedBefore,
      boolean passed,
      boolean connectedBefore,
      boolean connects,
      boolean deadPort,
      int seconds) {
    FailureProof proof = new FailureProof(Duration.ofSeconds(5));
    proof.update(topology(passedBefore), false, false, 0);
    assertThat(proof.startConnection(topology(passedBefore), 0)).hasSize(1);
    proof.recordConnection(connectedBefore);
    proof.recordConnection(connectedBefore);

    int elapsed = 0;
    for (; elapsed < NEVER; elapsed++) {
      long now = Duration.ofSeconds(1 + elapsed).toNanos();
      proof.update(topology(passed), true, deadPort, now);
      if (!proof.startConnection(topology(passed), now).isEmpty()) {
        proof.recordConnection(connects);
        proof.update(topology(passed), true, deadPort, now);
      }
      if (proof.hasFailed()) {
        break;
      }
    }

    assertThat(elapsed).isEqualTo(seconds);
  }
}
