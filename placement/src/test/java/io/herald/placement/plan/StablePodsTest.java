package io.herald.placement.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StablePodsTest {

  private static final long SECOND = 1_000_000_000;
  private static final IpAddress VIP = IpAddress.parse("192.168.1.210");

  /**
   * Each step has a time in seconds, and the nodes that have pods from then on while the owner has
   * none.
   */
  @ParameterizedTest(name = "{0}: after {1} s {2}")
  @CsvSource({
    "'0:b',              9, ''",
    "'0:b',             10, 'b'",
    "'0:b 5:b,c',       10, 'b'",
    "'0:b 5:b,c',       15, 'b,c'",
    "'0:b 5: 6:b',      15, ''",
    "'0:b 5:c 9:b 12:c', 20, ''",
    "'0:b 5:',          20, ''",
    "'',                20, ''",
  })
  void steady_returnsTheNodesWhosePodsHaveLasted(String seen, int after, String steady) {
    StablePods pods = new StablePods();
    for (String word : seen.isEmpty() ? new String[0] : seen.split(" ", -1)) {
      String[] parts = word.split(":", -1);
      Set<String> nodes =
          Arrays.stream(parts[1].split(",", -1))
              .filter(node -> !node.isEmpty())
              .collect(Collectors.toSet());
      pods.update(
          nodes.isEmpty() ? Map.of() : Map.of(VIP, nodes), Long.parseLong(parts[0]) * SECOND);
    }
    Set<String> now = pods.stablePodNodes(after * SECOND).getOrDefault(VIP, Set.of());
    assertThat(String.join(",", new TreeSet<>(now))).isEqualTo(steady);
  }
}
