package io.herald.datapath;

import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.MemberId;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Backend;
import io.herald.model.spread.Ports;
import io.herald.model.spread.SpreadAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The reports and table entries of the nodes a, b and c. */
public final class ThreeNodes {
  public static final List<String> NODES = List.of("a", "b", "c");
  public static final Duration TIMEOUT = Duration.ofSeconds(5);
  public static final ServicePort WEB = new ServicePort("TCP", 80);
  public static final NodeRulesStatus SETTLED = settled(Set.of());

  private ThreeNodes() {}

  public static NodeRulesStatus settled(Set<IpAddress> installed) {
    return new NodeRulesStatus("", true, installed, Set.of(), Map.of());
  }

  public static Map<String, SpeakerReport> reports() {
    Map<String, SpeakerReport> reports = new HashMap<>();
    for (String node : NODES) {
      Link link =
          new Link("eth0", 2, new MacAddress(NODES.indexOf(node) + 1), true, true, List.of());
      reports.put(
          node,
          new SpeakerReport(node, new MemberId(node + ":1#1"), List.of(link), false)
              .withNodeRules(Optional.of(SETTLED)));
    }
    return reports;
  }

  /** The view in which node b has this status. */
  public static NodeView view(NodeStatus status) {
    var entry = new NodeView.Entry(status, 0, HeartbeatStatus.UNKNOWN, false, false, "");
    return new NodeView(Map.of("b", entry), Set.of("b"), Map.of());
  }

  public static List<SpreadAddress> addresses(int count, boolean verified) {
    var verification = verified ? Backend.Verification.VERIFIED : Backend.Verification.PENDING;
    List<Backend> backends =
        NODES.stream()
            .map(
                node ->
                    new Backend(
                        node,
                        "eth0",
                        IpAddress.parse("10.0.0." + (NODES.indexOf(node) + 1)),
                        verification,
                        Backend.Share.ACTIVE))
            .toList();
    List<List<String>> buckets =
        IntStream.range(0, SpreadAddress.BUCKETS).mapToObj(i -> List.of(NODES.get(i % 3))).toList();
    return Stream.iterate(IpAddress.parse("10.9.0.1"), IpAddress::next)
        .limit(count)
        .map(
            address ->
                new SpreadAddress(
                    address, true, false, 80, Ports.of(List.of(WEB)), false, backends, buckets))
        .toList();
  }
}
