package io.herald.datapath.rules;

import io.herald.model.net.MacAddress;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * An interface on which the traffic for announced addresses arrives.
 *
 * @param bridgePorts the index of each port by its name, if the interface is a bridge
 */
public record Device(String name, int index, MacAddress mac, Map<String, Integer> bridgePorts) {
  public Device {
    bridgePorts = Collections.unmodifiableSortedMap(new TreeMap<>(bridgePorts));
  }

  public boolean isBridge() {
    return !bridgePorts.isEmpty();
  }

  /**
   * A script that puts rules into the ingress hook. With {@code br_netfilter}, kube-proxy
   * translates a packet before the bridge's own hook sees it, so the ports are hooked instead.
   */
  String chains(String table, int priority, String rules) {
    return receivers().entrySet().stream()
        .map(
            port ->
                Template.chain(
                    chainName(table, port.getValue()),
                    "ingress device \"%s\" priority %d".formatted(port.getKey(), priority),
                    rules))
        .collect(Collectors.joining());
  }

  static String chainName(String table, int index) {
    return table + " ingress_" + index;
  }

  /** The index of each interface that receives this one's frames from the network, by name. */
  public Map<String, Integer> receivers() {
    return isBridge() ? bridgePorts : Map.of(name, index);
  }

  boolean canBeNamed() {
    return canName(name) && bridgePorts.keySet().stream().allMatch(Device::canName);
  }

  /** nft's syntax has no escape for a quotation mark. */
  private static boolean canName(String device) {
    return device.chars().allMatch(c -> c > ' ' && c < 0x7f && c != '"');
  }
}
