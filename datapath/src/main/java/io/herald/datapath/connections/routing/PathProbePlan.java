package io.herald.datapath.connections.routing;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.NodeRulesStatus.Path;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Backend;
import io.herald.model.spread.Ports;
import io.herald.model.spread.SpreadAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The probes with which this node tests whether it can serve the spread addresses. In each round,
 * the node sends probes to other nodes, which send them back, so that they arrive like a client's
 * packets.
 *
 * @param paths the probes that test whether forwarded packets reach this node, for each combination
 *     of interface, IP family and port. All of them are sent in every round. A list is empty while
 *     no other node can send its probes back
 * @param replies for each interface and IP family, the probes that go on to a Service's pod, whose
 *     reply shows through which interface this node routes replies. Any Service will do, so only
 *     one probe of each list is chosen for this purpose in a round
 * @param pods the probes that test whether this node reaches the pods of a sample of the Services.
 *     They are a subset of those in {@code replies}, and all of them are sent in every round
 */
public record PathProbePlan(
    Map<Path, List<PathProbe>> paths,
    Map<LocalView.LinkFamily, List<PathProbe>> replies,
    List<PathProbe> pods) {

  /**
   * The number of other nodes through which each probe is sent. A probe succeeds if any of them
   * sends it back, so a broken peer does not make this node look broken.
   */
  private static final int PEERS = 3;

  /** The maximum number of spread addresses in each IP family whose pods are probed. */
  private static final int MAX_POD_PROBES = 8;

  /**
   * Chooses the probes for the spread addresses of a target. If several addresses have the same
   * interface, IP family and port, only one of them is probed on that port.
   *
   * @param held the spread addresses that are also configured on this node's interfaces. They are
   *     not probed, because local programs would receive the probes
   */
  public static PathProbePlan of(
      Target target, Map<String, SpeakerReport> reports, Set<IpAddress> held) {
    Map<Path, List<PathProbe>> paths = new HashMap<>();
    Map<LocalView.LinkFamily, List<PathProbe>> replies = new HashMap<>();
    Set<IpAddress> sampled = sample(target);
    List<PathProbe> pods = new ArrayList<>();
    // Prefer to probe addresses for which the allocator has confirmed that packets reach this node.
    // The other nodes have the nftables rules for those, but may not have the rules for a new
    // address yet.
    List<SpreadAddress> entries =
        target.addresses().values().stream()
            .filter(entry -> !held.contains(entry.address()))
            .sorted(
                Comparator.comparing(
                    (SpreadAddress entry) -> !target.localBackend(entry).pathVerified()))
            .toList();
    for (SpreadAddress entry : entries) {
      Backend self = target.localBackend(entry);
      IpAddress address = entry.address();
      List<MacAddress> peers = peers(entry, self, reports, target.view());
      for (ServicePort port : entry.ports().listed()) {
        Path path = new Path(self.link(), address.family(), port);
        if (paths.size() >= NodeRulesStatus.MAX_PATHS
            && paths.keySet().stream().anyMatch(path::resembles)) {
          continue;
        }
        paths.merge(
            path,
            peers.stream()
                .map(via -> new PathProbe(self.link(), via, address, port, PathProbe.PATH_TTL))
                .toList(),
            (first, next) -> first.isEmpty() ? next : first);
      }
      if (entry.probePort() != 0 && self.mayHaveConnections() && !peers.isEmpty()) {
        ServicePort port = new ServicePort(Ports.TCP, entry.probePort());
        PathProbe probe =
            new PathProbe(self.link(), peers.get(0), address, port, PathProbe.REPLY_TTL);
        // Also probe the pods if this node has lost its share of the traffic because it may be
        // unable to reply (ONE_WAY), so that it gets the share back when it recovers.
        if (sampled.contains(address)
            && (self.isActive() || self.verification() == Backend.Verification.ONE_WAY)) {
          pods.add(probe);
        }
        replies
            .computeIfAbsent(
                new LocalView.LinkFamily(self.link(), address.family()),
                unused -> new ArrayList<>())
            .add(probe);
      }
    }
    return new PathProbePlan(paths, replies, pods);
  }

  /**
   * Returns the spread addresses whose pods are probed. All nodes choose the same ones, so that the
   * allocator can compare their results. Addresses that are spread over the most nodes come first,
   * which favors {@code externalTrafficPolicy: Cluster}.
   */
  private static Set<IpAddress> sample(Target target) {
    Comparator<SpreadAddress> byNodes =
        Comparator.comparingLong(
            entry -> entry.backends().stream().filter(Backend::mayHaveConnections).count());
    return Stream.of(IpFamily.values())
        .flatMap(
            family ->
                target.addresses().values().stream()
                    .filter(entry -> entry.address().family() == family)
                    .filter(entry -> entry.active() && entry.probePort() != 0)
                    .sorted(byNodes.reversed())
                    .limit(MAX_POD_PROBES))
        .map(SpreadAddress::address)
        .collect(Collectors.toSet());
  }

  /**
   * Returns the MAC addresses of up to {@link #PEERS} other nodes that can send back a probe for a
   * spread address. Nodes whose own probes work come first. Otherwise the order is that of the node
   * names, starting after this node.
   */
  private static List<MacAddress> peers(
      SpreadAddress entry, Backend self, Map<String, SpeakerReport> reports, LocalView view) {
    List<Backend> ring = new ArrayList<>(entry.backends());
    Collections.rotate(ring, -ring.indexOf(self));
    return ring.stream()
        .skip(1)
        .sorted(Comparator.comparing(peer -> !peer.pathVerified()))
        .filter(peer -> !view.skips(peer.node(), entry.address().family()))
        .filter(
            peer ->
                Stream.ofNullable(reports.get(peer.node()))
                    .flatMap(report -> report.nodeRules().stream())
                    .anyMatch(status -> returnsProbes(status, peer, entry.address())))
        .flatMap(peer -> Target.linkOf(peer, reports).stream())
        .filter(Link::carrier)
        .limit(PEERS)
        .map(Link::mac)
        .toList();
  }

  /**
   * Returns whether another node is known to have the nftables rules that send back probes for an
   * address. A node without them would deliver the probe to a pod.
   */
  private static boolean returnsProbes(NodeRulesStatus status, Backend peer, IpAddress address) {
    return status.settled() && (peer.pathVerified() || status.installed().contains(address));
  }
}
