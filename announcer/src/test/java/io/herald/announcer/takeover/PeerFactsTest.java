package io.herald.announcer.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.Cidr;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.report.SpeakerReport;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests which MAC addresses of node "b" are probed by node "a" before a takeover. */
class PeerFactsTest {
  private static final Link ETH0 = link("eth0", 1, "192.0.2.2/24");
  private static final Link BRIDGE = link("docker0", 2, "172.17.0.1/16");
  private static final Link TUNNEL = link("cilium_vxlan", 3, "fe80::3/64");
  private static final SpeakerReport A =
      report(
          "a",
          "192.0.2.1",
          link("eth0", 8, "192.0.2.1/24", "fe80::8/64"),
          link("docker0", 9, "172.17.0.1/16"));

  private static MacAddress mac(int number) {
    return MacAddress.parse("02:00:00:00:00:0" + number);
  }

  private static Link link(String name, int number, String... subnets) {
    return new Link(
        name, number, mac(number), true, true, Stream.of(subnets).map(Cidr::parse).toList());
  }

  private static SpeakerReport report(String node, String host, Link... links) {
    return new SpeakerReport(node, new MemberId(host + ":7946#1"), List.of(links), false);
  }

  private static Set<MacAddress> macsOf(LinkSelection selection, Link... links) {
    PeerFacts peers = new PeerFacts("a", () -> 0);
    peers.updateReports(Map.of("a", A, "b", report("b", "192.0.2.2", links)));
    return peers.macsOf(new Candidate("b", selection));
  }

  @Test
  void oneInterfaceSharesASubnet_bridgesAndTunnelsAreLeftOut() {
    assertThat(macsOf(LinkSelection.ALL, ETH0, BRIDGE, TUNNEL)).containsExactly(mac(1));
  }

  @Test
  void noSelectedInterfaceSharesASubnet_allSelectedAreProbed() {
    LinkSelection selection = LinkSelection.of(List.of("eth1", "eth2"));
    assertThat(macsOf(selection, ETH0, link("eth1", 4), link("eth2", 5)))
        .containsExactlyInAnyOrder(mac(4), mac(5));
  }

  @Test
  void bond_membersAreProbedToo() {
    Link bond =
        new Link("bond0", 1, mac(1), true, true, ETH0.subnets(), List.of(), List.of(mac(6)));
    assertThat(macsOf(LinkSelection.ALL, bond, BRIDGE)).containsExactlyInAnyOrder(mac(1), mac(6));
  }

  @Test
  void ownReportIsMissing_allInterfacesAreProbed() {
    PeerFacts peers = new PeerFacts("a", () -> 0);
    peers.updateReports(Map.of("b", report("b", "192.0.2.2", ETH0, BRIDGE)));
    assertThat(peers.macsOf(new Candidate("b", LinkSelection.ALL)))
        .containsExactlyInAnyOrder(mac(1), mac(2));
  }

  @Test
  void candidateHasNoReport_nothingIsProbed() {
    assertThat(new PeerFacts("a", () -> 0).macsOf(new Candidate("b", LinkSelection.ALL))).isEmpty();
  }
}
