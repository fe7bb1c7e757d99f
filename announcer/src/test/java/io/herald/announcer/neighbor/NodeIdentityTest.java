package io.herald.announcer.neighbor;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.health.neighbor.NeighborPath;
import io.herald.health.neighbor.NeighborReply;
import io.herald.health.neighbor.NodeIdentity;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.MemberId;
import io.herald.model.report.SpeakerReport;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node 1 probes node 2, and node 3 is a third node. Node N is reached at 10.0.0.N. */
class NodeIdentityTest {

  private static MacAddress mac(int node) {
    return MacAddress.parse("02:00:00:00:00:0" + node);
  }

  private static SpeakerReport report(String name, int node, String subnets) {
    List<Cidr> cidrs = Stream.of(subnets.split(" ")).map(Cidr::parse).toList();
    Link link = new Link("eth0", 2, mac(node), true, true, cidrs);
    return new SpeakerReport(
        name, new MemberId("10.0.0." + node + ":7946#1"), List.of(link), false);
  }

  private static List<NeighborPath> paths(
      SpeakerReport self, SpeakerReport node, SpeakerReport third) {
    return NodeIdentity.of(node, List.of(self, node, third)).paths(self.links());
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          an address on all nodes | 169.254.0.2/17 192.0.2.1/24 | 169.254.0.2/17 192.0.2.2/24 | 169.254.0.2/17 | 192.0.2.1 [192.0.2.2]
          a floating address has moved | 192.0.2.11/24 | 192.0.2.5/32 192.0.2.12/24 | 192.0.2.5/32 | 192.0.2.11 [192.0.2.12]
          it has moved to the prober | 192.0.2.5/24 192.0.2.11/24 | 192.0.2.5/24 192.0.2.12/24 | 192.0.2.13/24 | 192.0.2.11 [192.0.2.12]
          it may still move | 192.0.2.11/24 | 192.0.2.5/32 192.0.2.12/24 | 192.0.2.13/24 | 192.0.2.11 [192.0.2.12, 192.0.2.5]
          the speaker's address | 10.0.0.1/24 | 10.0.0.0/16 10.0.0.2/24 | 10.0.0.3/24 | 10.0.0.1 [10.0.0.2]
          a private bridge | 172.18.0.1/16 | 172.18.0.1/16 | 192.0.2.13/24 | ''
          no common subnet | 192.0.2.1/24 fe80::1/64 | 198.51.100.2/24 fe80::2/64 | 192.0.2.13/24 | fe80::1 [fe80::2]
          IPv6 only | 2001:db8::1/64 fe80::1/64 | 2001:db8::2/64 fe80::2/64 | fe80::3/64 | fe80::1 [2001:db8::2]
          """)
  void probesUseOnlyAddressesThatOneNodeHas(
      String what, String own, String its, String third, String expected) {
    List<String> found =
        paths(report("a", 1, own), report("b", 2, its), report("c", 3, third)).stream()
            .map(path -> path.source() + " " + path.targets())
            .toList();
    assertThat(String.join(",", found)).as(what).isEqualTo(expected);
  }

  @Test
  void nodeWasRenamed_itsOldReportDoesNotMakeItsAddressShared() {
    assertThat(
            paths(
                report("a", 1, "192.0.2.1/24"),
                report("new", 2, "192.0.2.2/24"),
                report("old", 2, "192.0.2.2/24")))
        .hasSize(1);
  }

  @Test
  void onlyTheNodesOwnMacAddressIsAskedAndCounts() {
    NeighborPath path =
        paths(
                report("a", 1, "10.0.0.1/24"),
                report("b", 2, "10.0.0.2/24"),
                report("c", 3, "10.0.0.3/24"))
            .get(0);
    IpAddress address = IpAddress.parse("10.0.0.2");

    assertThat(NeighborFrames.request(path, 0).destination()).isEqualTo(mac(2));
    assertThat(path.isAnsweredBy(new NeighborReply("eth0", address, mac(2), mac(2)))).isTrue();
    assertThat(path.isAnsweredBy(new NeighborReply("eth0", address, mac(3), mac(3)))).isFalse();
    assertThat(path.isAnsweredBy(new NeighborReply("eth0", address, mac(2), mac(3)))).isFalse();
    assertThat(path.isAnsweredBy(new NeighborReply("eth1", address, mac(2), mac(2)))).isFalse();
  }

  @Test
  void nodeWithoutASpeaker_isAskedByBroadcastFromOurOwnAddress() {
    SpeakerReport node = new SpeakerReport("b", new MemberId("10.0.0.2:7946#0"), List.of(), false);
    NeighborPath path =
        paths(report("a", 1, "10.0.0.1/24"), node, report("c", 3, "10.0.0.3/24")).get(0);

    assertThat(path.source()).isEqualTo(IpAddress.parse("10.0.0.1"));
    assertThat(NeighborFrames.request(path, 0).destination()).isEqualTo(MacAddress.BROADCAST);
    assertThat(
            path.isAnsweredBy(
                new NeighborReply("eth0", IpAddress.parse("10.0.0.2"), mac(2), mac(2))))
        .isTrue();
  }
}
