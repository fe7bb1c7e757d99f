package io.herald.datapath.connections.routing;

import io.herald.model.net.IpFamily;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.SpeakerReport;
import io.herald.model.spread.Backend;
import io.herald.model.spread.SpreadAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * This speaker's own observations, which override the allocator's table of spread addresses. They
 * let each speaker stop sending packets to a dead or failing node at once, without the allocator,
 * which is called skipping the node.
 *
 * <p>The connections of a skipped node are not reset until the silent-node timeout has passed. They
 * therefore survive a short outage, even while the nodes disagree about it.
 *
 * @param self this node's name
 * @param timeout how long the connections on a skipped node are kept before they are reset
 * @param balancing whether this node may forward new connections to other nodes. It is false while
 *     a running speaker loads no nftables rules, because that speaker may be the allocator and
 *     leave the table stale
 * @param skippedFamilies the IP families for which each dead or failing node is skipped
 * @param skippedSince when the timeout began for each skipped node. It does not run for a node that
 *     is {@link NodeView#awaited}, for example because this node may be the one that is cut off
 * @param abandoned the nodes whose timeout has passed, so that their connections may be reset
 * @param verifiedPaths the interfaces and IP families on which the allocator has ever confirmed
 *     that this node's probes work
 */
public record LocalView(
    String self,
    Duration timeout,
    boolean balancing,
    Map<String, Set<IpFamily>> skippedFamilies,
    Map<String, Long> skippedSince,
    Set<String> abandoned,
    Set<LinkFamily> verifiedPaths) {
  /** The name of one of this node's interfaces, together with an IP family. */
  public record LinkFamily(String link, IpFamily family) {}

  /**
   * Returns the view of a speaker that has just started, which considers no node dead and forwards
   * no new connections to other nodes yet.
   */
  public static LocalView of(String self, Duration timeout) {
    return new LocalView(self, timeout, false, Map.of(), Map.of(), Set.of(), Set.of());
  }

  boolean skips(String node, IpFamily family) {
    return skippedFamilies.getOrDefault(node, Set.of()).contains(family);
  }

  /**
   * Returns this view, updated with the current state of the cluster. Nodes that are down or fail a
   * health check get no more packets. Such a node may have rebooted and lost its nftables rules, so
   * it gets packets again only when its speaker reports the rules as loaded, or when it turns out
   * that only its speaker was down.
   */
  public LocalView next(
      List<SpreadAddress> table, Map<String, SpeakerReport> reports, NodeView nodes, long now) {
    Map<String, Set<IpFamily>> skip = new HashMap<>(skippedFamilies);
    skip.keySet().removeIf(node -> !reports.containsKey(node) || isBack(reports.get(node), nodes));
    nodes.failures().forEach((node, failure) -> skip.putIfAbsent(node, failure.families()));
    nodes.down().forEach(node -> skip.put(node, Set.of(IpFamily.values())));
    Set<LinkFamily> paths = new HashSet<>(verifiedPaths);
    for (SpreadAddress entry : table) {
      entry
          .backend(self)
          .filter(Backend::pathVerified)
          .ifPresent(own -> paths.add(new LinkFamily(own.link(), entry.address().family())));
    }
    boolean allEnabled =
        reports.values().stream()
            .allMatch(report -> report.nodeRules().isPresent() || !isRunning(report, nodes));
    Map<String, Long> since =
        skip.keySet().stream()
            .filter(node -> !nodes.awaited().contains(node))
            .collect(Collectors.toMap(node -> node, node -> skippedSince.getOrDefault(node, now)));
    return new LocalView(self, timeout, allEnabled, skip, since, abandoned, paths).at(now);
  }

  /**
   * Returns this view at a later time. Each node that has been dead or failing for {@link #timeout}
   * by then is listed in {@link #abandoned}, which lets the nftables rules reset its connections
   * even if no allocator is running.
   */
  public LocalView at(long now) {
    Set<String> overdue =
        skippedSince.keySet().stream()
            .filter(node -> now - skippedSince.get(node) >= timeout.toNanos())
            .collect(Collectors.toSet());
    return new LocalView(
        self, timeout, balancing, skippedFamilies, skippedSince, overdue, verifiedPaths);
  }

  /**
   * Returns this view with corrections to {@link #abandoned}, the nodes whose connections may be
   * reset. A node normally enters that set after it has been down or unhealthy for {@link
   * #timeout}.
   *
   * @param responsive the nodes that show signs of life. They are removed from the set
   * @param blocked the nodes that get no packets because they do not return this node's probes.
   *     Those that otherwise seem healthy are added at once, because the probes have already waited
   *     for the timeout
   */
  public LocalView withLiveness(Set<String> responsive, Set<String> blocked) {
    Set<String> silent = new HashSet<>(abandoned);
    silent.removeAll(responsive);
    blocked.stream().filter(node -> !skippedFamilies.containsKey(node)).forEach(silent::add);
    return new LocalView(
        self, timeout, balancing, skippedFamilies, skippedSince, silent, verifiedPaths);
  }

  private static boolean isRunning(SpeakerReport report, NodeView nodes) {
    return nodes.status(report.node()) == NodeStatus.UP;
  }

  private boolean isBack(SpeakerReport report, NodeView nodes) {
    if (nodes.status(report.node()) == NodeStatus.SPEAKER_DOWN) {
      return true;
    }
    return (report.node().equals(self) || isRunning(report, nodes))
        && report.nodeRules().filter(NodeRulesStatus::settled).isPresent();
  }
}
