package io.herald.placement.history;

import io.herald.model.net.Hashes;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.ReadyPods;
import io.herald.model.snapshot.Service;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rules that a service proxy writes for a Service and its endpoints. */
record ProxyRules(Service service, Endpoints endpoints) {

  static ProxyRules of(Service service, ClusterSnapshot snapshot) {
    return new ProxyRules(service, snapshot.endpointsOf(service.key()));
  }

  static List<IpAddress> addresses(Service service) {
    return Stream.concat(service.ingress().stream(), service.externalIps().stream()).toList();
  }

  /**
   * Returns the Service's addresses, without the external IPs that are allocated to other Services.
   * Any tenant can name those, and must not get them moved by changing a Service of its own.
   */
  static Stream<IpAddress> ownAddresses(Service service, Set<IpAddress> allocated) {
    return addresses(service).stream()
        .filter(address -> service.ingress().contains(address) || !allocated.contains(address));
  }

  /** Returns whether a proxy has to rewrite these rules to get the wanted ones. */
  boolean differFrom(ProxyRules wanted) {
    return !endpoints.equals(wanted.endpoints)
        || (!service.equals(wanted.service) && !frontend().equals(wanted.frontend()));
  }

  /**
   * Returns whether it is certain that these rules make new connections through a node fail, where
   * the wanted ones would not. A pod that is only unready or relabelled may still serve, so it
   * proves nothing.
   *
   * @param terminated the pods that have been seen terminating since these rules were written
   */
  boolean failClients(ProxyRules wanted, String node, Set<IpAddress> terminated) {
    Set<IpAddress> pods = pods(node);
    if (pods.isEmpty()) {
      return !wanted.pods(node).isEmpty();
    }
    pods.retainAll(terminated);
    pods.removeAll(wanted.endpoints.podStates().keySet());
    wanted.endpoints.terminatingPods().forEach(pods::remove);
    return !pods.isEmpty()
        || Collections.disjoint(
            service.exposure().ports().values(), wanted.service.exposure().ports().values());
  }

  /** Returns the Service's fields that a proxy reads. */
  private List<Object> frontend() {
    return List.of(
        service.uid(),
        addresses(service),
        service.clusterIps(),
        service.exposure().ports(),
        service.exposure().sourceRanges(),
        service.localTrafficOnly(),
        service.clientAffinity(),
        service.prefersSameNode());
  }

  /** Returns the pods to which these rules send the connections that arrive at a node. */
  Set<IpAddress> pods(String node) {
    long name = Hashes.name(node);
    return endpoints.readyPods().stream()
        .flatMap(ReadyPods::pods)
        .filter(pod -> !service.localTrafficOnly() || pod.node() == name)
        .map(ReadyPods.Pod::address)
        .collect(Collectors.toCollection(HashSet::new));
  }
}
