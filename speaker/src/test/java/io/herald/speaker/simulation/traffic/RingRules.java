package io.herald.speaker.simulation.traffic;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.datapath.connections.RingKernel;
import io.herald.datapath.connections.routing.ObservedProbe;
import io.herald.datapath.connections.routing.Ring;
import io.herald.datapath.connections.routing.RuleLayout;
import io.herald.datapath.connections.script.SearchRules;
import io.herald.datapath.kernel.host.Device;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.speaker.simulation.Machine;
import io.herald.speaker.simulation.World;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The rules of {@link SearchRules} and {@code ProbeRules} for one ring, as data. They outlive the
 * speaker that has loaded them.
 */
final class RingRules implements RingKernel {
  private static final long LEASE = 120_000 * MS;

  private final Machine machine;
  private final RuleLayout layout;
  private final Map<MacAddress, Long> returnedAt = new HashMap<>();
  private Set<IpAddress> addresses = Set.of();
  private Ring ring = Ring.EMPTY;
  private long renewedAt;

  RingRules(Machine machine) {
    this.machine = machine;
    Link link = machine.links(true).get(0);
    layout =
        new RuleLayout(
            List.of(new Device(link.name(), link.index(), machine.mac, Map.of())),
            Set.of(IpFamily.IPV4),
            RuleLayout.Netfilter.DEFAULT,
            false,
            true);
  }

  void load(Set<IpAddress> nextAddresses, Ring next) {
    addresses = nextAddresses;
    ring = next;
    renewedAt = machine.world.now;
  }

  void clear() {
    load(Set.of(), Ring.EMPTY);
    returnedAt.clear();
  }

  /** Returns whether this node passes on a packet for which it has no conntrack entry. */
  boolean searches(Packet packet) {
    return packet.isTcpData()
        && !ring.members().isEmpty()
        && addresses.contains(packet.address())
        && machine.world.now - renewedAt < LEASE;
  }

  /** Returns the TTL with which a search begins on this node. */
  int firstTtl() {
    return SearchRules.WIDE_END + ring.members().size() + 1;
  }

  Machine next() {
    return machine.world.machine(ring.members().get(0).node());
  }

  boolean isUnexpected(Machine sender) {
    return lists(ring.unexpectedSenders(), sender);
  }

  /** Sends a probe, which comes back if both nodes have rules that name the other. */
  void probe(RingRules peer) {
    World world = machine.world;
    if (world.share(machine, peer.machine) && lists(peer.ring.peers(), machine)) {
      peer.renewedAt = world.now;
      returnedAt.put(peer.machine.mac, world.now);
    }
  }

  private static boolean lists(List<Ring.Peer> peers, Machine wanted) {
    for (Ring.Peer peer : peers) {
      if (peer.node().equals(wanted.name)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public RuleLayout layout() {
    return layout;
  }

  @Override
  public Set<MacAddress> returned(Device device, IpFamily family, Duration within) {
    long maxAge = Math.min(within.toNanos(), ObservedProbe.LIFETIME.toNanos());
    returnedAt.values().removeIf(at -> machine.world.now - at > maxAge);
    return new HashSet<>(returnedAt.keySet());
  }
}
