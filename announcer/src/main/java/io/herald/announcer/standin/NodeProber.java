package io.herald.announcer.standin;

import io.herald.actors.net.Cidr;
import io.herald.actors.net.IpAddress;
import io.herald.actors.net.Link;
import io.herald.actors.net.MacAddress;
import io.herald.actors.plan.LinkSelection;
import io.herald.announcer.frame.ArpPacket;
import io.herald.announcer.hello.PendingProbe;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/** Checks by ARP or NDP that the nodes whose speaker is down are still up. */
final class NodeProber {

  /** A reply takes less than a millisecond, but the capture thread may be busy. */
  private static final long REPLY_TIMEOUT = Duration.ofMillis(35).toNanos();

  /** If a check runs later, a reply may still be unread, so a miss does not count. */
  private static final long MAX_LATENESS = Duration.ofMillis(5).toNanos();

  /** After this long without a reply, a check may be late by {@link #REPLY_TIMEOUT}. */
  private static final long BUSY_GRACE = Duration.ofSeconds(1).toNanos();

  /** Between answered probes. Some switches disable a port at a slightly higher ARP rate. */
  private static final long MIN_INTERVAL = Duration.ofMillis(200).toNanos();

  /** After a longer pause of our own, we may have missed a reboot. */
  private static final long MAX_PAUSE = Duration.ofSeconds(5).toNanos();

  private final Function<InetSocketAddress, PendingProbe> tcp;
  private final long interval;
  private final Executor thread;
  private final StandIn.Events events;
  private final Consumer<Node> onUp;
  private volatile Map<String, Node> nodes = Map.of();

  /** A probed node. Capture threads read its volatile fields. */
  static final class Node {
    volatile StandInTarget absent;
    volatile Optional<StandInSelfTest> selfTest = Optional.empty();
    private volatile List<NeighborProbe> probes = List.of();
    private volatile boolean silent;
    private long probedAt;
    private long answeredAt;
    private long due;
    private boolean awaitsReply;
    private int rounds;
    private boolean reported;

    private Node(StandInTarget absent, long now) {
      this.absent = absent;
      this.due = now;
      this.probedAt = now;
      this.answeredAt = now;
    }

    /** Whether the MAC address is one of this node's. */
    boolean has(MacAddress mac) {
      return absent.links().stream().flatMap(Link::macs).anyMatch(mac::equals)
          || probes.stream().map(NeighborProbe::mac).anyMatch(mac::equals);
    }

    /** The MAC address for {@code address} on the segment of {@code port}, while the node is up. */
    Optional<MacAddress> mac(Port port, IpAddress address) {
      LinkSelection links = absent.addresses().getOrDefault(address, LinkSelection.of(List.of()));
      return probes.stream()
          .filter(probe -> !silent && probe.port == port && probe.hasEverAnswered())
          .filter(probe -> links.includes(probe.link.name()) && probe.link.speaks(address.family()))
          .findFirst()
          .map(NeighborProbe::mac);
    }

    private void replaceProbes(List<NeighborProbe> next) {
      probes.stream().filter(old -> !next.contains(old)).forEach(NeighborProbe::close);
      probes = next;
    }
  }

  NodeProber(
      Function<InetSocketAddress, PendingProbe> tcp,
      int packetsPerSecond,
      Executor thread,
      StandIn.Events events,
      Consumer<Node> onUp) {
    this.tcp = tcp;
    this.thread = thread;
    this.events = events;
    this.onUp = onUp;
    // Use a quarter of the limit, and leave the rest for a takeover that may follow.
    long quarter =
        packetsPerSecond == 0 ? 0 : 4 * Duration.ofSeconds(1).toNanos() / packetsPerSecond;
    interval = Math.max(MIN_INTERVAL, quarter);
  }

  /** Replaces the probed nodes, and returns them in the given order. */
  List<Node> update(Collection<StandInTarget> all, long now) {
    Map<String, Node> next = new HashMap<>();
    for (StandInTarget absent : all) {
      Node node = nodes.getOrDefault(absent.node(), new Node(absent, now));
      node.absent = absent;
      next.put(absent.node(), node);
    }
    nodes.values().stream()
        .filter(node -> !next.containsKey(node.absent.node()))
        .forEach(node -> node.replaceProbes(List.of()));
    nodes = next;
    return all.stream().map(absent -> next.get(absent.node())).toList();
  }

  boolean isIdle() {
    return nodes.isEmpty();
  }

  long pump(Collection<? extends Port> ports, long now) {
    long next = Long.MAX_VALUE;
    for (Node node : nodes.values()) {
      if (!node.silent && node.due - now <= 0) {
        advance(node, ports, now);
      }
      next = node.silent ? next : Math.min(next, node.due);
    }
    return next;
  }

  private void advance(Node node, Collection<? extends Port> ports, long now) {
    if (now - node.due > MAX_PAUSE) {
      report(node, false);
      return;
    }
    if (node.awaitsReply) {
      boolean inGrace = now - node.answeredAt < BUSY_GRACE;
      boolean counts = now - node.due < (inGrace ? MAX_LATENESS : REPLY_TIMEOUT);
      node.probes.forEach(probe -> probe.endRound(counts, tcp, node.absent.port()));
      node.rounds += counts ? 1 : 0;
      evaluate(node);
      node.awaitsReply = false;
      if (node.probes.stream().allMatch(NeighborProbe::hasAnswered) && !node.probes.isEmpty()) {
        node.answeredAt = now;
        node.due = node.probedAt + interval * nodes.size();
        selfTest(node, now);
        return;
      }
    }
    if (!node.silent) {
      node.replaceProbes(probes(node, ports));
      for (NeighborProbe probe : node.probes) {
        probe.send();
        events.probeSent(now);
      }
      node.probedAt = now;
      node.due = now + REPLY_TIMEOUT;
      node.awaitsReply = true;
    }
  }

  /** Requests one of the node's addresses on a segment where another stand-in must reply. */
  private void selfTest(Node node, long now) {
    Optional<NeighborProbe> where =
        node.probes.stream().filter(probe -> probe.isSeenBy(node.absent.others())).findFirst();
    Optional<IpAddress> address =
        node.absent.addresses().keySet().stream().filter(IpAddress::isIpv4).sorted().findFirst();
    if (where.isEmpty() || address.isEmpty()) {
      node.selfTest = Optional.empty();
      return;
    }
    StandInSelfTest test = node.selfTest.orElseGet(() -> new StandInSelfTest(now));
    node.selfTest = Optional.of(test);
    Port port = where.get().port;
    if (test.startRequest(now)) {
      port.link().subnets().stream()
          .map(Cidr::address)
          .filter(IpAddress::isIpv4)
          .findFirst()
          .ifPresent(own -> port.send(ArpPacket.request(port.mac(), own, address.get()).encode()));
      events.probeSent(now);
    }
    test.reportOnce(
        now, passed -> events.selfTestFinished(node.absent.node(), port.name(), passed));
  }

  /**
   * Rebuilt for each round: interfaces change, and our own lost carrier is not the node's fault.
   */
  private static List<NeighborProbe> probes(Node node, Collection<? extends Port> ports) {
    List<Link> links =
        node.absent.links().stream()
            .filter(link -> announces(node.absent, link.name()))
            .sorted(Comparator.comparingInt(Link::index))
            .toList();
    List<NeighborProbe> all = new ArrayList<>();
    for (Port port : ports) {
      if (port.link().carrier()) {
        for (Link link : links) {
          node.probes.stream()
              .filter(known -> known.port == port && known.link.equals(link))
              .findFirst()
              .or(() -> NeighborProbe.of(port, link))
              .ifPresent(all::add);
        }
      }
    }
    return List.copyOf(all);
  }

  private static boolean announces(StandInTarget absent, String link) {
    return absent.addresses().isEmpty()
        || absent.addresses().values().stream().anyMatch(links -> links.includes(link));
  }

  /** A node is up while it answers on every shared segment. With none, it counts as silent. */
  private void evaluate(Node node) {
    List<NeighborProbe> required =
        node.probes.stream()
            .filter(probe -> probe.sharesSubnet || probe.hasEverAnswered())
            .toList();
    boolean unreachable = required.isEmpty() && node.rounds > 1;
    if (unreachable || required.stream().anyMatch(NeighborProbe::isSilent)) {
      report(node, false);
    } else if (!node.reported
        && !required.isEmpty()
        && required.stream().allMatch(NeighborProbe::hasEverAnswered)) {
      report(node, true);
    }
  }

  private void report(Node node, boolean answers) {
    node.reported = true;
    node.silent = !answers;
    if (answers) {
      onUp.accept(node);
    }
    events.nodeAnswers(node.absent.node(), answers);
  }

  /** Handles an ARP reply or a neighbor advertisement, on a capture thread. */
  void onReply(Port port, IpAddress address, MacAddress mac) {
    for (Node node : nodes.values()) {
      for (NeighborProbe probe : node.probes) {
        if (probe.port == port && probe.onReply(address, mac) && !node.reported) {
          // Report the first reply at once, because a takeover may be waiting for it.
          thread.execute(
              () -> {
                if (!node.reported) {
                  evaluate(node);
                }
              });
        }
      }
    }
  }
}
