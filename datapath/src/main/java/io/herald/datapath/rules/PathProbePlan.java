package io.herald.datapath.rules;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.Link;
import io.herald.actors.net.MacAddress;
import io.herald.actors.plan.DataPathStatus;
import io.herald.actors.plan.DataPathStatus.Path;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.snapshot.ServicePort;
import io.herald.actors.spread.Backend;
import io.herald.actors.spread.Ports;
import io.herald.actors.spread.SpreadAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The path probes of one node.
 *
 * @param paths the probes of each path. There are none while no other node can return them
 * @param replies for each interface and family, the probes that a pod may answer
 */
public record PathProbePlan(
    Map<Path, List<PathProbe>> paths, Map<LocalView.Path, List<PathProbe>> replies) {

  /** One working peer is enough, so the failure of a peer does not count against this node. */
  private static final int PEERS = 3;

  /**
   * Plans the probes. One address stands for all with the same port.
   *
   * @param held addresses on the node's interfaces, whose probes its own programs would receive
   */
  public static PathProbePlan of(
      Target target, Map<String, SpeakerReport> reports, Set<IpAddress> held) {
    Map<Path, List<PathProbe>> paths = new HashMap<>();
    Map<LocalView.Path, List<PathProbe>> replies = new HashMap<>();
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
        replies
            .computeIfAbsent(
                new LocalView.Path(self.link(), address.family()), unused -> new ArrayList<>())
            .add(new PathProbe(self.link(), peers.get(0), address, port, ProbeRules.REPLY_TTL));
      }
    }
    return new PathProbePlan(paths, replies);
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
        .limit(PEERS)
        .flatMap(peer -> Target.linkOf(peer, reports).stream())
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
