package io.herald.actors.served;

import io.herald.actors.net.Cidr;
import io.herald.actors.net.IpAddress;
import io.herald.actors.snapshot.ServicePort;
import io.herald.actors.table.AddressEntry;
import java.util.List;

/**
 * What a node's own rules need to know about an announced address.
 *
 * @param pingSources the networks whose pings are answered. None contains another
 * @param ports the ports whose pods may be on other nodes
 */
public record ServedAddress(
    IpAddress address, boolean virtualMac, List<Cidr> pingSources, List<Port> ports)
    implements AddressEntry {
  /**
   * A port and its ready pods.
   *
   * @param selective whether kube-proxy treats clients or pods differently, as with source ranges,
   *     session affinity or topology hints
   * @param affinity whether a client must stay with one pod. Such a port is also selective
   */
  public record Port(ServicePort port, boolean selective, boolean affinity, List<Pod> pods) {}

  /** A ready endpoint. Its node is empty if it is outside the cluster. */
  public record Pod(IpAddress address, int port, String node) {}
}
