package io.herald.model.report;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import java.util.Optional;
import java.util.Set;

/**
 * A speaker's finding in the forwarding check that its probes of one Service through another node
 * get no answer.
 *
 * @param node the node through which the probes are sent
 * @param link the interface of that node to which the probes are sent
 * @param address the Service address that is probed
 * @param regression whether the finding counts against the node. It does not if the probes were
 *     never answered, or if other probes show that the node forwards traffic
 * @param reference a third node through which the same probes are answered
 * @param servedFamilies the IP families in which the node has forwarded other probes in the
 *     meantime
 */
public record SilentPath(
    String node,
    String link,
    IpAddress address,
    boolean regression,
    Optional<String> reference,
    Set<IpFamily> servedFamilies) {

  public SilentPath {
    servedFamilies = Set.copyOf(servedFamilies);
  }
}
