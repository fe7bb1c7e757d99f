package io.herald.announcer.standin;

import io.herald.health.neighbor.NeighborPath;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A node whose speaker is down, with the state of this speaker's ARP and NDP probes of it. The
 * thread that sends the probes changes this object, and the capture threads only read it.
 */
final class ProbedNode {

  final long since;
  volatile StandInTarget target;
  volatile List<NeighborProbe> probes = List.of();
  volatile Optional<StandInSelfTest> selfTest = Optional.empty();
  volatile boolean silent;
  volatile boolean reportedUp;
  boolean answeredRecent;

  /**
   * The state of the local interfaces from which {@link #probes} was computed, or empty if that
   * list has to be computed again.
   */
  private Optional<List<Link>> ownLinks = Optional.empty();

  ProbedNode(StandInTarget target, long now) {
    this.target = target;
    this.since = now;
  }

  void update(StandInTarget next) {
    target = next;
    ownLinks = Optional.empty();
  }

  /**
   * Recomputes {@link #probes} if the local interfaces {@code ports} or the probed node's
   * interfaces have changed. There is one {@link NeighborProbe} for each pair of interfaces that
   * can be probed, and those of unchanged pairs keep their state.
   */
  void updateProbes(Collection<? extends Port> ports, long now) {
    List<Link> links = ports.stream().map(Port::link).toList();
    if (ownLinks.equals(Optional.of(links))
        && probes.stream().allMatch(p -> ports.contains(p.port))) {
      return;
    }
    ownLinks = Optional.of(links);
    List<NeighborProbe> next = new ArrayList<>();
    for (NeighborPath path : target.identity().paths(links)) {
      for (Port port : ports) {
        if (port.name().equals(path.local().name())
            && path.remote().filter(this::isAnnouncing).isPresent()) {
          next.add(
              probes.stream()
                  .filter(known -> known.port == port && known.path.equals(path))
                  .findFirst()
                  .orElseGet(() -> new NeighborProbe(port, path, probes.isEmpty() ? since : now)));
        }
      }
    }
    probes.stream().filter(old -> !next.contains(old)).forEach(NeighborProbe::close);
    probes = List.copyOf(next);
  }

  private boolean isAnnouncing(Link link) {
    return target.addresses().isEmpty()
        || Stream.of(target.addresses(), target.newClients())
            .flatMap(answered -> answered.values().stream())
            .anyMatch(links -> links.includes(link.name()));
  }

  boolean hasMac(MacAddress mac) {
    return target.identity().links().stream().flatMap(Link::macs).anyMatch(mac::equals);
  }

  /**
   * Returns the probed node's MAC address with which to answer a request for {@code address} that
   * arrived on {@code port}. The result is empty unless the node is considered up on that segment
   * and serves the address there.
   */
  Optional<MacAddress> mac(Port port, IpAddress address) {
    List<NeighborProbe> usable =
        probes.stream()
            .filter(probe -> !silent && probe.port == port && target.announces(address, probe.link))
            .toList();
    return usable.stream()
        .filter(probe -> probe.hasEverAnswered() || isPresumedUp(probe))
        .findFirst()
        .map(NeighborProbe::mac);
  }

  boolean isPresumedUp(NeighborProbe probe) {
    return target.presumedUp() && probe.mayAnswer();
  }

  /**
   * Returns whether the probed node counts as dead. That is the case if it has stopped replying on
   * an interface where it replied before, or replies on no interface at all. It is also the case if
   * the node replies on none of its interfaces in the subnet of an address that it owns. Any other
   * silent interface is ignored, because it may be a node-local bridge or a tunnel that this node
   * cannot reach.
   */
  boolean isGone() {
    return probes.stream().allMatch(NeighborProbe::isSilent)
        || probes.stream().anyMatch(probe -> probe.isSilent() && probe.hasEverAnswered())
        || (probes.stream().anyMatch(probe -> probe.isSilent() && probe.path.sharesSubnet())
            && target.addresses().keySet().stream().anyMatch(this::isSilentInSubnetOf));
  }

  private boolean isSilentInSubnetOf(IpAddress address) {
    List<NeighborProbe> there =
        probes.stream()
            .filter(probe -> probe.path.sharesSubnet() && probe.link.isOnLink(address))
            .filter(probe -> target.announces(address, probe.link))
            .toList();
    return !there.isEmpty() && there.stream().allMatch(NeighborProbe::isSilent);
  }

  /**
   * Returns whether this speaker cannot answer on behalf of the probed node when a client requests
   * {@code address} on {@code port}. That is the case if the node replies to no probe through
   * {@code port}, and serves the address on an interface from which no probe gets a reply. The
   * client may be on that interface's segment, where this speaker cannot confirm that the node is
   * up, so the address has to be taken over instead.
   */
  boolean cannotBeAnsweredFor(Port port, IpAddress address) {
    return !silent
        && !probes.isEmpty()
        && probes.stream().filter(probe -> probe.port == port).allMatch(NeighborProbe::isSilent)
        && target.identity().links().stream()
            .filter(link -> target.announces(address, link))
            .anyMatch(
                link ->
                    probes.stream()
                        .filter(probe -> probe.link.equals(link))
                        .allMatch(NeighborProbe::isSilent));
  }
}
