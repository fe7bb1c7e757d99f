package io.herald.announcer.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.packets.capture.CaptureFilter;
import io.herald.packets.frame.ArpPacket;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeAddressWatchTest {
  private static final IpAddress OWN = IpAddress.parse("192.0.2.1");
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
