package io.herald.announcer.arpndp;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.packets.frame.ArpPacket;
import io.herald.packets.frame.EthernetFrame;
import io.herald.packets.frame.NeighborDiscovery;
import io.herald.packets.frame.NeighborSolicitation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Looks for other users of an address before it is claimed, with ARP probes (RFC 5227, 2.1) or
 * duplicate address detection (RFC 4862, 5.4).
 *
 * <p>Any {@link HolderEvidence} of a foreign host ends a probe. A reply in a speaker's name may
 * come from a switch's cache (RFC 9161), so that speaker is also probed by unicast. A recently
 * found speaker is probed by unicast first, so that waiting for thousands of addresses does not
 * flood the LAN.
 *
 * <p>Only {@link #isProbing} is thread-safe. The caller supplies the time.
 */
public final class Probes {

  /** A speaker that was found within this time is probed by unicast first. */
  private static final long RECENT_NANOS = Duration.ofSeconds(2).toNanos();

  /** The maximum wait for a reply while replies for other addresses keep arriving. */
  private static final long REPLY_TIMEOUT_NANOS = Duration.ofMillis(300).toNanos();

  /** A wait that ends later than this shows that the process was paused or short of CPU time. */
  private static final long MAX_LATENESS_NANOS = Duration.ofMillis(2).toNanos();

  /** A probe without a result yet. */
  private static final class Running {
    final IpAddress address;
    final List<? extends FramePort> ports;
    final ProbePlan plan;
    final CompletableFuture<ProbeResult> result;
    final Set<MacAddress> unicastTo = new HashSet<>(2);
    final long start;
    int sent;
    long due;

    /** Whether the last wait has been repeated. Once is the limit, so a busy node still decides. */
    boolean waitedAgain;

    /** The speaker that an answer named, if there was no better evidence yet. */
    ProbeResult.@Nullable Held answered;

    Running(
        IpAddress address,
        List<? extends FramePort> ports,
        ProbePlan plan,
        CompletableFuture<ProbeResult> result,
        long now) {
      this.address = address;
      this.ports = ports;
      this.plan = plan;
      this.result = result;
      this.start = now;
      this.due = now;
    }

    boolean isWaiting(long now) {
      return (sent > 0 || !unicastTo.isEmpty()) && now - start < REPLY_TIMEOUT_NANOS;
    }
  }

  private record Ended(Running probe, ProbeResult result) {}

  private record Found(ProbeResult.Held speaker, long at) {}

  private final Map<IpAddress, List<Running>> running = new ConcurrentHashMap<>();
  private final PacketCeiling ceiling;

  /** The speakers that were found last, the oldest first. */
  private final Map<IpAddress, Found> recentSpeakers = new LinkedHashMap<>();

  private @Nullable Long speakerHeardAt;

  public Probes(PacketCeiling ceiling) {
    this.ceiling = ceiling;
  }

  /** Returns whether a probe for {@code address} is running. */
  public boolean isProbing(IpAddress address) {
    return running.containsKey(address);
  }

  /** Starts a probe on these interfaces. */
  public void start(
      IpAddress address,
      List<? extends FramePort> ports,
      ProbePlan plan,
      CompletableFuture<ProbeResult> result,
      long now) {
    if (ports.isEmpty()) {
      result.complete(
          new ProbeResult.NotProbed(address, "no interface with a carrier supports its IP family"));
      return;
    }
    Running probe = new Running(address, ports, plan, result, now);
    running.merge(address, List.of(probe), Probes::joined);
    forgetBefore(now - RECENT_NANOS);
    Found last = recentSpeakers.get(address);
    if (last != null) {
      probeByUnicast(probe, last.speaker(), now);
    }
  }

  private static List<Running> joined(List<Running> some, List<Running> more) {
    List<Running> all = new ArrayList<>(some);
    all.addAll(more);
    return List.copyOf(all);
  }

  private void forgetBefore(long time) {
    Iterator<Found> oldestFirst = recentSpeakers.values().iterator();
    while (oldestFirst.hasNext() && oldestFirst.next().at() - time < 0) {
      oldestFirst.remove();
    }
  }

  /** Probes a speaker by unicast, unless that was already done. */
  private void probeByUnicast(Running probe, ProbeResult.Held speaker, long now) {
    for (FramePort port : probe.ports) {
      if (port.name().equals(speaker.link()) && probe.unicastTo.add(speaker.mac())) {
        frames(probe, port).forEach(frame -> port.send(frame.to(speaker.mac()).encode()));
        ceiling.sent(1, now);
        probe.due = now + probe.plan.lastWait().toNanos();
      }
    }
  }

  /** Handles another host's claim or probe. */
  public void claimed(FramePort port, ProbeResult.Held held, long now) {
    if (held.speaker()) {
      speakerHeardAt = now;
    }
    for (Running probe : running.getOrDefault(held.address(), List.of())) {
      if (!probe.ports.contains(port)) {
        continue;
      }
      if (held.speaker() && held.evidence() == HolderEvidence.ANSWER) {
        probe.answered = held;
        probeByUnicast(probe, held, now);
      } else {
        end(new Ended(probe, held), now);
      }
    }
  }

  /** Sends due frames and ends finished probes. Returns when to call again, if ever. */
  public long pump(long now) {
    long next = Long.MAX_VALUE;
    List<Ended> finished = new ArrayList<>();
    for (List<Running> probes : running.values()) {
      for (Running probe : probes) {
        Optional<ProbeResult> result =
            probe.due - now <= 0 ? advance(probe, now) : Optional.empty();
        result.ifPresent(known -> finished.add(new Ended(probe, known)));
        next = result.isPresent() ? next : Math.min(next, probe.due);
      }
    }
    finished.forEach(ended -> end(ended, now));
    return next;
  }

  /** Sends the next frame, or returns the result if there is none to send. */
  private Optional<ProbeResult> advance(Running probe, long now) {
    long wait = probe.plan.lastWait().toNanos();
    if (probe.isWaiting(now) && speakerHeardAt != null && now - speakerHeardAt < wait) {
      // A speaker with thousands of addresses answers for them one after the other.
      probe.due = speakerHeardAt + wait;
      return Optional.empty();
    }
    if (probe.sent == probe.plan.probes()) {
      if (now - probe.due > MAX_LATENESS_NANOS && !probe.waitedAgain) {
        // A reply that came in time may still be in the capture's buffer.
        probe.waitedAgain = true;
        probe.due = now + wait;
        return Optional.empty();
      }
      return Optional.of(
          probe.answered == null ? new ProbeResult.Free(probe.address) : probe.answered);
    }
    int packets = probe.ports.size() * (1 + probe.plan.unicastTo().size());
    if (ceiling.firstAt(now, packets) > now) {
      probe.due = ceiling.firstAt(now, packets);
      return Optional.empty();
    }
    long taken = probe.ports.stream().filter(port -> ask(probe, port)).count();
    ceiling.sent(packets, now);
    if (taken == 0) {
      return Optional.of(
          new ProbeResult.NotProbed(probe.address, "no interface could send the probe"));
    }
    probe.sent++;
    probe.due = now + (probe.sent == probe.plan.probes() ? wait : probe.plan.interval().toNanos());
    return Optional.empty();
  }

  private static boolean ask(Running probe, FramePort port) {
    boolean taken = false;
    for (EthernetFrame request : frames(probe, port)) {
      taken |= port.send(request.encode());
      probe.plan.unicastTo().forEach(host -> port.send(request.to(host).encode()));
    }
    return taken;
  }

  /** Builds the probe frames. {@link ArpNdpResponder} describes the last-resort variant. */
  private static List<EthernetFrame> frames(Running probe, FramePort port) {
    IpAddress address = probe.address;
    MacAddress mac = port.mac();
    boolean lastResort = probe.plan.lastResort();
    if (address.isIpv4()) {
      return List.of(
          lastResort ? ArpPacket.lastResortProbe(mac, address) : ArpPacket.probe(mac, address));
    }
    EthernetFrame request = NeighborSolicitation.probe(mac, address);
    IpAddress own = port.advertisementSource(NeighborDiscovery.UNSPECIFIED);
    return lastResort && own.isLinkLocal()
        ? List.of(request, NeighborSolicitation.request(mac, own, address))
        : List.of(request);
  }

  private void end(Ended ended, long now) {
    IpAddress address = ended.probe.address;
    recentSpeakers.remove(address);
    if (ended.result instanceof ProbeResult.Held held && held.speaker()) {
      recentSpeakers.put(address, new Found(held, now));
    }
    end(ended);
  }

  private void end(Ended ended) {
    running.computeIfPresent(
        ended.probe.address,
        (address, probes) -> {
          List<Running> left = probes.stream().filter(probe -> probe != ended.probe).toList();
          return left.isEmpty() ? null : left;
        });
    ended.probe.result.complete(ended.result);
  }

  /** Ends every probe without a result. */
  public void close() {
    running.values().stream()
        .flatMap(Collection::stream)
        .map(
            probe ->
                new Ended(probe, new ProbeResult.NotProbed(probe.address, "the wire was closed")))
        .toList()
        .forEach(this::end);
  }
}
