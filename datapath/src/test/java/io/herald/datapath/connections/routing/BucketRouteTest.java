package io.herald.datapath.connections.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.datapath.ThreeNodes;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.spread.Backend;
import io.herald.model.spread.Backend.Share;
import io.herald.model.spread.Ports;
import io.herald.model.spread.SpreadAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
                      Backend.Verification.VERIFIED,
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

    assertThat(route.actions(LocalView.of("b", ThreeNodes.TIMEOUT)).tcp().orElseThrow().next())
        .isEqualTo(BACKENDS.get(2).nextHop());
  }

  /** Node b may not have missed a yet, and would reset a connection whose search ends there. */
  @ParameterizedTest
  @CsvSource({"0, 10.0.0.1", "5, 10.0.0.2"})
  void search_skipsASilentOwner_onlyAfterTheTimeout(int seconds, String next) {
    var route =
        new BucketRoute(
            IpFamily.IPV4, true, false, "eth0", BACKENDS.subList(0, 1), BACKENDS.subList(1, 3));
    var view =
        new LocalView(
            "c",
            ThreeNodes.TIMEOUT,
            true,
            Map.of("a", Set.of(IpFamily.IPV4)),
            Map.of("a", 0L),
            Set.of(),
            Set.of());

    assertThat(
            route
                .actions(view.at(Duration.ofSeconds(seconds).toNanos()))
                .tcp()
                .orElseThrow()
                .next())
        .hasToString(next);
  }

  private static BucketRoute.Search search(String node, String stale, int bucket) {
    var owners = node.equals(stale) ? List.of("a") : List.of("c", "a");
    var entry =
        new SpreadAddress(
            IpAddress.parse("10.0.0.200"),
            true,
            false,
            80,
            new Ports(List.of(), false),
            true,
            BACKENDS,
            Collections.nCopies(SpreadAddress.BUCKETS, owners));
    var view =
        new LocalView(
            node,
            ThreeNodes.TIMEOUT,
            true,
            Map.of(),
            Map.of(),
            Set.of(),
            Set.of(new LocalView.LinkFamily("eth0", IpFamily.IPV4)));
    return BucketRoute.of(entry, entry.backend(node).orElseThrow())
        .get(bucket)
        .actions(view)
        .tcp()
        .orElseThrow();
  }
}
