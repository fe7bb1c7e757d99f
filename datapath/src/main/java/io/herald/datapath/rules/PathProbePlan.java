package io.herald.datapath.rules;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.report.DataPathStatus;
import io.herald.model.report.DataPathStatus.Path;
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
 * The path probes of one node.
 *
 * @param paths the probes of each path. There are none while no other node can return them
 * @param replies for each interface and family, the probes that a pod may answer
 * @param pods those of them that are sent in every round, to find out which pods answer
 */
public record PathProbePlan(
    Map<Path, List<PathProbe>> paths,
    Map<LocalView.Path, List<PathProbe>> replies,
    List<PathProbe> pods) {

  /** One working peer is enough, so the failure of a peer does not count against this node. */
  private static final int PEERS = 3;

  /** The pods of this many addresses are probed in each IP family. */
  private static final int MAX_POD_PROBES = 8;

  /**
   * Plans the probes. One address stands for all with the same port.
   *
   * @param held addresses on the node's interfaces, whose probes its own programs would receive
   */
  public static PathProbePlan of(
      Target target, Map<String, SpeakerReport> reports, Set<IpAddress> held) {
    Map<Path, List<PathProbe>> paths = new HashMap<>();
    Map<LocalView.Path, List<PathProbe>> replies = new HashMap<>();
    Set<IpAddress> sampled = sample(target);
    List<PathProbe> pods = new ArrayList<>();
    // An address for which this node is verified is known to its peers, unlike a new one.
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
        if (paths.size() >= DataPathStatus.MAX_PATHS
            && paths.keySet().stream().anyMatch(path::resembles)) {
          continue;
        }
        paths.merge(
            path,
            peers.stream()
                .map(via -> new PathProbe(self.link(), via, address, port, ProbeRules.PATH_TTL))
                .toList(),
            (first, next) -> first.isEmpty() ? next : first);
      }
      if (entry.probePort() != 0 && self.mayHaveConnections() && !peers.isEmpty()) {
        ServicePort port = new ServicePort(Ports.TCP, entry.probePort());
        PathProbe probe =
            new PathProbe(self.link(), peers.get(0), address, port, ProbeRules.REPLY_TTL);
        // A node that is left out keeps probing, so that it can get its share back.
        if (sampled.contains(address)
            && (self.isActive() || self.proof() == Backend.Proof.ONE_WAY)) {
          pods.add(probe);
        }
        replies
            .computeIfAbsent(
                new LocalView.Path(self.link(), address.family()), unused -> new ArrayList<>())
            .add(probe);
      }
    }
    return new PathProbePlan(paths, replies, pods);
  }

  /**
   * The addresses whose pods are probed. All nodes choose the same, so that their results can be
   * compared. Those with the most nodes come first, which prefers policy Cluster.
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

  /** The next nodes after this one that can return a probe, the verified ones first. */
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
                    .flatMap(report -> report.dataPath().stream())
                    .anyMatch(status -> returnsProbes(status, peer, entry.address())))
        .flatMap(peer -> Target.linkOf(peer, reports).stream())
        .filter(Link::carrier)
        .limit(PEERS)
        .map(Link::mac)
        .toList();
  }

  /** A node without the address's rules would deliver the probe to a pod. */
  private static boolean returnsProbes(DataPathStatus status, Backend peer, IpAddress address) {
    return status.settled()
        && !status.legacy()
        && (peer.pathVerified() || status.installed().contains(address));
  }
}
