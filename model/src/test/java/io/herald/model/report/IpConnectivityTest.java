package io.herald.model.report;

import static io.herald.model.report.IpConnectivity.Capability.DEFAULT_ROUTE;
import static io.herald.model.report.IpConnectivity.Capability.SUBNET_ADDRESS;
import static io.herald.model.report.IpConnectivity.Capability.SUBNET_ROUTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.LinkSelection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class IpConnectivityTest {
  private static final IpAddress ADDRESS_V4 = IpAddress.parse("192.0.2.10");

  private static Link link(String name, List<String> subnets, String... unrouted) {
    return new Link(
        name,
        2,
        MacAddress.parse("02:00:5e:00:53:01"),
        true,
        true,
        subnets.stream().map(Cidr::parse).toList(),
        Stream.of(unrouted).map(Cidr::parse).toList(),
        List.of());
  }

  static Stream<Arguments> nodes() {
    var lan = List.of("192.0.2.1/24", "fe80::1/64");
    return Stream.of(
        Arguments.of("in order", List.of(link("eth0", lan)), Set.of()),
        Arguments.of(
            "its lease ran out",
            List.of(link("eth0", List.of("fe80::1/64"), "0.0.0.0/0")),
            EnumSet.of(SUBNET_ADDRESS, DEFAULT_ROUTE)),
        Arguments.of(
            "routes flushed",
            List.of(link("eth0", lan, "0.0.0.0/0", "192.0.2.0/24")),
            EnumSet.of(SUBNET_ROUTE, DEFAULT_ROUTE)),
        Arguments.of(
            "no default route", List.of(link("eth0", lan, "0.0.0.0/0")), EnumSet.of(DEFAULT_ROUTE)),
        Arguments.of(
            "no IPv6 routes, which IPv4 does not need",
            List.of(link("eth0", lan, "::/0", "2001:db8::/64")),
            Set.of()),
        Arguments.of(
            "the pool lies in another subnet",
            List.of(link("eth0", List.of("198.51.100.1/24"))),
            EnumSet.of(SUBNET_ADDRESS)),
        Arguments.of(
            "one interface of two will do",
            List.of(link("eth1", List.of("198.51.100.1/24")), link("eth0", lan)),
            Set.of()),
        Arguments.of(
            "the interface is not announced on",
            List.of(link("wlan0", lan)),
            EnumSet.allOf(IpConnectivity.Capability.class)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("nodes")
  void of_node_reportsWhatItLacks(
      String what, List<Link> links, Set<IpConnectivity.Capability> missing) {
    LinkSelection selection = LinkSelection.of(List.of("eth0", "eth1"));
    assertThat(IpConnectivity.of(links, selection, ADDRESS_V4).missing())
        .as(what)
        .isEqualTo(missing);
  }

  /** If each of two nodes were better than the other, an address would move back and forth. */
  @ParameterizedTest
  @MethodSource("pairs")
  void isBetterThan_anyPair_holdsInAtMostOneDirection(IpConnectivity one, IpConnectivity other) {
    assertThat(one.isBetterThan(other) && other.isBetterThan(one)).isFalse();
    boolean less = other.missing().containsAll(one.missing()) && !one.equals(other);
    assertThat(one.isBetterThan(other)).isEqualTo(less);
  }

  static Stream<Arguments> pairs() {
    return all().flatMap(connectivity -> all().map(other -> Arguments.of(connectivity, other)));
  }

  private static Stream<IpConnectivity> all() {
    return Stream.of(
        IpConnectivity.COMPLETE,
        new IpConnectivity(EnumSet.of(SUBNET_ADDRESS)),
        new IpConnectivity(EnumSet.of(SUBNET_ROUTE)),
        new IpConnectivity(EnumSet.of(DEFAULT_ROUTE)),
        new IpConnectivity(EnumSet.of(SUBNET_ADDRESS, DEFAULT_ROUTE)),
        new IpConnectivity(EnumSet.of(SUBNET_ROUTE, DEFAULT_ROUTE)),
        IpConnectivity.NONE);
  }
}
