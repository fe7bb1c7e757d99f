package io.herald.announcer.wire;

import io.herald.announcer.arpndp.AddressProbes;
import io.herald.announcer.arpndp.ArpNdpResponder;
import io.herald.announcer.arpndp.FramePort;
import io.herald.announcer.arpndp.GratuitousSender;
import io.herald.announcer.arpndp.HolderEvidence;
import io.herald.announcer.arpndp.PacketCeiling;
import io.herald.announcer.arpndp.ProbePlan;
import io.herald.announcer.arpndp.ProbeResult;
import io.herald.announcer.arpndp.WireEntry;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.LinkSelection;
import io.herald.packets.capture.CaptureFilter;
import io.herald.packets.frame.ArpPacket;
import io.herald.packets.frame.EthernetFrame;
import io.herald.packets.frame.NeighborSolicitation;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.pcap4j.core.PcapNativeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers, announces and probes dummy addresses on the loopback interface at startup, so that the
 * JVM has loaded and compiled that code before the first real frame. Without this warm-up, the
 * first reply takes up to 95 ms. No frame leaves the machine, and the kernel ignores ARP on the
 * loopback interface.
 */
final class WarmUp {

  private static final Logger log = LoggerFactory.getLogger(WarmUp.class);
  private static final int ROUNDS = 300;
  private static final long WARM_UP_TIMEOUT_NANOS = 1_000_000_000;
  private static final long ANSWER_NANOS = 2_000_000;
  private static final int BUFFER_BYTES = 1 << 20;

  // The warm-up uses documentation addresses (RFC 5737, RFC 3849) and locally administered MAC
  // addresses.
  private static final IpAddress V4 = IpAddress.parse("192.0.2.1");
  private static final IpAddress V6 = IpAddress.parse("2001:db8::1");
  private static final MacAddress OURS = MacAddress.parse("02:00:5e:00:53:01");
  private static final MacAddress CLIENT = MacAddress.parse("02:00:5e:00:53:02");
  private static final Link LOOPBACK =
      new Link("lo", 1, OURS, true, true, List.of(Cidr.parse("fe80::1/64")));

  private static final ArpNdpResponder.Events NO_EVENTS =
      new ArpNdpResponder.Events() {
        @Override
        public void claimed(
            FramePort port, IpAddress address, MacAddress mac, HolderEvidence evidence) {}

        @Override
        public void acknowledged(FramePort port, WireEntry entry, IpAddress client) {}

        @Override
        public void firstAnswer(FramePort port, WireEntry entry) {}
      };

  private WarmUp() {}

  /**
   * Runs the warm-up, which takes at most about a second. If the loopback interface cannot be
   * opened, the warm-up is skipped, which only makes the first real reply slower.
   */
  static void run() {
    long start = System.nanoTime();
    ConcurrentMap<IpAddress, WireEntry> entries = new ConcurrentHashMap<>();
    WireEntry v4 = new WireEntry(V4, LinkSelection.ALL);
    WireEntry v6 = new WireEntry(V6, LinkSelection.ALL);
    entries.put(V4, v4);
    entries.put(V6, v6);
    ArpNdpResponder responder =
        new ArpNdpResponder(entries, address -> false, mac -> false, NO_EVENTS, System::nanoTime);
    try (LinkCapture port =
        new LinkCapture(
            LOOPBACK, false, BUFFER_BYTES, CaptureFilter.BROAD, responder::onFrame, dead -> {})) {
      ask(port, v4, v6, start);
      announce(port, v4, v6, start);
      probe(port, start);
    } catch (PcapNativeException e) {
      log.debug("no warm-up: {}", e.getMessage());
      return;
    }
    log.debug(
        "warmed up in {} ms with {} + {} answers",
        (System.nanoTime() - start) / 1_000_000,
        v4.responsesSent,
        v6.responsesSent);
  }

  /**
   * Warms up the responder by sending it ARP requests for {@code v4} and neighbor solicitations for
   * {@code v6} in turn. Each request is sent when the previous one has been answered, or after 2
   * ms.
   */
  private static void ask(LinkCapture port, WireEntry v4, WireEntry v6, long start) {
    byte[] arp = ArpPacket.unicastRequest(CLIENT, IpAddress.parse("192.0.2.2"), OURS, V4).encode();
    EthernetFrame solicitation =
        NeighborSolicitation.unicastRequest(CLIENT, IpAddress.parse("fe80::2"), OURS, V6);
    for (int i = 0; i < ROUNDS && System.nanoTime() - start < WARM_UP_TIMEOUT_NANOS; i++) {
      send(port, arp, v4);
      send(port, solicitation.encode(), v6);
    }
  }

  private static void send(LinkCapture port, byte[] frame, WireEntry entry) {
    long before = entry.responsesSent.get();
    long deadline = System.nanoTime() + ANSWER_NANOS;
    port.send(frame);
    while (entry.responsesSent.get() == before && System.nanoTime() - deadline < 0) {
      Thread.onSpinWait();
    }
  }

  /**
   * Warms up {@link GratuitousSender} by announcing both addresses repeatedly. The clock is
   * simulated, so there is no wait between the frames.
   */
  private static void announce(FramePort port, WireEntry v4, WireEntry v6, long start) {
    GratuitousSender announcements =
        new GratuitousSender(Duration.ofMinutes(1), new PacketCeiling(0, start), start);
    long now = start;
    for (int i = 0; i < ROUNDS / 10; i++) {
      for (WireEntry entry : List.of(v4, v6)) {
        announcements.sync(entry.address, entry, List.of(port), now);
        for (int step = 0; step < 8; step++) {
          now = announcements.pump(now);
        }
        announcements.sync(entry.address, null, List.of(port), now);
      }
    }
  }

  /**
   * Warms up {@link AddressProbes} with the two usual outcomes of the probe before a takeover: no
   * host replies, or a switch replies from its cache on behalf of the dead owner.
   */
  private static void probe(FramePort port, long start) {
    AddressProbes probes = new AddressProbes(new PacketCeiling(0, System.nanoTime()));
    ProbePlan plan =
        ProbePlan.TAKEOVER.with(ProbePlan.Economy.SHARED).withUnicastTo(Set.of(CLIENT));
    long now = start;
    for (IpAddress address : List.of(V4, V6, V4, V6)) {
      CompletableFuture<ProbeResult> result = new CompletableFuture<>();
      probes.start(address, List.of(port), plan, result, now);
      now = probes.pump(now);
      if (address == V6) {
        probes.claimed(
            port, new ProbeResult.Held(V6, CLIENT, port.name(), true, HolderEvidence.ANSWER), now);
      }
      while (!result.isDone()) {
        now = probes.pump(now);
      }
    }
  }
}
