package io.herald.health.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.report.SpeakerReport;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ProbedLinksTest {
  private static Link link(String name, int number) {
    return new Link(
        name,
        number,
        new MacAddress(number),
        true,
        true,
        List.of(Cidr.parse("10.0.0." + number + "/24")));
  }

  @Test
  void twoCardsInOneSubnet_theOneThatTheKernelUses_isProbed() {
    var a = new SpeakerReport("a", new MemberId("10.0.0.1:1#1"), List.of(link("eth0", 1)), false);
    var cards = List.of(link("eth0", 2).bypassedIn(Set.of(IpFamily.IPV4)), link("usb0", 3));
    var b = new SpeakerReport("b", new MemberId("10.0.0.3:1#1"), cards, false);
    var topology =
        new Topology("a", new TreeMap<>(Map.of("a", a, "b", b)), NodeView.EMPTY, Plan.EMPTY);

    assertThat(topology.links(b, new ProbeTarget(IpAddress.parse("10.0.0.9"), 80, Set.of())))
        .map(Link::name)
        .containsExactly("usb0");
  }

  @Test
  void cardServesOnlyTheIpv6Pool_theApiServerIsNotProbedThroughItOverIpv4() {
    var a = new SpeakerReport("a", new MemberId("10.0.0.1:1#1"), List.of(link("eth0", 1)), false);
    var subnets = List.of(Cidr.parse("10.0.0.2/24"), Cidr.parse("fd00::2/64"));
    var builtIn = new Link("eth0", 2, new MacAddress(2), true, true, subnets);
    var cards = List.of(builtIn.bypassedIn(Set.of(IpFamily.IPV4)), link("usb0", 3));
    var b = new SpeakerReport("b", new MemberId("10.0.0.3:1#1"), cards, false);
    var pools = List.of(IpRange.parse("10.0.0.9/32"), IpRange.parse("fd00::9/128"));
    var plan = Plan.of(new PlanVersion(1, 1), List.of(), pools);
    var topology = new Topology("a", new TreeMap<>(Map.of("a", a, "b", b)), NodeView.EMPTY, plan);

    assertThat(topology.links(b, ProbeTarget.ofApiServer(IpAddress.parse("10.96.0.1"), 443)))
        .map(Link::name)
        .containsExactly("usb0");
  }
}
