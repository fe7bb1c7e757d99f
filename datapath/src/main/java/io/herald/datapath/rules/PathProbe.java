package io.herald.datapath.rules;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.IpFamily;
import io.herald.actors.net.Link;
import io.herald.actors.net.MacAddress;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.spread.Backend;
import io.herald.actors.spread.SpreadAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A TCP SYN for a spread address, sent to another node from an address that is not this node's. It
 * reaches that node's rules only if the switch and the network plug-in let clients' packets do so.
 *
 * @param link the interface of this node to send it on
 */
public record PathProbe(String link, MacAddress via, IpAddress address, int port) {
  /** Each node exchanges probes with this many nodes before and after it. */
  private static final int NEIGHBORS = 2;

  /** The port for an address without a TCP port. */
  private static final int DISCARD = 9;

  /** These are reserved for benchmarks by RFC 2544 and RFC 5180. */
  private static final IpAddress IPV4_SOURCE = IpAddress.parse("198.19.255.254");

  private static final IpAddress IPV6_SOURCE = IpAddress.parse("2001:2::fffe");

  /** The source address of probes. */
  public static IpAddress source(IpFamily family) {
    return family == IpFamily.IPV4 ? IPV4_SOURCE : IPV6_SOURCE;
  }

  /** The probes that this node has to send: at most one for each neighbor and IP family. */
  public static Set<PathProbe> due(
      List<SpreadAddress> table, Map<String, SpeakerReport> reports, LocalView view) {
    record Key(MacAddress via, IpFamily family) {}
    Map<Key, PathProbe> probes = new HashMap<>();
    for (SpreadAddress entry : table) {
      IpFamily family = entry.address().family();
      if (entry.backends().stream().allMatch(Backend::pathVerified)) {
        continue;
      }
      List<Backend> ring =
          entry.backends().stream()
              .filter(backend -> !view.skips(backend.node(), family) || !backend.pathVerified())
              .toList();
      int position = ring.stream().map(Backend::node).toList().indexOf(view.self());
      for (int offset = -NEIGHBORS; position >= 0 && offset <= NEIGHBORS; offset++) {
        Backend own = ring.get(position);
        Backend peer = ring.get(Math.floorMod(position + offset, ring.size()));
        if (!peer.equals(own) && !(peer.pathVerified() && own.pathVerified())) {
          target(entry, peer, reports.get(peer.node()))
              .map(
                  via ->
                      new PathProbe(
                          own.link(),
                          via,
                          entry.address(),
                          entry.probePort() == 0 ? DISCARD : entry.probePort()))
              .ifPresent(
                  probe ->
                      probes.merge(
                          new Key(probe.via(), family),
                          probe,
                          (one, other) -> one.port() == DISCARD ? other : one));
        }
      }
    }
    return Set.copyOf(probes.values());
  }

  /** A node without the address's rules would deliver the probe to a pod. */
  private static Optional<MacAddress> target(
      SpreadAddress entry, Backend peer, @Nullable SpeakerReport report) {
    return Optional.ofNullable(report)
        .filter(
            known ->
                peer.pathVerified()
                    || known
                        .dataPath()
                        .filter(status -> status.installed().contains(entry.address()))
                        .isPresent())
        .flatMap(
            known ->
                known.links().stream().filter(link -> link.name().equals(peer.link())).findFirst())
        .map(Link::mac);
  }
}
