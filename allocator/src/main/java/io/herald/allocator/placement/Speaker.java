package io.herald.allocator.placement;

import io.herald.model.net.Link;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.Node;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A node with a live speaker. Its report may be outdated unless it is {@code reachable}. */
record Speaker(
    String node,
    Map<String, String> labels,
    List<Link> links,
    boolean networkUnavailable,
    Contender.Availability availability,
    boolean cordoned,
    boolean reachable) {

  static Speaker of(SpeakerReport report, @Nullable Node node, boolean ignoreExcludeLabel) {
    return new Speaker(
        report.node(),
        node == null ? Map.of() : node.labels(),
        report.links(),
        node != null && node.networkUnavailable(),
        Contender.Availability.of(node, report.leaving(), ignoreExcludeLabel),
        node != null && node.cordon().isPresent(),
        !report.unreachable());
  }
}
