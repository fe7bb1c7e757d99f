package io.herald.allocator.placement;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.plan.LinkSelection;
import java.util.Comparator;
import java.util.List;

/**
 * Chooses the interfaces of a node that announce an address. Those that an advertisement names all
 * do. Otherwise, if one has the address in its subnet, only that one does: two hardware addresses
 * for one address confuse switches and clients.
 */
final class LinkChoice {

  /** The most specific subnet wins, as in the kernel's routes; then the oldest interface. */
  private static Comparator<Link> bestFor(IpAddress address) {
    return Comparator.comparingInt((Link link) -> -prefixLength(link, address))
        .thenComparingInt(Link::index);
  }

  private LinkChoice() {}

  static boolean isUsable(Link link, IpAddress address) {
    return link.carrier() && link.supportsFamily(address.family());
  }

  /**
   * Selects the interfaces to announce on.
   *
   * @param usable the node's allowed and usable interfaces, at least one
   * @param allowed the interfaces that the advertisements allow
   * @param spread whether the address is to be spread, which works on only one interface
   */
  static LinkSelection select(
      List<Link> usable, LinkSelection allowed, IpAddress address, boolean spread) {
    LinkSelection every =
        allowed.all()
            ? LinkSelection.ALL
            : LinkSelection.of(usable.stream().map(Link::name).toList());
    if (!allowed.all() && !spread) {
      return every;
    }
    return usable.stream()
        .filter(link -> link.isOnLink(address))
        .min(bestFor(address))
        .map(link -> LinkSelection.of(List.of(link.name())))
        .orElse(every);
  }

  private static int prefixLength(Link link, IpAddress address) {
    return link.subnets().stream()
        .filter(subnet -> subnet.contains(address))
        .mapToInt(Cidr::prefixLength)
        .max()
        .orElse(-1);
  }
}
