package io.herald.model.noderules;

import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.LinkSelection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Determines for which Service addresses a speaker's ARP and NDP frames contain a virtual MAC
 * address instead of the interface's own. A virtual MAC address moves with its Service address from
 * node to node, so that clients' caches stay valid.
 *
 * @param wanted the Service addresses that should have a virtual MAC address
 * @param links for each interface that has been tested, whether its network passes frames for MAC
 *     addresses other than the interface's own
 * @param holders for each Service address, the real MAC addresses of the other nodes that announce
 *     it with its virtual MAC address
 * @param interfaces this node's own interfaces
 */
public record VirtualMacUse(
    Set<IpAddress> wanted,
    Map<String, Boolean> links,
    Map<IpAddress, Set<MacAddress>> holders,
    List<Link> interfaces) {
  public static final VirtualMacUse NONE =
      new VirtualMacUse(Set.of(), Map.of(), Map.of(), List.of());

  /**
   * Returns the virtual MAC address of a Service address. It is a locally administered address that
   * every node computes by itself, so the computation must be the same in every release.
   */
  public static MacAddress macOf(IpAddress address) {
    // For IPv6, hash the first 88 bits and XOR the result with the last 40. Addresses that differ
    // only in their last 40 bits therefore never get the same MAC address.
    long prefix = (address.high() * 31 + (address.low() >>> 40)) * 0x9e37_79b9_7f4a_7c15L >>> 24;
    return new MacAddress(
        address.isIpv4()
            ? 0x4a48_0000_0000L | (address.low() & 0xffff_ffffL)
            : 0x4e00_0000_0000L | ((prefix ^ address.low()) & 0xff_ffff_ffffL));
  }

  /**
   * Returns the interface on which this node may use the virtual MAC address of a Service address.
   * Only one of the interfaces in {@code announced} is chosen, because two of them may be on the
   * same network segment. One in the address's subnet is preferred.
   */
  public Optional<String> link(IpAddress address, LinkSelection announced) {
    return links.keySet().stream()
        .filter(announced.primary(interfaces, address)::includes)
        .min(Comparator.naturalOrder());
  }

  /**
   * Returns whether this node uses the virtual MAC address of a Service address on the interface
   * {@code link}.
   *
   * @param announced all interfaces on which this node announces the address
   */
  public boolean isUsed(IpAddress address, String link, LinkSelection announced) {
    return wanted.contains(address)
        && links.getOrDefault(link, false)
        && link(address, announced).equals(Optional.of(link));
  }

  /**
   * Returns whether another node, whose real MAC address is {@code holder}, announces the Service
   * address with its virtual MAC address.
   */
  public boolean isUsedBy(IpAddress address, MacAddress holder) {
    return wanted.contains(address) && holders.getOrDefault(address, Set.of()).contains(holder);
  }
}
