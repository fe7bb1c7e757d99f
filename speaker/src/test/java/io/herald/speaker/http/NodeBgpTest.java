package io.herald.speaker.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.bgp.Router;
import io.herald.bgp.RouterListener;
import io.herald.bgp.Session;
import io.herald.bgp.node.NodeBgp;
import io.herald.bgp.node.RouterProblems;
import io.herald.model.config.BgpPeer;
import io.herald.model.net.IpAddress;
import io.herald.model.routing.Neighbors;
import io.herald.model.routing.NodeRouting;
import io.herald.model.routing.Offer;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.routing.RouterReport;
import io.herald.model.routing.Routing;
import io.herald.model.snapshot.ServiceKey;
import io.herald.speaker.metrics.BgpMetrics;
import io.herald.speaker.metrics.Exposition;
import io.herald.speaker.metrics.Registrar;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a speaker configures its node's router, and what it reports about it. */
class NodeBgpTest {

  private static final BgpPeer PEER =
      new BgpPeer(
          "tor",
          64512,
          BgpPeer.RemoteAs.Dynamic.EXTERNAL,
          Optional.empty(),
          new BgpPeer.Neighbor.At(IpAddress.parse("fd00::1")),
          Optional.empty(),
          1179,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          List.of(),
          Optional.empty(),
          Optional.empty(),
          false,
          false,
          "",
          false);

  private final List<NodeRouting> orders = new ArrayList<>();
  private RouterListener router;
  private final NodeBgp bgp = new NodeBgp("n1", this::start);

  private Router start(RouterListener listener) {
    router = listener;
    return new Router() {
      @Override
      public void apply(NodeRouting routing) {
        orders.add(routing);
      }

      @Override
      public void leave() {}

      @Override
      public void close() {}
    };
  }

  private static Routing routing(String... nodes) {
    TreeSet<String> announcing = new TreeSet<>(Set.of(nodes));
    return new Routing(
        new Neighbors(
            List.of(new Neighbors.PeerOfNodes(PEER, new TreeSet<>(Set.of("n1", "n2")))),
            List.of(),
            ""),
        List.of(
            new RoutedAddress(
                IpAddress.parse("fd99::1"),
                new ServiceKey("default", "web"),
                List.of(new Offer(128, 0, Set.of(), Set.of(), announcing, 0)))));
  }

  private static Session session(boolean up, String state) {
    return new Session("tor", "fd00::1", "", up, state, "Hold Timer Expired", 1, Optional.of(up));
  }

  @Test
  void clusterRouting_onlyThisNodesPartIsApplied() {
    bgp.apply(routing("n2"));
    assertThat(orders.get(0).peers()).containsExactly(PEER);
    assertThat(orders.get(0).routes()).isEmpty();
    assertThat(bgp.announced()).isEmpty();
    bgp.apply(routing("n1", "n2"));
    assertThat(orders.get(1).routes()).hasSize(1);
    assertThat(bgp.announced()).hasSize(1);
    assertThat(BgpFormat.write(bgp).toString()).contains("fd99::1/128");
  }

  @Test
  void sessions_areExportedAsOneSeriesPerNeighbor() {
    bgp.apply(routing("n1"));
    router.sessions(List.of(session(true, "Established")));
    PrometheusRegistry registry = new PrometheusRegistry();
    BgpMetrics.register(new Registrar(registry), bgp);
    assertThat(new String(Exposition.text(registry.scrape()), StandardCharsets.UTF_8))
        .contains("metallb_bgp_session_up{peer=\"[fd00::1]:1179\",vrf=\"\"} 1")
        .contains("metallb_bfd_session_up{peer=\"fd00::1\",vrf=\"\"} 1")
        .contains("metallb_bgp_announced_prefixes_total{peer=\"[fd00::1]:1179\",vrf=\"\"} 1");
  }

  @Test
  void report_includesWhyASessionEnded_andOmitsUnknownSessions() {
    AtomicInteger told = new AtomicInteger();
    bgp.listen(report -> told.incrementAndGet());
    router.sessions(List.of(session(false, "Active")));
    assertThat(bgp.report().sessions().get(0).reason()).isEqualTo("Hold Timer Expired");
    router.sessions(List.of(session(true, "Established")));
    assertThat(bgp.report().sessions().get(0).reason()).isEmpty();
    router.problem("FRR does not answer");
    router.sessions(List.of(session(false, "Unknown")));
    assertThat(bgp.report().sessions()).isEmpty();
    assertThat(bgp.report().problem()).isEqualTo("FRR does not answer");
    assertThat(told).hasValue(5);
  }

  @ParameterizedTest
  @CsvSource({"n1 n2, true, 0", "n1 n2, false, 1", "n1, true, 1"})
  void nodeShutsDown_keepsOnlyTheRoutesThatNoOtherNodeAdvertises(
      String offered, boolean otherIsUp, int kept) {
    var other = new RouterReport.SessionState("tor", "fd00::1", "", otherIsUp, "");
    bgp.updateReports(Map.of("n2", new RouterReport("n2", "", List.of(), List.of(other))));
    bgp.apply(routing(offered.split(" ", -1)));

    bgp.handOver();
    bgp.apply(routing(offered.split(" ", -1)));

    assertThat(orders).extracting(order -> order.routes().size()).containsExactly(1, kept, kept);
  }

  @ParameterizedTest
  @CsvSource({"0, ''", "19, ''", "20, warning", "44, warning", "45, error"})
  void sessionThatIsDown_isNoProblem_whileFrrStarts(int seconds, String severity) {
    AtomicLong nanoTime = new AtomicLong(7);
    var problems = new RouterProblems(bgp, "n1", "herald-system", nanoTime::get);
    router.sessions(
        List.of(new Session("tor", "fd00::1", "", false, "Active", "", 0, Optional.empty())));

    nanoTime.addAndGet(Duration.ofSeconds(seconds).toNanos());

    assertThat(problems.get().stream().map(problem -> problem.code() + " " + problem.severity()))
        .isEqualTo(severity.isEmpty() ? List.of() : List.of("SessionDown " + severity));
  }
}
