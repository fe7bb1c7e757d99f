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
import java.util.HashMap;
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
 * <p>In a takeover, the ARP probes for the owner's first address serve for its other addresses,
 * which wait just as long but send nothing. If any host replies, each address is probed by itself.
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

  /** How long after its first probe an address's probes can still serve for other addresses. */
  private static final long SHARE_NANOS = Duration.ofMillis(100).toNanos();

  /** The state of the probing for one address until its result is known. */
  private static final class Running {
    final IpAddress address;
    final List<? extends FramePort> ports;
    final ProbePlan plan;
    final CompletableFuture<ProbeResult> result;
    final Set<MacAddress> unicastTo = new HashSet<>(2);
    final Map<FramePort, ArpBudget> budgets = new LinkedHashMap<>();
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

    /** The probe whose frames serve for this one too, or null if this one sends its own. */
    @Nullable Running leader;

    final List<Running> followers = new ArrayList<>();

    /** False once a host has replied to the leader's frames, so that this probe needs its own. */
    boolean mayShare = true;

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

  /** What probes must have in common for the frames of one to serve for the others. */
  private record Question(
      List<? extends FramePort> ports, ProbePlan plan, Set<MacAddress> recentSpeakers) {}

  private record Asked(Running probe, long at) {}

  private record Found(ProbeResult.Held speaker, long at) {}

  private final Map<IpAddress, List<Running>> running = new ConcurrentHashMap<>();
  private final PacketCeiling ceiling;

  /**
   * For each address, the speaker that its most recent probe found to be using it, oldest first.
   */
  private final Map<IpAddress, Found> recentSpeakers = new LinkedHashMap<>();

  /** The probes of the last {@link #SHARE_NANOS} that can serve for others. */
  private final Map<Question, Asked> leaders = new HashMap<>();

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
    ports.forEach(port -> probe.budgets.put(port, ceiling.budget(address, port, now)));
    probe.budgets.forEach((port, budget) -> budget.probeStarted(new ArpBudget.Use(address, port)));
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
        count(probe, port, 1, now);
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
        release(probe, now);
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
    // The end of a probe can make those that have waited for it due.
    return finished.isEmpty() || running.isEmpty() ? next : now;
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
      Running leader = probe.leader;
      if (leader != null && !leader.result.isDone()) {
        probe.due = Math.max(now, leader.due);
        return Optional.empty();
      }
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
    return probe.sent == 0 && follow(probe, now) ? Optional.empty() : sendNext(probe, now);
  }

  /**
   * Lets the frames of another probe serve for this one, and returns whether there is such a probe.
   * If there is none, this probe's frames can serve for later ones.
   */
  private boolean follow(Running probe, long now) {
    if (probe.plan.economy() != ProbePlan.Economy.SHARED
        || probe.plan.unicastTo().isEmpty()
        || !probe.address.isIpv4()
        || !probe.mayShare
        || probe.answered != null) {
      return false;
    }
    leaders.values().removeIf(asked -> now - asked.at() > SHARE_NANOS);
    Question question = new Question(probe.ports, probe.plan, Set.copyOf(probe.unicastTo));
    Running leader = leaders.computeIfAbsent(question, unused -> new Asked(probe, now)).probe();
    if (leader == probe || !leader.mayShare) {
      return false;
    }
    leader.followers.add(probe);
    probe.leader = leader;
    probe.sent = probe.plan.probes();
    probe.due = now + probe.plan.duration().toNanos();
    return true;
  }

  /** Makes the probes that rely on the frames of {@code leader} send their own. */
  private static void release(Running leader, long now) {
    leader.mayShare = false;
    for (Running follower : leader.followers) {
      follower.leader = null;
      follower.mayShare = false;
      follower.sent = 0;
      follower.due = now;
    }
    leader.followers.clear();
  }

  /** Sends the next frames of a probe, if the rate limits allow. Returns a result on failure. */
  private Optional<ProbeResult> sendNext(Running probe, long now) {
    int perPort = 1 + probe.plan.unicastTo().size();
    boolean unhurried = probe.plan.economy() == ProbePlan.Economy.UNHURRIED;
    long allowedAt = ceiling.firstAt(now, probe.ports.size() * perPort);
    for (ArpBudget budget : probe.budgets.values()) {
      if (unhurried && probe.sent == 0 && !budget.allowsProbe(now)) {
        allowedAt = Math.max(allowedAt, budget.nextChange(now));
      }
    }
    if (allowedAt > now) {
      probe.due = allowedAt;
      return Optional.empty();
    }
    boolean taken = false;
    for (var on : probe.budgets.entrySet()) {
      if (unhurried && probe.sent > 0 && on.getValue().room(now) < perPort) {
        taken = true;
      } else {
        taken |= ask(probe, on.getKey());
        count(probe, on.getKey(), perPort, now);
      }
    }
    if (!taken) {
      return Optional.of(
          new ProbeResult.NotProbed(probe.address, "no interface could send the probe"));
    }
    probe.sent++;
    Duration pause =
        probe.sent == probe.plan.probes() ? probe.plan.lastWait() : probe.plan.interval();
    probe.due = now + pause.toNanos();
    return Optional.empty();
  }

  private void count(Running probe, FramePort port, int packets, long now) {
    ceiling.sent(packets, now);
    ceiling.budget(probe.address, port, now).sent(packets, now);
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
    boolean free = ended.result instanceof ProbeResult.Free;
    ended.probe.budgets.forEach(
        (port, budget) -> budget.probeEnded(new ArpBudget.Use(address, port), free, now));
    if (!free) {
      release(ended.probe, now);
    }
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
