package io.herald.model.noderules;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.table.AddressEntry;
import java.util.List;
import java.util.Optional;

/**
 * What a node's own rules need to know about an announced address.
 *
 * @param pingSources the networks whose pings are answered. None contains another
 * @param ports the ports whose pods may be on other nodes
 * @param gateway where its replies are sent instead of by the node's routes
 */
public record ServedAddress(
    IpAddress address,
    boolean virtualMac,
    List<Cidr> pingSources,
    List<Port> ports,
    Optional<IpAddress> gateway)
    implements AddressEntry {

  /** Creates an entry without a gateway. */
  public ServedAddress(
      IpAddress address, boolean virtualMac, List<Cidr> pingSources, List<Port> ports) {
    this(address, virtualMac, pingSources, ports, Optional.empty());
  }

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
