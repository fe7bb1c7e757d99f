package io.herald.placement.owners;

import io.herald.model.net.Link;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.Node;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What placement needs to know about a node that it ranks, taken from the speaker's report and the
 * Node object.
 *
 * @param links the node's interfaces, as the speaker last reported them
 * @param presence unless the speaker is reachable, its report may be outdated
 */
record Speaker(
    String node,
    Map<String, String> labels,
    List<Link> links,
    boolean networkUnavailable,
    EligibleNode.Availability availability,
    boolean cordoned,
    Presence presence) {

  static Speaker of(
      SpeakerReport report, Presence presence, @Nullable Node node, boolean ignoreExcludeLabel) {
    return new Speaker(
        report.node(),
        node == null ? Map.of() : node.labels(),
        report.links(),
        node != null && node.networkUnavailable(),
        EligibleNode.Availability.of(node, report.leaving(), ignoreExcludeLabel),
        node != null && node.cordon().isPresent(),
        presence);
  }

  boolean reachable() {
    return presence == Presence.REACHABLE;
  }
}
