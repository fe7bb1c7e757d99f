package io.herald.datapath.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.IpFamily;
import io.herald.actors.spread.Backend;
import io.herald.actors.spread.Backend.Share;
import io.herald.actors.spread.Ports;
import io.herald.actors.spread.SpreadAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BucketRouteTest {
  private static final List<String> NODES = List.of("a", "b", "c");
  private static final List<Backend> BACKENDS =
      NODES.stream()
          .map(
              node ->
                  new Backend(
                      node,
                      "eth0",
                      IpAddress.parse("10.0.0." + (NODES.indexOf(node) + 1)),
                      Backend.Proof.VERIFIED,
                      Share.ACTIVE))
          .toList();

  /** The buckets have moved from a to c, and one node has not loaded that change yet. */
  @ParameterizedTest
  @ValueSource(strings = {"a", "b", "c"})
  void search_amongNodesWithDifferentTables_visitsEveryNode(String stale) {
    for (int bucket = 0; bucket < SpreadAddress.BUCKETS; bucket++) {
      var visited = new ArrayList<>(List.of("c"));
      for (int hops = search("c", stale, bucket).hops(); hops > 0; hops--) {
        var next = search(visited.get(visited.size() - 1), stale, bucket).next();
        visited.add(NODES.get(BACKENDS.stream().map(Backend::nextHop).toList().indexOf(next)));
      }
      assertThat(visited).containsAll(NODES);
    }
  }

  /** Node a still has b in its ring. If b returned the packet to a, it would never reach c. */
  @Test
  void nodeThatHasLeftTheRing_forwardsASearchInTheSameDirection() {
    var route =
        new BucketRoute(
            IpFamily.IPV4,
            true,
            false,
            "eth0",
            List.of(BACKENDS.get(0), BACKENDS.get(2)),
            List.of());

    assertThat(route.actions(LocalView.of("b")).tcp().orElseThrow().next())
        .isEqualTo(BACKENDS.get(2).nextHop());
  }

  private static BucketRoute.Search search(String node, String stale, int bucket) {
    var owners = node.equals(stale) ? List.of("a") : List.of("c", "a");
    var entry =
        new SpreadAddress(
            IpAddress.parse("10.0.0.200"),
            true,
            false,
            80,
            Ports.UNKNOWN,
            true,
            BACKENDS,
            Collections.nCopies(SpreadAddress.BUCKETS, owners));
    var view =
        new LocalView(
            node,
            true,
            Map.of(),
            Map.of(),
            Set.of(),
            Set.of(new LocalView.Path("eth0", IpFamily.IPV4)));
    return BucketRoute.of(entry, entry.backend(node).orElseThrow())
        .get(bucket)
        .actions(view)
        .tcp()
        .orElseThrow();
  }
}
