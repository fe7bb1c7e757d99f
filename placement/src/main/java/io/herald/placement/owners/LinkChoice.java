package io.herald.placement.owners;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.plan.LinkSelection;
import java.util.Comparator;
import java.util.List;

/**
 * Chooses the interfaces on which a node announces an address.
 *
 * <p>If the L2Advertisements name interfaces, the node announces on all of them that are usable. If
 * they name none, it announces only on the interface whose subnet contains the address, because two
 * MAC addresses for one IP address confuse switches and clients. If there is no such interface, it
 * announces on all that support the address's IP family.
 */
final class LinkChoice {

  /**
   * Orders the interfaces whose subnets contain the address, the best first. The longest prefix
   * wins, as in the kernel's routing table, and then {@link Link#bestFirst} decides.
   */
  private static Comparator<Link> bestFor(IpAddress address) {
    return Comparator.comparingInt((Link link) -> -prefixLength(link, address))
        .thenComparing(Link.bestFirst(address.family()));
  }

  private LinkChoice() {}

  static boolean isUsable(Link link, IpAddress address) {
    return link.carrier() && link.supportsFamily(address.family());
  }

  /**
   * Returns the interfaces on which a node announces the address.
   *
   * @param usable the node's interfaces that are allowed, have a carrier and support the address's
   *     IP family; at least one
   * @param allowed the interfaces that the L2Advertisements allow
   * @param spread whether the address is to be spread. Spreading works on only one interface, so
   *     the one in the address's subnet is chosen even if the L2Advertisements name several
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
