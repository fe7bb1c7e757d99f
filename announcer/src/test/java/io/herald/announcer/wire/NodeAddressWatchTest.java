package io.herald.announcer.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.packets.capture.CaptureFilter;
import io.herald.packets.frame.ArpPacket;
import io.herald.packets.frame.EthernetFrame;
import io.herald.packets.frame.NeighborAdvertisement;
import io.herald.packets.frame.NeighborSolicitation;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class NodeAddressWatchTest {
  private static final IpAddress OWN = IpAddress.parse("192.0.2.1");
  private static final IpAddress OWN_IPV6 = IpAddress.parse("2001:db8::1");
  private static final MacAddress CLONE = new MacAddress(0x99);

  private final Set<MacAddress> ownCards = new HashSet<>(Set.of(new MacAddress(3)));
  private final NodeAddressWatch watch =
      new NodeAddressWatch(Optional.of(OWN), new MacAddress(2)::equals, ownCards::contains);

  private void hear(String subnet, MacAddress sender, IpAddress address) {
    Link link =
        new Link(
            "eth0",
            2,
            new MacAddress(1),
            true,
            true,
            List.of(Cidr.parse(subnet), Cidr.parse("192.0.2.7/32")));
    watch.onFrame(link, ArpPacket.gratuitousRequest(sender, address), 0);
  }

  @Test
  void clone_isReportedWithBothMacAddresses_untilItHasBeenSilentForAWhile() {
    hear("192.0.2.1/24", CLONE, OWN);

    assertThat(watch.problems(NodeAddressWatch.MEMORY.toNanos()))
        .singleElement()
        .asString()
        .contains("192.0.2.1", "00:00:00:00:00:99", "eth0 is 00:00:00:00:00:01");
    assertThat(watch.problems(NodeAddressWatch.MEMORY.toNanos() + 1)).isEmpty();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a reflected frame,      192.0.2.1/24, 1, 192.0.2.1",
    "a speaker,              192.0.2.1/24, 2, 192.0.2.1",
    "an excluded interface,  192.0.2.1/24, 3, 192.0.2.1",
    "a floating address,     192.0.2.1/24, 9, 192.0.2.7",
    "another network,        10.0.0.1/24,  9, 192.0.2.1"
  })
  void harmlessFrame_isNotReported(String name, String subnet, long sender, String address) {
    hear(subnet, new MacAddress(sender), IpAddress.parse(address));

    assertThat(watch.problems(0)).isEmpty();
  }

  static List<Arguments> ndpFrames() {
    IpAddress other = IpAddress.parse("2001:db8::2");
    var proxied = new NeighborAdvertisement(other, other, true, true, false, OWN_IPV6, CLONE);
    return List.of(
        Arguments.of("a clone asks", NeighborSolicitation.request(CLONE, OWN_IPV6, other), 1),
        Arguments.of(
            "a clone advertises", NeighborAdvertisement.unsolicited(CLONE, other, OWN_IPV6), 1),
        Arguments.of("a neighbor asks", NeighborSolicitation.request(CLONE, other, OWN_IPV6), 0),
        Arguments.of(
            "a neighbor advertises", NeighborAdvertisement.unsolicited(CLONE, other, other), 0),
        Arguments.of("a host tests the address", NeighborSolicitation.probe(CLONE, OWN_IPV6), 0),
        Arguments.of("a proxy answers", new EthernetFrame(new MacAddress(1), CLONE, proxied), 0),
        Arguments.of(
            "a reflected frame",
            NeighborSolicitation.request(new MacAddress(1), OWN_IPV6, other),
            0));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("ndpFrames")
  void ipv6_onlyAClaimOfTheAddressIsReported(String name, EthernetFrame frame, int expected) {
    var ipv6 = new NodeAddressWatch(Optional.of(OWN_IPV6), mac -> false, mac -> false);
    var subnets = List.of(new Cidr(OWN_IPV6, 64));

    ipv6.onFrame(new Link("eth0", 2, new MacAddress(1), true, true, subnets), frame, 0);

    assertThat(ipv6.problems(0))
        .hasSize(expected)
        .allMatch(problem -> problem.message().matches(".*:99, .* 2001:db8::1 .*:01"));
  }

  @Test
  void ownCardIsUnplugged_isNotReported() {
    hear("192.0.2.1/24", new MacAddress(3), OWN);
    assertThat(watch.problems(0)).isEmpty();

    ownCards.clear();

    assertThat(watch.problems(0)).isEmpty();
  }

  @Test
  void floodOfSenders_isBounded() {
    for (int sender = 10; sender < 100; sender++) {
      hear("192.0.2.1/24", new MacAddress(sender), OWN);
    }

    assertThat(watch.problems(0)).hasSize(4);
  }

  @Test
  void captureFilter_passesTheNodesAddress_andStaysBroadWithoutPools() {
    var pools = List.of(IpRange.parse("192.0.2.200-192.0.2.210"));

    assertThat(CaptureFilter.of(watch.withNodeAddress(pools)).covers(OWN)).isTrue();
    assertThat(CaptureFilter.of(watch.withNodeAddress(List.of()))).isEqualTo(CaptureFilter.BROAD);
  }
}
