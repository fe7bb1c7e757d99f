package io.herald.placement.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.replication.MessageSizes;
import io.herald.actors.replication.TableReplica;
import io.herald.model.config.BgpPeer;
import io.herald.model.plan.PlanVersion;
import io.herald.model.routing.Neighbors;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.routing.Routing;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.table.Table;
import io.herald.model.testing.FrameSize;
import io.herald.model.testing.Peers;
import io.herald.model.testing.Pools;
import io.herald.model.testing.ServiceBuilder;
import io.herald.runtime.threads.CpuThrottle;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests 500 nodes, each with its own two routers, so that nothing is shared. */
@Tag("scale")
class RoutingScaleTest {

  private static final int NODES = 500;
  private static final int SERVICES = 10_000;

  private static RoutedSite site(int services, boolean local) {
    RoutedSite site = new RoutedSite().advertise(RoutedSite.Ad.ad("x"));
    site.pools = List.of(Pools.pool("p", "10.0.0.0/16"));
    List<BgpPeer> peers = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      site.node("node-" + i, Map.of("host", "node-" + i));
      for (int router = 1; router <= 2; router++) {
        peers.add(
            Peers.peer(
                "node-%d-router-%d".formatted(i, router),
                "10.%d.%d.%d".formatted(router, i / 250, i % 250 + 1),
                Pools.selector("host", "node-" + i)));
      }
    }
    site.peers = peers;
    Endpoints everywhere = new Endpoints(true, new TreeSet<>(site.nodes.keySet()));
    UnaryOperator<ServiceBuilder> policy = local ? ServiceBuilder::local : service -> service;
    for (int i = 0; i < services; i++) {
      String name = "s" + i;
      site.endpoints.put(new ServiceKey("default", name), everywhere);
      site.service(
          policy.apply(ServiceBuilder.service(name)), "10.0.%d.%d".formatted(i / 250, i % 250));
      if (local) {
        site.servingOn(name, "node-" + i % NODES, "node-" + i * 7 % NODES, "node-" + i / 20);
      }
    }
    return site;
  }

  /** Returns the CPU time in milliseconds that the allocator needs after a change. */
  private static long decide(RoutedSite site) {
    long best = Long.MAX_VALUE;
    for (int run = 0; run < 3; run++) {
      long begun = CpuThrottle.cpuTime();
      assertThat(site.decide().addresses()).hasSameSizeAs(site.held.entrySet());
      NeighborTable.of(site.snapshot(), new Passwords(), "");
      best = Math.min(best, (CpuThrottle.cpuTime() - begun) / 1_000_000);
    }
    return best;
  }

  @ParameterizedTest(name = "externalTrafficPolicy Local: {0}")
  @ValueSource(booleans = {false, true})
  void timeGrowsNoFasterThanTheServices(boolean local) {
    long some = decide(site(SERVICES / 4, local));
    long all = decide(site(SERVICES, local));
    System.out.printf(
        "%d nodes, Local %s: %d Services %d ms, %d Services %d ms%n",
        NODES, local, SERVICES / 4, some, SERVICES, all);
    // With quadratic growth it would take 16 times as long.
    assertThat(all).isLessThan(8 * some + 100);
    assertThat(all).isLessThan(5000);
  }

  @Test
  void routing_fitsIntoMessages_andIsReadQuicklyByEachNode() {
    RoutedSite site = site(SERVICES, false);
    Neighbors neighbors = NeighborTable.of(site.snapshot(), new Passwords(), "");
    PlanVersion version = new PlanVersion(1, 1);
    List<RoutedAddress> addresses = site.decide().addresses();
    int largest =
        TableReplica.ROUTING
            .pieces()
            .head(new Table.Head<>(version, version, neighbors))
            .bytes()
            .length;
    int sum = largest;
    for (List<RoutedAddress> part : new Table<>(Neighbors.NONE, addresses).split()) {
      int bytes =
          TableReplica.ROUTING.pieces().part(0, new Table.Part<>(version, part)).bytes().length;
      largest = Math.max(largest, bytes);
      sum += bytes;
    }
    long begun = CpuThrottle.cpuTime();
    assertThat(new Routing(neighbors, addresses).of("node-499").routes()).hasSize(SERVICES);
    long millis = (CpuThrottle.cpuTime() - begun) / 1_000_000;
    System.out.printf(
        "%d bytes in all, %d at most; a node reads its part in %d ms%n", sum, largest, millis);
    assertThat(largest).isLessThan(MessageSizes.of(FrameSize.CONFIG).limit());
    assertThat(millis).isLessThan(1000);
    assertThat(neighbors.of("node-499"))
        .extracting(BgpPeer::name)
        .containsExactlyInAnyOrderElementsOf(Set.of("node-499-router-1", "node-499-router-2"));
  }
}
