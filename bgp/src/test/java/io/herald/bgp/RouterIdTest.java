package io.herald.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RouterIdTest {

  @Test
  void of_manyNodes_areDistinctValidHostAddresses() {
    var ids =
        IntStream.range(0, 1000)
            .mapToObj(i -> RouterId.of("node-" + i).toString())
            .collect(Collectors.toSet());
    assertThat(ids).hasSize(1000);
    assertThat(ids)
        .allSatisfy(
            id -> assertThat(Integer.parseInt(id.substring(0, id.indexOf('.')))).isBetween(1, 126));
  }

  @Test
  void of_aNode_staysTheSame() {
    assertThat(RouterId.of("node-a")).hasToString("121.153.77.171");
  }
}
