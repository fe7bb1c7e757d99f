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

/** A node whose speaker is down, and what its probes show. Capture threads only read it. */
final class ProbedNode {

  final long since;
  volatile StandInTarget target;
  volatile List<NeighborProbe> probes = List.of();
  volatile Optional<StandInSelfTest> selfTest = Optional.empty();
  volatile boolean silent;
  volatile boolean reportedUp;
  boolean answeredRecent;

  /** Our interfaces when the probes were made; empty if they have to be made again. */
  private Optional<List<Link>> ownLinks = Optional.empty();

  ProbedNode(StandInTarget target, long now) {
    this.target = target;
    this.since = now;
  }

  void update(StandInTarget next) {
    target = next;
    ownLinks = Optional.empty();
  }

  /** Follows changes of the interfaces on both sides, and keeps the probes that are unaffected. */
  void follow(Collection<? extends Port> ports, long now) {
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

  /** Whether the MAC address is one of this node's. */
  boolean has(MacAddress mac) {
    return target.identity().links().stream().flatMap(Link::macs).anyMatch(mac::equals);
  }

  /** The MAC address for {@code address} on the segment of {@code port}, while the node is up. */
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
    return target.presumedUp() && probe.path.sharesSubnet() && !probe.isSilent();
  }

  /**
   * Whether the node is gone from a segment that matters: one where it has answered before, or that
   * has the subnet of one of its addresses. Any other path may lead into a private bridge or a
   * tunnel, so its silence means nothing unless all paths are silent.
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
   * Whether a client that asks for {@code address} on {@code port} may depend on an interface of
   * the node that this speaker cannot probe, and so cannot answer for.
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
