package io.herald.health.deadnodes.verdict;

import io.herald.model.net.Link;
import io.herald.model.report.SpeakerReport;
import java.util.List;

/**
 * Where a node is probed.
 *
 * @param links its interfaces. If no speaker reports them, any answer for {@code host} counts
 */
public record SilentNode(String node, String host, List<Link> links) {
  public static SilentNode of(SpeakerReport report) {
    return new SilentNode(report.node(), report.lane().host(), report.links());
  }
}
