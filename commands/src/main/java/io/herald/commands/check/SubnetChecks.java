package io.herald.commands.check;

import io.herald.allocator.explain.RoutedInsideSubnet;
import io.herald.commands.documents.Documents;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpFamily;
import io.herald.model.snapshot.ClusterSnapshot;
import java.util.ArrayList;
import java.util.List;

/**
 * Warns about pools that only BGP announces, although they are in the nodes' subnet. Hosts in that
 * subnet use ARP or NDP instead of the router, and get no answer. A Node object has no prefix
 * length, so /24 is assumed for IPv4 and /64 for IPv6.
 */
final class SubnetChecks {

  private SubnetChecks() {}

  static List<ConfigurationProblem> of(
      ClusterSnapshot snapshot, Documents documents, String namespace, String configMap) {
    List<Cidr> subnets =
        snapshot.nodes().values().stream()
            .flatMap(node -> node.addresses().stream())
            .sorted()
            .map(address -> new Cidr(address, address.family() == IpFamily.IPV4 ? 24 : 64).masked())
            .distinct()
            .toList();
    List<ConfigurationProblem> problems = new ArrayList<>();
    for (RoutedInsideSubnet routed :
        snapshot
            .configuration()
            .map(configuration -> RoutedInsideSubnet.find(configuration, subnets))
            .orElse(List.of())) {
      ObjectRef pool =
          new ObjectRef("metallb.io/v1beta1", "IPAddressPool", namespace, routed.pool().name(), "");
      boolean isResource = documents.find(pool).isPresent();
      problems.add(
          ConfigurationProblem.warning(
              isResource ? pool : new ObjectRef("v1", "ConfigMap", namespace, configMap, ""),
              isResource ? "spec.addresses" : "address-pools",
              "only BGP announces pool %s, so if %s is the nodes' subnet, hosts in it cannot reach the pool"
                  .formatted(pool.name(), routed.subnet()),
              isResource
                  ? routed.fix()
                  : "give the pool the protocol layer2, or addresses outside that subnet"));
    }
    return problems;
  }
}
