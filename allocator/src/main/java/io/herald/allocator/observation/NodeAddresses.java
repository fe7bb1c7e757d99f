package io.herald.allocator.observation;

import io.herald.allocator.allocation.Occupant;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.Node;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks the addresses of nodes. A node would be cut off if another node announced its main
 * address. Its other addresses may change, since programs like keepalived put addresses on
 * interfaces, even those of Services. Not thread-safe.
 */
final class NodeAddresses {

  private final Duration retention;
  private final Map<String, Seen> reports = new HashMap<>();

  private record Seen(SpeakerReport report, long at) {}

  /** Keeps a report for {@code retention} after its speaker is gone, since it may be restarting. */
  NodeAddresses(Duration retention) {
    this.retention = retention;
  }

  /** Returns all addresses of nodes, with the node that has each. */
  Map<IpAddress, Occupant> update(
      Map<String, Node> nodes, Collection<SpeakerReport> speakers, long now) {
    speakers.forEach(report -> reports.put(report.node(), new Seen(report, now)));
    reports
        .entrySet()
        .removeIf(
            entry ->
                now - entry.getValue().at() >= retention.toNanos()
                    || (entry.getValue().at() != now && !nodes.containsKey(entry.getKey())));
    Map<IpAddress, Occupant> addresses = new HashMap<>();
    for (Seen seen : reports.values()) {
      for (Link link : seen.report().links()) {
        for (Cidr subnet : link.subnets()) {
          addresses.put(subnet.address(), occupant(seen.report(), link, subnet.address()));
        }
      }
    }
    nodes.values().forEach(node -> addNamed(node, addresses));
    return addresses;
  }

  private static Occupant occupant(SpeakerReport report, Link link, IpAddress address) {
    boolean additional = !Optional.of(address).equals(host(report));
    return new Occupant(Optional.of(link.mac()), Optional.of(report.node()), additional);
  }

  /** Returns the node's main address, at which other speakers reach it. */
  private static Optional<IpAddress> host(SpeakerReport report) {
    return IpAddress.tryParse(report.lane().host());
  }

  /**
   * Adds the addresses in the Node object, which covers nodes that are down. A kubelet may report a
   * floating address that was present when it started, so the speaker's report takes precedence.
   */
  private void addNamed(Node node, Map<IpAddress, Occupant> addresses) {
    Seen seen = reports.get(node.name());
    Optional<IpAddress> host = seen == null ? Optional.empty() : host(seen.report());
    for (IpAddress address : node.addresses()) {
      boolean additional =
          host.filter(own -> own.family() == address.family() && !own.equals(address)).isPresent();
      Occupant known = addresses.get(address);
      addresses.put(
          address,
          new Occupant(
              known == null ? Optional.empty() : known.mac(),
              Optional.of(node.name()),
              additional));
    }
  }
}
