package io.herald.datapath.kernel.host;

import io.herald.model.net.MacAddress;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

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
