package io.herald.health.deadnodes.verdict;

import io.herald.model.net.Link;
import io.herald.model.report.SpeakerReport;
import java.util.List;

/**
 * The addresses at which a node that has stopped responding is probed.
 *
 * @param host the node's IP address
 * @param links the node's interfaces, whose MAC addresses identify its ARP and NDP replies. If the
 *     list is empty, any reply for {@code host} counts
 */
public record SilentNode(String node, String host, List<Link> links) {
  public static SilentNode of(SpeakerReport report) {
    return new SilentNode(report.node(), report.memberId().host(), report.links());
  }
}
