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
 * For which addresses a speaker's ARP and NDP frames name a virtual MAC address.
 *
 * @param wanted the addresses that should have one
 * @param links whether the network passes foreign MAC addresses, for each interface with a result
 * @param holders for each address, the interfaces of other nodes that use its virtual MAC address
 * @param interfaces the node's own interfaces
 */
public record VirtualMacUse(
    Set<IpAddress> wanted,
    Map<String, Boolean> links,
    Map<IpAddress, Set<MacAddress>> holders,
    List<Link> interfaces) {
  public static final VirtualMacUse NONE =
      new VirtualMacUse(Set.of(), Map.of(), Map.of(), List.of());

  /** The locally administered MAC address of an address. It must be the same in every release. */
  public static MacAddress macOf(IpAddress address) {
    // Addresses that differ only in their last 40 bits never collide.
    long prefix = (address.high() * 31 + (address.low() >>> 40)) * 0x9e37_79b9_7f4a_7c15L >>> 24;
    return new MacAddress(
        address.isIpv4()
            ? 0x4a48_0000_0000L | (address.low() & 0xffff_ffffL)
            : 0x4e00_0000_0000L | ((prefix ^ address.low()) & 0xff_ffff_ffffL));
  }

  /** The interface that carries the MAC address. It is only one, since two may share a segment. */
  public Optional<String> link(IpAddress address, LinkSelection announced) {
    return links.keySet().stream()
        .filter(announced.primary(interfaces, address)::includes)
        .min(Comparator.naturalOrder());
  }

  /** Whether this node uses it on an interface, if it announces the address on these. */
  public boolean isUsed(IpAddress address, String link, LinkSelection announced) {
    return wanted.contains(address)
        && links.getOrDefault(link, false)
        && link(address, announced).equals(Optional.of(link));
  }

  /** Whether the node with this MAC address uses it. */
  public boolean isUsedBy(IpAddress address, MacAddress holder) {
    return wanted.contains(address) && holders.getOrDefault(address, Set.of()).contains(holder);
  }
}
