package io.herald.model.config;

import io.herald.model.meta.LabelSelector;
import java.util.List;
import java.util.Set;

/**
 * An L2Advertisement, which lets nodes announce the addresses of some pools by ARP and NDP.
 *
 * @param pools the names of the pools. If this and {@code poolSelectors} are both empty, all pools
 *     are selected
 * @param nodeSelectors selects the nodes that may announce the addresses; empty for every node
 * @param interfaces the names of the interfaces to announce on; empty for no restriction
 * @param serviceSelectors selects the Services whose addresses are announced; empty for every
 *     Service
 * @param preferredNodes weighted preferences for the owner of an address
 */
public record L2Advertisement(
    String name,
    Set<String> pools,
    List<LabelSelector> poolSelectors,
    List<LabelSelector> nodeSelectors,
    Set<String> interfaces,
    List<LabelSelector> serviceSelectors,
    List<PreferredNode> preferredNodes) {

  public L2Advertisement {
    pools = Set.copyOf(pools);
    poolSelectors = List.copyOf(poolSelectors);
    nodeSelectors = List.copyOf(nodeSelectors);
    interfaces = Set.copyOf(interfaces);
    serviceSelectors = List.copyOf(serviceSelectors);
    preferredNodes = List.copyOf(preferredNodes);
  }

  public boolean covers(AddressPool pool) {
    return pool.isSelectedBy(pools, poolSelectors);
  }

  /**
   * A preference for the nodes that match a label selector. When the allocator chooses the owner of
   * an address, it prefers the nodes with the highest sum of matching weights.
   *
   * @param weight a number from 1 to 100
   */
  public record PreferredNode(int weight, LabelSelector preference) {}
}
