package io.herald.announcer.arpndp;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.announcer.neighbor.ProbeBudget;
import io.herald.announcer.neighbor.Rates;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.LinkSelection;
import io.herald.packets.frame.ArpPacket;
import io.herald.packets.frame.EthernetFrame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Simulates a node that gets addresses, each with ten known clients, and counts the ARP packets at
 * its switch port. {@code StrictSwitchIT} in the lab counts real frames.
 */
class PacketCeilingTest {
  private static final long MILLI = 1_000_000;
  private static final IpAddress FIRST = IpAddress.parse("10.0.0.0");
  private static final MacAddress OTHER = MacAddress.parse("02:00:00:00:00:0b");
  private static final ProbePlan TAKEOVER =
      ProbePlan.TAKEOVER.with(ProbePlan.Economy.SHARED).withUnicastTo(Set.of(OTHER));

  /** What the probes of other nodes and the kernel leave of the switch's limit. */
  private static final int OWN_SHARE = Rates.SWITCH_LIMIT - 1 - ProbeBudget.MAX_PER_SECOND;

  private record Event(long at, Runnable action) {}

  private final RecordingPort port = new RecordingPort("eth0");
  private final List<RecordingPort> ports = new ArrayList<>(List.of(port));
  private final PriorityQueue<Event> events = new PriorityQueue<>(Comparator.comparing(Event::at));
  private final List<Long> sentAt = new ArrayList<>();
  private final Set<IpAddress> announced = new HashSet<>();
  private PacketCeiling ceiling = new PacketCeiling(0, 0);
  private AddressProbes probes = new AddressProbes(ceiling);
  private GratuitousSender announcements = new GratuitousSender(Duration.ofSeconds(60), ceiling, 0);
  private long now;
  private long lastAnswering;
  private long lastAnnounced;

  private void configure(int perSecond) {
    ceiling = new PacketCeiling(perSecond, 0);
    probes = new AddressProbes(ceiling);
    announcements = new GratuitousSender(Duration.ofSeconds(60), ceiling, 0);
  }

  /** Has addresses arrive {@code micros} apart. Without a plan, they are handed over unprobed. */
  private void arrive(IpAddress first, int addresses, long micros, ProbePlan plan) {
    IpAddress next = first;
    for (int i = 0; i < addresses; i++, next = next.next()) {
      IpAddress address = next;
      events.add(new Event(i * micros * 1000, () -> probeAndAnnounce(address, plan)));
    }
  }

  private void probeAndAnnounce(IpAddress address, ProbePlan plan) {
    IpAddress client = IpAddress.parse(address.isIpv4() ? "192.0.2.50" : "2001:db8::50");
    for (int i = 0; i < 10; i++, client = client.next()) {
      port.clients().remember(address, new ClientCache.Client(client, OTHER));
    }
    Runnable announce =
        () -> {
          lastAnswering = now;
          announcements.sync(address, new WireEntry(address, LinkSelection.ALL), ports, now);
        };
    if (plan == null) {
      announce.run();
      return;
    }
    CompletableFuture<ProbeResult> result = new CompletableFuture<>();
    result.thenRun(() -> events.add(new Event(now + MILLI, announce)));
    probes.start(address, ports, plan, result, now);
  }

  private void reply(int perSecond, int seconds) {
    byte[] frame = ArpPacket.probe(RecordingPort.MAC, FIRST).encode();
    for (int i = 0; i < perSecond * seconds; i++) {
      events.add(new Event(i * 1000 * MILLI / perSecond, () -> port.send(frame)));
    }
  }

  private void run() {
    port.onSend = this::record;
    while (now < Duration.ofMinutes(10).toNanos()) {
      while (!events.isEmpty() && events.element().at() <= now) {
        events.remove().action().run();
      }
      long next = Math.min(announcements.pump(now), probes.pump(now));
      now = Math.max(now + 1, events.isEmpty() ? next : Math.min(next, events.element().at()));
    }
  }

  private void record(byte[] frame) {
    ceiling.transmitted(port, frame, now);
    if (EthernetFrame.decode(frame).payload() instanceof ArpPacket arp) {
      sentAt.add(now);
      if (arp.isGratuitous() && announced.add(arp.senderProtocol())) {
        lastAnnounced = now;
      }
    }
  }

  @ParameterizedTest(name = "{0} addresses, limit {1}")
  @CsvSource({"1, 0, 22", "3, 0, 22", "4, 0, 22", "7, 0, 22", "7, 15, 22", "1000, 15, 70000"})
  void takeover_staysBelowWhatSwitchesAllow(int addresses, int perSecond, long withinMillis) {
    configure(perSecond);
    arrive(FIRST, addresses, 10, TAKEOVER);
    run();
    System.out.printf(
        "%d addresses, ceiling %d: all announced after %d ms, %d packets in a second at most%n",
        addresses, perSecond, lastAnnounced / MILLI, Rates.peak(sentAt));
    assertThat(announced).hasSize(addresses);
    assertThat(Rates.peak(sentAt)).isLessThanOrEqualTo(addresses > 7 ? perSecond : OWN_SHARE);
    assertThat(lastAnnounced / MILLI).isLessThanOrEqualTo(withinMillis);
  }

  /**
   * An operator with this many addresses has to mark the nodes' switch ports as trusted, or set the
   * ceiling.
   */
  @ParameterizedTest
  @CsvSource({"8", "1000"})
  void takeoverOfMany_withoutACeiling_isNotThrottled(int addresses) {
    arrive(FIRST, addresses, 0, TAKEOVER);
    run();
    assertThat(announced).hasSize(addresses);
    assertThat(lastAnnounced / MILLI).isLessThanOrEqualTo(21);
  }

  @Test
  void takeover_ipv6AndOtherSwitchPorts_useNoneOfTheBudget() {
    ports.add(new RecordingPort("docker0", MacAddress.parse("02:00:00:00:00:99")));
    arrive(FIRST, 7, 10, TAKEOVER);
    arrive(IpAddress.parse("2001:db8::200"), 7, 10, TAKEOVER);
    run();
    assertThat(Rates.peak(sentAt)).isLessThanOrEqualTo(OWN_SHARE);
    assertThat(lastAnnounced / MILLI).isLessThanOrEqualTo(22);
  }

  /** The node's kernel needs the other five packets for its replies to the stand-ins. */
  @ParameterizedTest
  @CsvSource({"1", "3", "4", "7"})
  void restart_answersAtOnce_andPacesTheAnnouncements(int addresses) {
    arrive(FIRST, addresses, 1000, ProbePlan.FIRST_CLAIM);
    run();
    assertThat(announced).hasSize(addresses);
    assertThat(Rates.peak(sentAt)).isLessThanOrEqualTo(10);
    assertThat(lastAnswering / MILLI).isLessThanOrEqualTo(160);
    assertThat(lastAnnounced / MILLI).isLessThanOrEqualTo(addresses > 3 ? 1110 : 160);
  }

  @ParameterizedTest
  @CsvSource({"30", "70", "200", "500"})
  void servicesAreCreatedOneByOne_stayWithinTheLimit(long millisApart) {
    arrive(FIRST, 7, millisApart * 1000, ProbePlan.FIRST_CLAIM);
    run();
    assertThat(announced).hasSize(7);
    assertThat(Rates.peak(sentAt)).isLessThan(Rates.SWITCH_LIMIT);
  }

  @Test
  void handOver_addressesArriveOneByOne_noneWaitsForTheRepeatsOfAnother() {
    arrive(FIRST, 7, 40_000, null);
    run();
    assertThat(Rates.peak(sentAt)).isLessThanOrEqualTo(OWN_SHARE);
    assertThat(lastAnnounced / MILLI).isEqualTo(240);
  }

  @Test
  void nodeSendsReplies_repeatsMakeRoomForThem() {
    reply(10, 30);
    events.add(new Event(2_000 * MILLI, () -> probeAndAnnounce(FIRST, TAKEOVER)));
    run();
    assertThat(Rates.peak(sentAt)).isLessThanOrEqualTo(Rates.SWITCH_LIMIT);
    assertThat(lastAnnounced / MILLI).isEqualTo(2_021);
  }

  @Test
  void repliesExceedTheLimitAnyway_delayNothing() {
    reply(100, 10);
    events.add(new Event(2_000 * MILLI, () -> probeAndAnnounce(FIRST, TAKEOVER)));
    run();
    assertThat(Rates.peak(sentAt)).isEqualTo(100 + OWN_SHARE);
  }
}
