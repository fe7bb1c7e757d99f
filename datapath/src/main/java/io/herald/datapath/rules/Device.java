package io.herald.datapath.rules;

import io.herald.model.net.MacAddress;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A network interface of this node to which nftables rules can be attached.
 *
 * @param bridgePorts the interface index of each port by its name, if the interface is a bridge
 */
public record Device(String name, int index, MacAddress mac, Map<String, Integer> bridgePorts) {
  public Device {
    bridgePorts = Collections.unmodifiableSortedMap(new TreeMap<>(bridgePorts));
  }

  public boolean isBridge() {
    return !bridgePorts.isEmpty();
  }

  /**
   * Returns an nftables script that attaches rules to the ingress hook of this interface. For a
   * bridge, the rules are attached to each port instead, because with {@code br_netfilter}
   * kube-proxy translates a packet before the bridge's own hook sees it.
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

  /**
   * Returns the names and indexes of the interfaces on which this device's frames arrive from the
   * network: the ports of a bridge, or otherwise the device itself.
   */
  public Map<String, Integer> receivers() {
    return isBridge() ? bridgePorts : Map.of(name, index);
  }

  boolean canBeNamed() {
    return canName(name) && bridgePorts.keySet().stream().allMatch(Device::canName);
  }

  /**
   * Returns whether an interface name can be written in an nftables script. It must be printable
   * ASCII without spaces or quotation marks, because nft's syntax has no way to escape a quotation
   * mark.
   */
  private static boolean canName(String device) {
    return device.chars().allMatch(c -> c > ' ' && c < 0x7f && c != '"');
  }
}
