package io.herald.placement.spread;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.Node;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which of two cards in one subnet gets a spread address. "eth0" has the InternalIP. */
class SegmentsTest {

  private static Link card(String name, int index, boolean carrier, String... subnets) {
    var parsed = Stream.of(subnets).map(Cidr::parse).toList();
    return new Link(name, index, new MacAddress(index), carrier, true, parsed);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the kernel uses the other card,   usb0, true,  '',   usb0 192.0.2.2",
    "the node announces on that card,  usb0, true,  usb0, usb0 192.0.2.2",
    "the advertisement overrides it,   usb0, true,  eth0, eth0 192.0.2.1",
    "that card has no carrier,         usb0, false, '',   eth0 192.0.2.1",
    "the kernel uses the InternalIP,   eth0, true,  '',   eth0 192.0.2.1"
  })
  void twoCardsInOneSubnet_theOneThatTheNodeUsesWins(
      String name, String used, boolean usbCarrier, String announcing, String expected) {
    List<Link> cards =
        Stream.of(
                card("eth0", 2, true, "192.0.2.9/24", "192.0.2.1/24"),
                card("usb0", 3, usbCarrier, "192.0.2.2/24"))
            .map(link -> link.name().equals(used) ? link : link.bypassedIn(Set.of(IpFamily.IPV4)))
            .toList();
    var segments =
        new Segments(
            List.of(new SpeakerReport("a", new MemberId("192.0.2.1:7946#1"), cards, false)),
            Map.of(
                "a", new Node("a", Map.of(), false, false, Set.of(IpAddress.parse("192.0.2.1")))));
    Map<String, LinkSelection> announcers =
        announcing.isEmpty() ? Map.of() : Map.of("a", LinkSelection.of(List.of(announcing)));

    assertThat(segments.of(IpAddress.parse("192.0.2.200"), announcers, List.of()).values())
        .map(attachment -> attachment.link().name() + " " + attachment.address())
        .containsExactly(expected);
  }
}
