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
 * Tests whether another host uses an address before this node announces it, with ARP probes (RFC
 * 5227, 2.1) or duplicate address detection (RFC 4862, 5.4).
 *
 * <p>Probing ends at once if a host that is not a speaker uses or probes for the address, or if a
 * speaker sends a gratuitous request for it. A mere reply with a speaker's MAC address may come
 * from a switch's cache (RFC 9161), so that speaker is then probed by unicast, and the reply
 * becomes the result only if nothing more conclusive arrives.
 *
 * <p>A speaker that had the address within the last 2 s is probed by unicast before any broadcast,
 * so that a standby that keeps probing thousands of addresses does not flood the LAN. If this
 * process wakes up late from the wait for replies, it waits once more, because it may not have read
 * a reply yet.
 *
 * <p>Only {@link #isProbing} is thread-safe. The caller supplies the time, as a value of {@link
 * System#nanoTime}.
 */
public final class AddressProbes {

  /**
   * The time for which the speaker that answered a probe for an address is remembered. A new probe
   * for that address goes to that speaker by unicast first, which usually saves the broadcast.
   */
  private static final long RECENT_NANOS = Duration.ofSeconds(2).toNanos();

  /**
   * The longest time for which the probe for one address keeps waiting because speakers are still
   * answering the probes for other addresses.
   */
  private static final long REPLY_TIMEOUT_NANOS = Duration.ofMillis(300).toNanos();

  /**
   * The longest delay with which the wait for replies may end and still be trusted. A longer delay
   * shows that the process was paused or short of CPU time and may not have read a reply, so the
   * wait is repeated.
   */
  private static final long MAX_LATENESS_NANOS = Duration.ofMillis(2).toNanos();

  /** The state of the probing for one address until its result is known. */
  private static final class Running {
    final IpAddress address;
    final List<? extends FramePort> ports;
    final ProbePlan plan;
    final CompletableFuture<ProbeResult> result;
    final Set<MacAddress> unicastTo = new HashSet<>(2);
    final long start;
    int sent;
    long due;

    /**
     * True if the final wait for replies was repeated because it ended late. It is repeated only
     * once, so that a node that is always late still gets a result.
     */
    boolean waitedAgain;

    /**
     * A reply that had a speaker's MAC address but may come from a switch's cache, or null if there
     * was none. It becomes the result unless a more conclusive frame arrives.
     */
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

  /**
   * For each address, the speaker that its most recent probe found to be using it, oldest first.
   */
  private final Map<IpAddress, Found> recentSpeakers = new LinkedHashMap<>();

  private @Nullable Long lastSpeakerFrameAt;

  public AddressProbes(PacketCeiling ceiling) {
    this.ceiling = ceiling;
  }

  public boolean isProbing(IpAddress address) {
    return running.containsKey(address);
  }

  /**
   * Starts to probe for {@code address} on these interfaces. The probes are sent by {@link #pump},
   * and {@code result} is completed when another host is found or the plan's last wait ends.
   */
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
    running.merge(address, List.of(probe), AddressProbes::concat);
    forgetBefore(now - RECENT_NANOS);
    Found last = recentSpeakers.get(address);
    if (last != null) {
      probeByUnicast(probe, last.speaker(), now);
    }
  }

  private static List<Running> concat(List<Running> first, List<Running> second) {
    List<Running> all = new ArrayList<>(first);
    all.addAll(second);
    return List.copyOf(all);
  }

  private void forgetBefore(long time) {
    Iterator<Found> oldestFirst = recentSpeakers.values().iterator();
    while (oldestFirst.hasNext() && oldestFirst.next().at() - time < 0) {
      oldestFirst.remove();
    }
  }

  /**
   * Sends the probe by unicast to a speaker that seems to have the address, and waits for its reply
   * before the next step. Each speaker gets at most one such frame for each running probe.
   */
  private void probeByUnicast(Running probe, ProbeResult.Held speaker, long now) {
    for (FramePort port : probe.ports) {
      if (port.name().equals(speaker.link()) && probe.unicastTo.add(speaker.mac())) {
        frames(probe, port).forEach(frame -> port.send(frame.to(speaker.mac()).encode()));
        ceiling.sent(1, now);
        probe.due = now + probe.plan.lastWait().toNanos();
      }
    }
  }

  /**
   * Handles a frame which shows that another host uses or probes for an address that this node is
   * probing for. The probing ends with {@code held} as its result, unless the frame is only a reply
   * with a speaker's MAC address, in which case that speaker is probed by unicast.
   */
  public void claimed(FramePort port, ProbeResult.Held held, long now) {
    if (held.speaker()) {
      lastSpeakerFrameAt = now;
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

  /**
   * Sends the probes that are due, and completes the results of those whose wait has ended. Returns
   * the time at which to call this method again, or {@link Long#MAX_VALUE} if no probe is running.
   */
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

  /**
   * Performs the next step of a probe that is due: sends its next frame or extends its wait.
   * Returns the result if the probe has finished, and an empty value otherwise.
   */
  private Optional<ProbeResult> advance(Running probe, long now) {
    long wait = probe.plan.lastWait().toNanos();
    if (probe.isWaiting(now) && lastSpeakerFrameAt != null && now - lastSpeakerFrameAt < wait) {
      // Keep waiting while replies from speakers are still arriving for other addresses. A speaker
      // with thousands of addresses answers one probe after the other, so it may not have reached
      // this one yet.
      probe.due = lastSpeakerFrameAt + wait;
      return Optional.empty();
    }
    if (probe.sent == probe.plan.probes()) {
      if (now - probe.due > MAX_LATENESS_NANOS && !probe.waitedAgain) {
        // Wait once more, because this thread woke up late. The capture thread may have been
        // delayed too, so a reply that arrived in time may still be in the kernel's buffer.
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

  /**
   * Builds the frames of one probe on an interface. That is a single frame, except for an IPv6
   * probe of last resort, which even a speaker that is giving the address up must answer. Such a
   * probe is marked by an additional solicitation from the interface's link-local address.
   */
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

  /** Ends all running probes with the result {@link ProbeResult.NotProbed}. */
  public void close() {
    running.values().stream()
        .flatMap(Collection::stream)
        .map(
            probe ->
                new Ended(
                    probe, new ProbeResult.NotProbed(probe.address, "the packet I/O was closed")))
        .toList()
        .forEach(this::end);
  }
}
