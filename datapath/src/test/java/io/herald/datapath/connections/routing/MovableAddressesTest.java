package io.herald.datapath.connections.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.datapath.ThreeNodes;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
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
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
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

  @Test
  void twoCardsInOneSubnet_onlyTheOneThatTheKernelUses_passesPackets() {
    var wifi =
        new Link("eth0", 2, new MacAddress(1), true, true, List.of(Cidr.parse("10.0.0.3/24")));
    var cable =
        new Link("usb0", 3, new MacAddress(2), true, true, List.of(Cidr.parse("10.0.0.2/24")));
    var a = report("a", "10.0.0.1", "10.0.0.1/24");
    var b =
        new SpeakerReport(
                "b",
                new MemberId("10.0.0.2:1#1"),
                List.of(wifi.bypassedIn(Set.of(IpFamily.IPV4)), cable),
                false)
            .withNodeRules(a.nodeRules());
    var candidates =
        List.of(
            new Candidate("a", LinkSelection.ALL),
            new Candidate("b", LinkSelection.of(List.of("usb0"))));
    var planned = new Assignment(IpAddress.parse("10.0.0.9"), new TreeSet<>(), candidates, 1);
    var plan = Plan.of(new PlanVersion(1, 1), List.of(planned), List.of());

    assertThat(MovableAddresses.of(plan, a, List.of(a, b)).segments().values())
        .flatMap(MovableAddresses.Segment::peers)
        .map(Ring.Peer::nextHop)
        .containsExactly(IpAddress.parse("10.0.0.2"));
    assertThat(MovableAddresses.of(plan, b, List.of(a, b)).segments().keySet())
        .map(path -> path.link())
        .containsExactly("usb0");
  }
}
