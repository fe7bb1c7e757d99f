package io.herald.datapath.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.datapath.ThreeNodes;
import io.herald.datapath.connections.routing.LocalView;
import io.herald.datapath.connections.routing.Ring;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.RingReport;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RingProberTest {
  private static final IpAddress ADDRESS = IpAddress.parse("10.0.0.200");

  private final RingProber prober = new RingProber(ThreeNodes.TIMEOUT, probes -> {}, () -> 0);
  private final Map<String, SpeakerReport> reports = new HashMap<>();

  private void report(String node, List<String> ring, String... links) {
    int number = ThreeNodes.NODES.indexOf(node) + 1;
    List<Link> all = new ArrayList<>();
    for (String link : links) {
      var subnet = Cidr.parse("10.0.%d.%d/24".formatted(all.size(), number));
      all.add(
          new Link(
              link,
              all.size(),
              new MacAddress(10L * number + all.size()),
              true,
              true,
              List.of(subnet)));
    }
    var status = ThreeNodes.SETTLED.withRings(List.of(new RingReport("eth0", IpFamily.IPV4, ring)));
    reports.put(
        node,
        new SpeakerReport(node, new MemberId(node + ":1#1"), all, false)
            .withNodeRules(Optional.of(status)));
  }

  private void update() {
    var planned =
        new Assignment(
            ADDRESS,
            new TreeSet<>(Set.of(new ServiceKey("default", "web"))),
            List.of(new Candidate("a", LinkSelection.ALL)),
            1,
            false);
    var plan = Plan.of(new PlanVersion(1, 1), List.of(planned), List.of());
    prober.update(
        new Reconciler.Inputs(Optional.empty(), plan, reports, NodeView.EMPTY),
        reports.get("a"),
        (path, peer) -> true);
  }

  @Test
  void ringOfARemovedInterface_isForgotten() {
    ThreeNodes.NODES.forEach(node -> report(node, List.of(), "eth0", "eth1"));
    update();
    assertThat(prober.reports()).extracting(RingReport::link).containsExactly("eth0", "eth1");

    report("a", List.of(), "eth0");
    update();

    assertThat(prober.reports()).extracting(RingReport::link).containsExactly("eth0");
  }

  /** Node b normally passes packets to c. It passes them to a if it cannot reach c. */
  @ParameterizedTest
  @CsvSource({"c a, b", "'', b", "a, ''"})
  void memberBeforeTheLast_isAnUnexpectedSender_unlessItReportsThisNodeAsItsNext(
      String ringOfB, String unexpected) {
    ThreeNodes.NODES.forEach(node -> report(node, List.of(), "eth0"));
    report("b", List.of(ringOfB.split(" ", -1)), "eth0");
    update();

    Ring ring = prober.rings().get(new LocalView.LinkFamily("eth0", IpFamily.IPV4));

    assertThat(ring.unexpectedSenders().stream().map(Ring.Peer::node).collect(Collectors.joining()))
        .isEqualTo(unexpected);
  }
}
