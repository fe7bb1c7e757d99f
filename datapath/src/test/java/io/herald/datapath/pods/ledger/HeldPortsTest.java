package io.herald.datapath.pods.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.datapath.ThreeNodes;
import io.herald.model.net.IpAddress;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.noderules.NodeRulesAddress.Pod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeldPortsTest {
  private static final IpAddress ADDRESS = IpAddress.parse("10.9.0.1");

  private final HeldPorts held = new HeldPorts();

  /** A pod is a node's letter and a digit. The letter is in upper case if the pod is not ready. */
  private static List<NodeRulesAddress> table(String pods) {
    List<Pod> ready = new ArrayList<>();
    Set<IpAddress> unready = new HashSet<>();
    for (int i = 0; i < pods.length(); i += 2) {
      char node = Character.toLowerCase(pods.charAt(i));
      IpAddress address = IpAddress.parse("10.244." + (int) node + "." + pods.charAt(i + 1));
      if (node == pods.charAt(i)) {
        ready.add(new Pod(address, 8080, String.valueOf(node)));
      } else {
        unready.add(address);
      }
    }
    var port = new NodeRulesAddress.Port(ThreeNodes.WEB, false, false, ready);
    return List.of(
        new NodeRulesAddress(
            ADDRESS,
            false,
            List.of(),
            ready.isEmpty() ? List.of() : List.of(port),
            Optional.empty(),
            Optional.of(unready)));
  }

  /**
   * Each step has a time in seconds, the pods, the state of node b, and whether the port is held.
   * In the state "answers", the node is silent but its pod has answered a probe.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a pause,                  0:b1:up:no 1:b1:silent:yes 41:b1:silent:yes 50:b1:up:yes 51:b1:up:no",
    "a pause that Kubernetes notices, 1:b1:silent:yes 50:B1:silent:yes 300:B1:silent:yes 302:b1:up:yes",
    "two pods on the node,     1:b1b2:silent:yes 2:b1B2:silent:yes 5:b1b2:up:yes",
    "another pod is ready,     1:a1b1:silent:no",
    "another pod is not ready, 1:A1b1:silent:yes",
    "a pod starts elsewhere,   1:b1:silent:yes 9:a1B1:silent:no",
    "a reboot,                 1:b1:silent:yes 9::silent:no 10:b2:silent:no",
    "the pod network works,    1:b1:silent:yes 3:b1:answers:yes 5:b1:silent:no 99:b1:silent:no",
    "the pod answers just before its speaker, 1:b1:silent:yes 3:b1:answers:yes 5:b1:up:yes",
    "a second pause,           1:b1:answers:yes 2:b1:up:yes 3:b1:silent:yes 60:b1:silent:yes",
    "a pause after a fault of the network for heartbeats, 1:b1:answers:yes 3:b1:silent:no 4:b1:up:no 5:b1:silent:yes",
  })
  void port_isHeld_whileItsClientsCanOnlyWait(String what, String steps) {
    for (String step : steps.split(" ", -1)) {
      String[] parts = step.split(":", -1);
      var result =
          held.update(
              table(parts[1]),
              parts[2].equals("up") ? Set.of() : Set.of("b"),
              parts[2].equals("answers") ? Set.of("b") : Set.of(),
              Duration.ofSeconds(Long.parseLong(parts[0])).toNanos());

      assertThat(result.ports().contains(new HeldPorts.Port(ADDRESS, 80)))
          .as("%s, at %s", what, step)
          .isEqualTo(parts[3].equals("yes"));
    }
  }

  @Test
  void pod_isProbed_untilItAnswersOnce() {
    var table = table("b1");
    Pod pod = table.get(0).ports().get(0).pods().get(0);

    assertThat(held.update(table, Set.of("b"), Set.of(), 0).probes()).isEqualTo(Map.of("b", pod));
    assertThat(held.update(table, Set.of("b"), Set.of("b"), 1).probes()).isEmpty();
  }
}
