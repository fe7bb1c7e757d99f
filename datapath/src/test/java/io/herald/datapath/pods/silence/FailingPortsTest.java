package io.herald.datapath.pods.silence;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.net.TcpConnection;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.plan.AddressMap;
import io.herald.model.plan.ProbeTarget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which results of the clients' SYNs make port 80 of an address fail. */
class FailingPortsTest {
  private static final IpAddress ADDRESS = IpAddress.parse("192.0.2.200");
  private static final int ANSWERED = 1;

  /**
   * Each word is a reading or a wait in seconds. In a reading, "+" is an answered SYN, "-" an
   * unanswered one, and "x" one for a closed port. "unready" removes the last ready pod.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          one miss                       | -              | false
          two misses                     | - -            | true
          rare clients                   | - 200 - 200    | true
          an answer in between           | - + -          | false
          an answer in the same reading  | +--            | false
          an answer ends the failure     | - - +          | false
          the clients have given up      | - - 300        | false
          a closed port                  | x x x          | false
          the last pod is not ready      | - - unready 1  | false
          it fails again at once         | - - + - - 29   | false
          it fails again, and stays so   | - - + - - 30   | true
          it fails after mere answers    | + + - -        | true
          """)
  void port(String name, String story, boolean fails) {
    var entry = new NodeRulesAddress(ADDRESS, false, List.of(), List.of(), Optional.empty());
    FailingPorts ports = new FailingPorts();
    ports.updateTable(
        AddressMap.of(List.of(entry.withSampledPorts(List.of(80))), NodeRulesAddress::address));
    List<ProbeTarget> failing = List.of();
    long now = 0;
    for (String word : story.split(" ", -1)) {
      List<TcpConnection> syns = new ArrayList<>();
      if (word.equals("unready")) {
        ports.updateTable(AddressMap.of(List.of(entry), NodeRulesAddress::address));
      } else if (word.matches("\\d+")) {
        now += Duration.ofSeconds(Long.parseLong(word)).toNanos();
      } else {
        word.chars().mapToObj(FailingPortsTest::syn).forEach(syns::add);
      }
      failing = ports.record(syns, syn -> syn.sourcePort() == ANSWERED, now);
    }

    assertThat(failing)
        .isEqualTo(fails ? List.of(new ProbeTarget(ADDRESS, 80, Set.of())) : List.of());
  }

  private static TcpConnection syn(int sign) {
    return new TcpConnection(
        ADDRESS.next(), sign == '+' ? ANSWERED : ANSWERED + 1, ADDRESS, sign == 'x' ? 22 : 80);
  }
}
