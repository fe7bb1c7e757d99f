package io.herald.placement.owners;

import io.herald.model.plan.LinkSelection;
import io.herald.model.report.CheckReport;
import io.herald.model.report.SilentPath;
import io.herald.model.report.SpeakerReport;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the interfaces that the other nodes have never reached, although they reach each other.
 * Such an interface is probably on another network that uses the same subnet, for example at a
 * second site. An instance is valid for one run of {@link Placement}.
 */
final class UnreachedLinks {

  /**
   * The number of nodes whose probes must go unanswered before an interface counts as unreached. A
   * single node cannot tell whether the fault is its own.
   */
  private static final int WITNESSES = 2;

  private record NodeLink(String node, String link) {}

  /**
   * For each interface of a node, the other nodes that have sent probes through it to test its
   * forwarding of Service traffic, and have never got an answer.
   */
  private final Map<NodeLink, Set<String>> unanswered = new HashMap<>();

  /**
   * The reports of the nodes for which probes have not shown whether they forward Service traffic.
   * A node that has seen real clients get answers is left out, because it evidently forwards.
   */
  private final Map<String, SpeakerReport> inconclusive = new HashMap<>();

  private final Map<String, SpeakerReport> witnesses;

  UnreachedLinks(Collection<SpeakerReport> speakers) {
    witnesses =
        speakers.stream()
            .filter(report -> !report.unreachable())
            .collect(
                Collectors.toMap(SpeakerReport::node, report -> report, (first, second) -> first));
    for (SpeakerReport report : witnesses.values()) {
      if (report.checks().result() == CheckReport.Result.UNKNOWN
          && report.checks().filteredLinks().isEmpty()) {
        inconclusive.put(report.node(), report);
      }
      for (SilentPath path : report.checks().silentPaths()) {
        if (!path.regression() && report.checks().result() == CheckReport.Result.WORKS) {
          unanswered
              .computeIfAbsent(new NodeLink(path.node(), path.link()), unused -> new HashSet<>())
              .add(report.node());
        }
      }
    }
  }

  /**
   * Returns whether a node should rank last for an address, because the other nodes' probes have
   * never been answered through these interfaces of it. A firewall that drops only the probes looks
   * the same, and should not move an address. So the address's current {@code owner} ranks last
   * only if Herald's nftables rules also cannot pass packets between it and the other nodes.
   */
  boolean isUnreached(String node, LinkSelection links, boolean owner) {
    SpeakerReport report = inconclusive.get(node);
    if (report == null) {
      return false;
    }
    List<String> names =
        report.links().stream().map(link -> link.name()).filter(links::includes).toList();
    return !names.isEmpty()
        && names.stream()
            .allMatch(
                link ->
                    unanswered.getOrDefault(new NodeLink(node, link), Set.of()).size() >= WITNESSES)
        && (!owner || returnsNoRingProbes(report, links));
  }

  private boolean returnsNoRingProbes(SpeakerReport report, LinkSelection links) {
    var own = report.rings().stream().filter(ring -> links.includes(ring.link())).toList();
    return !own.isEmpty()
        && own.stream().allMatch(ring -> ring.nodes().isEmpty())
        && witnesses.values().stream()
            .flatMap(other -> other.rings().stream())
            .anyMatch(ring -> !ring.nodes().isEmpty() && !ring.nodes().contains(report.node()));
  }

  /**
   * Returns whether the node may have an interface that the other nodes have never reached. If not,
   * {@link #isUnreached} is false for all its interfaces.
   */
  boolean concerns(String node) {
    return inconclusive.containsKey(node) && !unanswered.isEmpty();
  }
}
