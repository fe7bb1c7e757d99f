package io.herald.health.forwarding;

import static io.herald.model.testing.Takeovers.address;
import static io.herald.model.testing.Takeovers.passing;
import static io.herald.model.testing.Takeovers.plan;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Plan;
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

  /**
   * The node's own connections work, and a move would cut connections. Each letter is the sample of
   * one second: no clients (.), unanswered (u), served (s) or accepted (a). A space interrupts the
   * suspicion. The last letter repeats.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # case                                       | samples              | seconds
          the node forwards nothing                    | .u                   | 5
          a single client repeats its SYN              | .uu.u...u.           | 8
          the first client comes late                  | ..........u          | 13
          there are no clients                         | .                    | 600
          a firewall drops only the probes             | .a                   | 600
          a policy rejects the clients after that      | .ua.u                | 600
          established sessions keep working            | .uuuusuuuusuuuus     | 600
          they end                                     | .uuuusu              | 10
          a few packets are lost on a quiet node       | ......uu...........u.| 600
          an accepted client clears one suspicion only | .a .u                | 8
          short suspicions do not add up               | .uuuu .uuuu .uuuu.   | 600
          """)
  void clientsOfSuspectedNode(String name, String samples, int seconds) {
    FailureProof proof = new FailureProof(Duration.ofSeconds(5));
    ScriptedWatch watch = new ScriptedWatch();
    int elapsed = 0;
    for (; elapsed < NEVER; elapsed++) {
      long now = Duration.ofSeconds(elapsed).toNanos();
      watch.letter = samples.charAt(Math.min(elapsed, samples.length() - 1));
      proof.update(topology(false), watch.letter != ' ', false, now);
      proof.watchClients(watch, Plan.EMPTY, now);
      proof.update(topology(false), watch.letter != ' ', false, now);
      if (proof.hasFailed()) {
        break;
      }
    }
    assertThat(elapsed).isEqualTo(seconds);

    proof.watchClients(watch, Plan.EMPTY, Duration.ofSeconds(elapsed).toNanos());
    assertThat(watch.running)
        .as("the watch runs only while it can decide")
        .isEqualTo(seconds == NEVER && !samples.contains("a"));
  }

  private static final class ScriptedWatch implements ClientWatch {
    char letter;
    boolean running;

    @Override
    public Sample sample(Plan plan) {
      running = true;
      return Sample.values()[".usa".indexOf(letter)];
    }

    @Override
    public void stop() {
      running = false;
    }
  }
}
