package io.herald.announcer.arpndp;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.announcer.neighbor.ProbeBudget;
import io.herald.announcer.neighbor.Rates;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.LinkSelection;
import io.herald.packets.frame.ArpPacket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Simulates takeovers: each address is probed, and announced when no host answers. */
class PacketCeilingTest {
  private static final long MILLI = 1_000_000;

  private final RecordingPort port = new RecordingPort("eth0");
  private final List<Long> sentAt = new ArrayList<>();
  private long now;
  private long lastAnnounced;

  private void takeOver(int addresses, int perSecond) {
    PacketCeiling ceiling = new PacketCeiling(perSecond, 0);
    AddressProbes probes = new AddressProbes(ceiling);
    GratuitousSender announcements = new GratuitousSender(Duration.ofSeconds(60), ceiling, 0);
    ProbePlan plan = ProbePlan.TAKEOVER.withUnicastTo(Set.of(RecordingPort.MAC));
    IpAddress address = IpAddress.parse("10.0.0.0");
    for (int i = 0; i < addresses; i++, address = address.next()) {
      IpAddress taken = address;
      CompletableFuture<ProbeResult> result = new CompletableFuture<>();
      result.thenAccept(
          free -> {
            WireEntry answer = new WireEntry(taken, LinkSelection.ALL);
            announcements.sync(taken, answer, List.of(port), now);
          });
      probes.start(address, List.of(port), plan, result, now);
    }
    Set<IpAddress> announced = new HashSet<>();
    while (now < Duration.ofMinutes(10).toNanos()) {
      long next = Math.min(announcements.pump(now), probes.pump(now));
      next = Math.min(next, announcements.pump(now));
      while (sentAt.size() < port.sent.size()) {
        if (port.sent.get(sentAt.size()).payload() instanceof ArpPacket arp
            && arp.isGratuitous()
            && announced.add(arp.senderProtocol())) {
          lastAnnounced = now;
        }
        sentAt.add(now);
      }
      now = Math.max(now + 1, next);
    }
    assertThat(announced).hasSize(addresses);
  }

  private int mostInASecond() {
    return Rates.peak(sentAt);
  }

  @ParameterizedTest
  @CsvSource({"1, 0, 30", "3, 0, 30", "1, 15, 30", "3, 15, 30", "1000, 15, 300000"})
  void takeover_staysBelowWhatSwitchesAllow(int addresses, int perSecond, long withinMillis) {
    takeOver(addresses, perSecond);
    System.out.printf(
        "%d addresses, ceiling %d: all announced after %d ms, %d packets in a second at most%n",
        addresses, perSecond, lastAnnounced / MILLI, mostInASecond());
    assertThat(mostInASecond())
        .isLessThanOrEqualTo(
            perSecond > 0 ? perSecond : Rates.SWITCH_LIMIT - 1 - ProbeBudget.MAX_PER_SECOND);
    assertThat(lastAnnounced / MILLI).isLessThanOrEqualTo(withinMillis);
  }

  /**
   * An operator with this many addresses has to mark the nodes' switch ports as trusted, or set the
   * ceiling.
   */
  @ParameterizedTest
  @CsvSource({"4", "1000"})
  void takeoverOfMany_withoutACeiling_isNotThrottled(int addresses) {
    takeOver(addresses, 0);
    assertThat(lastAnnounced / MILLI).isLessThanOrEqualTo(30);
  }
}
