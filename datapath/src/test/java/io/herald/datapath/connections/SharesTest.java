package io.herald.datapath.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.datapath.ThreeNodes;
import io.herald.datapath.connections.Shares.Share;
import io.herald.model.spread.Backend;
import io.herald.model.spread.SpreadAddress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SharesTest {
  private final List<SpreadAddress> table = ThreeNodes.addresses(2, true);
  private final SpreadAddress first = table.get(0);
  private final SpreadAddress second = table.get(1);

  @Test
  void shares_areSortedByAddress_andHaveNoTrafficUntilTheirRulesAreLoaded() {
    Traffic traffic = new Traffic(3, 180);

    assertThat(Shares.of("c", List.of(second, first), Map.of(second.address(), traffic)))
        .containsExactly(
            new Share(first.address(), 42 / 128.0, new Traffic(0, 0)),
            new Share(second.address(), 42 / 128.0, traffic));
  }

  @Test
  void nodeWithoutAShare_isListedOnlyWhileItMayHaveConnections() {
    List<Backend> backends = first.backends();
    var entry =
        new SpreadAddress(
            first.address(),
            true,
            false,
            80,
            first.ports(),
            false,
            List.of(
                backends.get(0),
                backends.get(1).with(Backend.Share.DRAINING),
                backends.get(2).with(Backend.Share.NONE)),
            Collections.nCopies(SpreadAddress.BUCKETS, List.of("a", "b")));

    assertThat(ratios("a", entry)).containsExactly(1.0);
    assertThat(ratios("b", entry)).containsExactly(0.0);
    assertThat(ratios("c", entry)).isEmpty();
    assertThat(ratios("outside the segment", entry)).isEmpty();
  }

  private static List<Double> ratios(String node, SpreadAddress entry) {
    return Shares.of(node, List.of(entry), Map.of()).stream().map(Share::ratio).toList();
  }
}
