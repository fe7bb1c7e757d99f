package io.herald.datapath.rules;

import io.herald.model.net.IpFamily;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.report.DataPathStatus;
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
 * What this speaker adds to the allocator's table from its own observations.
 *
 * @param self this node's name
 * @param timeout how long the connections of a skipped node wait for it
 * @param balancing false while a live speaker does not take part in spreading. That one may be the
 *     allocator, which would then leave the table stale
 * @param skippedFamilies the IP families for which each dead or failing node is skipped
 * @param skippedSince when the wait for each of these nodes began. It has not begun for a node that
 *     is {@link NodeView#awaited}
 * @param abandoned the skipped nodes whose connections are no longer waited for
 * @param verifiedPaths the paths on which the allocator has verified this node at some time
 */
public record LocalView(
    String self,
    Duration timeout,
    boolean balancing,
    Map<String, Set<IpFamily>> skippedFamilies,
    Map<String, Long> skippedSince,
    Set<String> abandoned,
    Set<Path> verifiedPaths) {
  /** An interface of this node, for one IP family. */
  public record Path(String link, IpFamily family) {}

  /** The view of a speaker that has just started. */
  public static LocalView of(String self, Duration timeout) {
    return new LocalView(self, timeout, false, Map.of(), Map.of(), Set.of(), Set.of());
  }

  boolean skips(String node, IpFamily family) {
    return skippedFamilies.getOrDefault(node, Set.of()).contains(family);
  }

  /**
   * The next view. A node that was down may have rebooted, so it is skipped until it reports its
   * rules, or is known to have been up all along.
   */
  public LocalView next(
      List<SpreadAddress> table, Map<String, SpeakerReport> reports, NodeView nodes, long now) {
    Map<String, Set<IpFamily>> skip = new HashMap<>(skippedFamilies);
    skip.keySet().removeIf(node -> !reports.containsKey(node) || isBack(reports.get(node), nodes));
    nodes.failures().forEach((node, failure) -> skip.putIfAbsent(node, failure.families()));
    nodes.down().forEach(node -> skip.put(node, Set.of(IpFamily.values())));
    Set<Path> paths = new HashSet<>(verifiedPaths);
    for (SpreadAddress entry : table) {
      entry
          .backend(self)
          .filter(Backend::pathVerified)
          .ifPresent(own -> paths.add(new Path(own.link(), entry.address().family())));
    }
    boolean allEnabled =
        reports.values().stream()
            .allMatch(report -> report.dataPath().isPresent() || !isRunning(report, nodes));
    Map<String, Long> since =
        skip.keySet().stream()
            .filter(node -> !nodes.awaited().contains(node))
            .collect(Collectors.toMap(node -> node, node -> skippedSince.getOrDefault(node, now)));
    return new LocalView(self, timeout, allEnabled, skip, since, abandoned, paths).at(now);
  }

  /** The view at a later time. It ends the wait for a node even if there is no allocator. */
  public LocalView at(long now) {
    Set<String> overdue =
        skippedSince.keySet().stream()
            .filter(node -> now - skippedSince.get(node) >= timeout.toNanos())
            .collect(Collectors.toSet());
    return new LocalView(
        self, timeout, balancing, skippedFamilies, skippedSince, overdue, verifiedPaths);
  }

  /**
   * The view with what is known about silence.
   *
   * @param heard the nodes that are still waited for, since only silence ends the wait
   * @param blocked the nodes that run but have not returned probes for the whole timeout. They are
   *     not waited for again when the table says that their path has failed
   */
  public LocalView with(Set<String> heard, Set<String> blocked) {
    Set<String> silent = new HashSet<>(abandoned);
    silent.removeAll(heard);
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
        && report.dataPath().filter(DataPathStatus::settled).isPresent();
  }
}
