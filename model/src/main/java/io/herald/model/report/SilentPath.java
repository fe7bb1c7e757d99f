package io.herald.model.report;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import java.util.Optional;
import java.util.Set;

/**
 * A speaker's finding that its probes of one {@code ProbeTarget} through another node get no
 * answer.
 *
 * @param link the interface of that node to which the probes are sent
 * @param address the target's address
 * @param regression whether the silence counts against the node. It does not if the probes were
 *     never answered, or if other probes show that the node forwards
 * @param reference a third node through which the same probes are answered
 * @param servedFamilies the IP families in which the node has forwarded other probes meanwhile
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
