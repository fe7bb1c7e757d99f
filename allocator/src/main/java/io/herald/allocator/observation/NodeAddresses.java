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
 * Tracks the IP addresses that the nodes themselves use, so that they are not allocated to
 * Services. A node would be cut off if another node announced its main address. Its other addresses
 * are marked as additional: they may come and go, since programs like keepalived put addresses on
 * interfaces, even those of Services. Not thread-safe.
 */
final class NodeAddresses {

  private final Duration retention;
  private final Map<String, Seen> reports = new HashMap<>();

  private record Seen(SpeakerReport report, long at) {}

  /**
   * Creates an instance that knows no nodes yet.
   *
   * @param retention how long a node's addresses stay known after its speaker's last report, since
   *     the speaker may only be restarting
   */
  NodeAddresses(Duration retention) {
    this.retention = retention;
  }

  /**
   * Records the speakers' current reports, and returns every IP address that a node uses, with that
   * node.
   */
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
    return IpAddress.tryParse(report.memberId().host());
  }

  /**
   * Adds the addresses from the Node's {@code status.addresses}, which are known even while the
   * node is down. A kubelet may list a floating address that the node had when the kubelet started,
   * so the speaker's report decides which address is the main one.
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
