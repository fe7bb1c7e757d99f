package io.herald.datapath.connections.routing;

import io.herald.datapath.kernel.host.Device;
import io.herald.datapath.kernel.host.HostState;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.report.SpeakerReport;
import io.herald.model.spread.Backend;
import io.herald.model.spread.SpreadAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The desired state of the nftables rules that pass packets between this node and the others. A
 * {@code Ruleset} generates the scripts that lead to it.
 *
 * @param nodes the MAC addresses of all nodes. A packet from one of them is not forwarded to the
 *     owner of its hash bucket a second time
 * @param peers the IP address to which each other node's probes are sent back
 * @param addresses the spread addresses for which the allocator lists this node
 * @param movableAddresses the layer 2 addresses whose connections must survive a move
 * @param rings the nodes that may have those connections, for each interface and IP family
 * @param view this speaker's own observations, such as the nodes that it considers dead
 */
public record Target(
    RuleLayout layout,
    Set<MacAddress> nodes,
    Map<Peer, IpAddress> peers,
    SortedMap<IpAddress, SpreadAddress> addresses,
    Set<IpAddress> movableAddresses,
    Map<LocalView.LinkFamily, Ring> rings,
    LocalView view) {
  /**
   * The source MAC address of another node's probes, with the local interface and the IP family on
   * which those probes arrive.
   */
  public record Peer(Device device, IpFamily family, MacAddress mac) {}

  /**
   * Computes the desired nftables state for the node {@code view.self()}.
   *
   * @param table the allocator's table of spread addresses
   * @param movableAddresses the layer 2 addresses whose connections must survive a move
   */
  public static Target of(
      List<SpreadAddress> table,
      Set<IpAddress> movableAddresses,
      Map<LocalView.LinkFamily, Ring> rings,
      Map<String, SpeakerReport> reports,
      LocalView view,
      HostState host,
      RuleLayout.Netfilter netfilter) {
    Map<String, Device> own =
        host.devices(
            Stream.ofNullable(reports.get(view.self()))
                .flatMap(report -> report.links().stream())
                .toList());
    SortedMap<String, Device> devices = new TreeMap<>();
    SortedMap<IpAddress, SpreadAddress> addresses = new TreeMap<>();
    // Collect the distinct nodes behind each interface first, so that each is processed once.
    // Nearly all spread addresses list the same nodes.
    Map<String, Set<Backend>> backends = new HashMap<>();
    for (SpreadAddress entry : table) {
      Device device = entry.backend(view.self()).map(Backend::link).map(own::get).orElse(null);
      if (device != null) {
        devices.put(device.name(), device);
        addresses.put(entry.address(), entry);
        backends
            .computeIfAbsent(device.name(), name -> new LinkedHashSet<>())
            .addAll(entry.backends());
      }
    }
    Map<Peer, IpAddress> peers = new HashMap<>();
    for (Device device : devices.values()) {
      for (Backend backend : backends.get(device.name())) {
        IpAddress nextHop = backend.nextHop();
        linkOf(backend, reports).stream()
            .flatMap(Link::macs)
            .forEach(mac -> peers.put(new Peer(device, nextHop.family(), mac), nextHop));
      }
    }
    Set<IpFamily> families =
        addresses.keySet().stream()
            .map(IpAddress::family)
            .collect(Collectors.toCollection(HashSet::new));
    rings.forEach(
        (path, ring) -> {
          Device device = own.get(path.link());
          if (device != null) {
            devices.put(device.name(), device);
            families.add(path.family());
            for (Ring.Peer peer : ring.peers()) {
              peer.macs()
                  .forEach(
                      mac ->
                          peers.putIfAbsent(new Peer(device, path.family(), mac), peer.nextHop()));
            }
          }
        });
    return new Target(
        new RuleLayout(
            List.copyOf(devices.values()),
            families,
            netfilter,
            !addresses.isEmpty(),
            !rings.isEmpty()),
        reports.values().stream()
            .flatMap(report -> report.links().stream())
            .flatMap(Link::macs)
            .collect(Collectors.toSet()),
        peers,
        addresses,
        movableAddresses,
        rings,
        view);
  }

  /**
   * Returns the spread addresses for which the allocator has not yet confirmed that packets can be
   * passed to this node.
   */
  public Set<IpAddress> unverified() {
    return addresses.values().stream()
        .filter(entry -> !localBackend(entry).pathVerified())
        .map(SpreadAddress::address)
        .collect(Collectors.toSet());
  }

  /**
   * Returns whether both targets pass the packets of the same layer 2 addresses in the same way.
   */
  public boolean hasSameRingsAs(Target other) {
    return layout.equals(other.layout)
        && peers.equals(other.peers)
        && rings.equals(other.rings)
        && movableAddresses.equals(other.movableAddresses);
  }

  public Backend localBackend(SpreadAddress entry) {
    return entry.backend(view.self()).orElseThrow();
  }

  static Optional<Link> linkOf(Backend backend, Map<String, SpeakerReport> reports) {
    return Stream.ofNullable(reports.get(backend.node()))
        .flatMap(report -> report.links().stream())
        .filter(link -> link.name().equals(backend.link()))
        .findFirst();
  }
}
