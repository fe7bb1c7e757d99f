package io.herald.datapath.connections.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.datapath.ThreeNodes;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.SpeakerReport;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MovableAddressesTest {

  private static SpeakerReport report(String node, String host, String subnets) {
    var link =
        new Link(
            "eth0",
            2,
            new MacAddress(node.charAt(0)),
            true,
            true,
            Stream.of(subnets.split(" ")).map(Cidr::parse).toList());
    return new SpeakerReport(node, new MemberId(host + ":1#1"), List.of(link), false)
        .withNodeRules(Optional.of(ThreeNodes.SETTLED));
  }

  /** Only node b may announce the address, as when this node is drained. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "one subnet,         10.0.0.9, eth0, 10.0.0.2/24,             10.0.0.2",
    "a routed pool,      10.9.0.9, eth0, 10.0.0.2/24,             10.0.0.2",
    "a floating address, 10.0.0.9, eth0, 10.0.0.7/24 10.0.0.2/24, 10.0.0.2",
    "IPv6,               fd00::9,  eth0, 10.0.0.2/24 fe80::2/64,  fe80::2",
    "another segment,    fd00::9,  eth0, 10.5.0.2/24 fe80::2/64,  ''",
    "a private bridge,   10.0.0.9, eth0, 10.0.0.1/24,             ''",
    "another interface,  10.0.0.9, eth1, 10.0.0.2/24,             ''",
    "the node's address, 10.0.0.2, eth0, 10.0.0.2/24,             ''"
  })
  void peer_isOnTheSegmentOfAnAddressThatCanMove(
      String name, String address, String link, String subnets, String nextHop) {
    var own = report("a", "10.0.0.1", "10.0.0.1/24 fe80::1/64");
    var planned =
        new Assignment(
            IpAddress.parse(address),
            new TreeSet<>(),
            List.of(new Candidate("b", LinkSelection.of(List.of(link)))),
            1);

    var found =
        MovableAddresses.of(
            Plan.of(new PlanVersion(1, 1), List.of(planned), List.of()),
            own,
            List.of(own, report("b", "10.0.0.2", subnets)));

    assertThat(
            found.segments().values().stream()
                .flatMap(segment -> segment.peers().stream())
                .map(peer -> peer.nextHop().toString())
                .collect(Collectors.joining()))
        .isEqualTo(nextHop);
  }
}
