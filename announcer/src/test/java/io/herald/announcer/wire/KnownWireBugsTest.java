package io.herald.announcer.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.announcer.arpndp.GratuitousSender;
import io.herald.announcer.arpndp.PacketCeiling;
import io.herald.announcer.arpndp.RecordingPort;
import io.herald.announcer.arpndp.WireEntry;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.LinkSelection;
import io.herald.packets.frame.ArpPacket;
import io.herald.packets.frame.EthernetFrame;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests recurring classes of announcement bugs in this kind of software, each with the MetalLB
 * release or issue that describes it. The tests use virtual time; {@link KnownWireBugsIT} has those
 * that need a network.
 */
class KnownWireBugsTest {

  private static final IpAddress ADDRESS = IpAddress.parse("192.168.1.210");
  private static final IpAddress OTHER = IpAddress.parse("192.168.1.211");
  private static final long SECOND = 1_000_000_000;

  private final RecordingPort eth0 = new RecordingPort("eth0");
  private final RecordingPort eth1 = new RecordingPort("eth1");
  private final List<RecordingPort> ports = List.of(eth0, eth1);
  private final GratuitousSender announcements =
      new GratuitousSender(Duration.ofSeconds(60), new PacketCeiling(0, 0), 0);

  private WireEntry announce(IpAddress address, long now) {
    WireEntry answer = new WireEntry(address, LinkSelection.ALL);
    announcements.sync(address, answer, ports, now);
    return answer;
  }

  private static EthernetFrame gratuitous(IpAddress address) {
    return ArpPacket.gratuitousRequest(RecordingPort.MAC, address);
  }

  // Gratuitous frames are not sent, or are sent at the wrong time.

  @Test
  void bug291_addressTakenOver_isAnnouncedImmediatelyOnEveryInterface() {
    announce(ADDRESS, 0);
    announcements.pump(0);
    assertThat(ports).allSatisfy(port -> assertThat(port.sent).contains(gratuitous(ADDRESS)));
  }

  @Test
  void bug471_serviceGetsAnotherAddress_newOneIsAnnouncedImmediatelyAndOldOneStops() {
    announce(ADDRESS, 0);
    announcements.pump(0);
    ports.forEach(port -> port.sent.clear());

    announcements.sync(ADDRESS, null, ports, SECOND);
    announce(OTHER, SECOND);
    announcements.pump(SECOND);
    announcements.pump(120 * SECOND);

    assertThat(ports)
        .allSatisfy(
            port ->
                assertThat(port.sent)
                    .contains(gratuitous(OTHER))
                    .doesNotContain(gratuitous(ADDRESS)));
  }

  @Test
  void bug681_oneInterfaceCannotSend_othersStillAnnounceAndItAnnouncesLater() {
    eth0.broken = true;
    WireEntry answer = announce(ADDRESS, 0);
    announcements.pump(0);
    assertThat(eth1.sent).contains(gratuitous(ADDRESS));
    assertThat(answer.stats().gratuitousSent())
        .as("only what was sent")
        .isEqualTo(eth1.sent.size());

    eth0.broken = false;
    announcements.pump(SECOND);
    assertThat(eth0.sent).contains(gratuitous(ADDRESS));
  }
}
