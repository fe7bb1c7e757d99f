package io.herald.health.forwarding;

import static io.herald.model.net.IpFamily.IPV4;
import static io.herald.model.net.IpFamily.IPV6;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.CheckReport;
import io.herald.model.snapshot.NodeFailure;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when the clients of a suspected node make it fail the forwarding check. */
class UnansweredClientsTest {
  private static final int NEVER = 600;
  private static final IpRange POOL4 = IpRange.parse("192.0.2.0/24");
  private static final IpRange POOL6 = IpRange.parse("2001:db8::/120");

  private final ScriptedWatch watch = new ScriptedWatch();
  private final ForwardingCheck check =
      new ForwardingCheck(
          new Topology(
              "a",
              new TreeMap<>(),
              NodeView.EMPTY,
              Plan.of(PlanVersion.NONE, List.of(), List.of(POOL4, POOL6))),
          syn -> {},
          syn -> {},
          List::of,
          Duration.ofSeconds(5),
          0,
          0);
  private int elapsed;

  /**
   * Each letter is the sample of one second: no clients (.), unanswered (u), served (s) or accepted
   * (a). A space interrupts the suspicion. The last letter repeats.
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
          the suspicion is wrong                       | .a                   | 600
          a policy rejects the clients after that      | .ua.u                | 600
          established sessions keep working            | .uuuusuuuusuuuus     | 600
          they end                                     | .uuuusu              | 10
          a few packets are lost on a quiet node       | ......uu...........u.| 600
          an accepted client clears one suspicion only | .a .u                | 8
          short suspicions do not add up               | .uuuu .uuuu .uuuu.   | 600
          """)
  void clientsOfSuspectedNode(String name, String samples, int seconds) {
    for (; elapsed < NEVER; elapsed++) {
      watch.letter = samples.charAt(Math.min(elapsed, samples.length() - 1));
      tick(watch.letter == ' ' ? Set.of() : Set.of(IPV4));
      if (check.failure().isPresent()) {
        break;
      }
    }
    assertThat(elapsed).isEqualTo(seconds);

    tick(Set.of(IPV4));
    assertThat(watch.pools)
        .as("the watch runs only while it can decide")
        .isEqualTo(seconds == NEVER && !samples.contains("a") ? List.of(POOL4) : List.of());
  }

  @Test
  void eachFamily_needsItsOwnProof_andFailsUntilItsSuspicionEnds() {
    watch.letter = 'u';
    assertThat(failedAfter(6, IPV6)).containsExactly(IPV6);
    assertThat(check.report(0).result()).isEqualTo(CheckReport.Result.BROKEN);
    assertThat(failedAfter(5, IPV4, IPV6)).containsExactly(IPV6);
    assertThat(watch.pools).containsExactly(POOL4);
    assertThat(failedAfter(1, IPV4, IPV6)).containsExactly(IPV4, IPV6);
    assertThat(failedAfter(1, IPV4)).containsExactly(IPV4);
    assertThat(failedAfter(1)).isEmpty();
  }

  private Set<IpFamily> failedAfter(int seconds, IpFamily... suspected) {
    for (int i = 0; i < seconds; i++, elapsed++) {
      tick(Set.of(suspected));
    }
    return check.failure().map(NodeFailure::families).orElse(Set.of());
  }

  private void tick(Set<IpFamily> suspected) {
    check.watchClients(watch, suspected, Duration.ofSeconds(elapsed).toNanos());
  }

  private static final class ScriptedWatch implements ClientWatch {
    char letter;
    List<IpRange> pools = List.of();

    @Override
    public Sample sample(Plan plan) {
      pools = plan.pools();
      return Sample.values()[".usa".indexOf(letter)];
    }

    @Override
    public void stop() {
      pools = List.of();
    }
  }
}
