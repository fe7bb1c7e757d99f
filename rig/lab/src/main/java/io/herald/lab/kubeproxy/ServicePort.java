package io.herald.lab.kubeproxy;

import java.util.List;
import java.util.function.Predicate;

/**
 * One port of a Service.
 *
 * @param service the namespace and name, for display
 * @param port the port on the Service's addresses
 * @param clusterAddresses the cluster IPs
 * @param externalAddresses the load balancer's ingress addresses and the external IPs
 * @param nodePort the port on every node's own address, or 0 for none
 * @param local whether the external traffic policy is Local
 * @param sameNode whether a node with a ready endpoint uses only its own endpoints ({@code
 *     PreferSameNode})
 * @param endpoints the endpoints of both IP families
 */
public record ServicePort(
    String service,
    Protocol protocol,
    int port,
    List<String> clusterAddresses,
    List<String> externalAddresses,
    int nodePort,
    boolean local,
    boolean sameNode,
    List<Endpoint> endpoints) {

  public ServicePort {
    clusterAddresses = List.copyOf(clusterAddresses);
    externalAddresses = List.copyOf(externalAddresses);
    endpoints = List.copyOf(endpoints);
  }

  /**
   * The endpoints of one family that get traffic: the ready ones, else those that still serve while
   * terminating (KEP-1669).
   *
   * @param eligible which endpoints may be used at all
   */
  List<Endpoint> usable(boolean ipv6, Predicate<Endpoint> eligible) {
    var family =
        endpoints.stream()
            .filter(endpoint -> (endpoint.address().indexOf(':') >= 0) == ipv6)
            .filter(eligible)
            .toList();
    var ready = family.stream().filter(Endpoint::ready).toList();
    return ready.isEmpty() ? family.stream().filter(Endpoint::serving).toList() : ready;
  }

  /** The endpoints of one family for traffic that may go to any node. */
  List<Endpoint> usableFrom(String node, boolean ipv6) {
    var here = usable(ipv6, endpoint -> endpoint.ready() && endpoint.node().equals(node));
    return sameNode && !here.isEmpty() ? here : usable(ipv6, endpoint -> true);
  }
}
