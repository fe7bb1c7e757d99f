package io.herald.model.config;

import io.herald.model.meta.LabelSelector;
import java.util.List;
import java.util.Set;

/**
 * Lets nodes announce the addresses of pools by ARP and NDP.
 *
 * @param pools names of pools; if {@code poolSelectors} is empty too, every pool
 * @param nodeSelectors the nodes that may announce; empty for every node
 * @param interfaces the interfaces to announce on; empty for all
 * @param serviceSelectors the Services it is for; empty for every Service
 * @param preferredNodes add to the score of matching nodes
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
   * A preference for some nodes.
   *
   * @param weight 1 to 100; the weights of matching preferences add up
   */
  public record PreferredNode(int weight, LabelSelector preference) {}
}
