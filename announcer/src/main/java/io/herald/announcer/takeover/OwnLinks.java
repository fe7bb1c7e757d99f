package io.herald.announcer.takeover;

import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.plan.LinkSelection;
import io.herald.model.report.IpConnectivity;
import java.util.List;
import java.util.Optional;

/**
 * This node's interfaces, which determine the addresses that it can answer for.
 *
 * @param links the usable interfaces, or empty until they are known. Until then every address is
 *     assumed to have a suitable interface
 * @param leaving whether the speaker is about to stop and hands over its addresses
 */
public record OwnLinks(Optional<List<Link>> links, boolean leaving) {

  public static final OwnLinks UNKNOWN = new OwnLinks(Optional.empty(), false);

  public OwnLinks {
    links = links.map(List::copyOf);
  }

  public OwnLinks with(List<Link> next) {
    return new OwnLinks(Optional.of(next), leaving);
  }

  public OwnLinks asLeaving() {
    return new OwnLinks(links, true);
  }

  /** Returns whether an interface on which the address would be announced has a carrier. */
  public boolean hasCarrier(IpAddress address, LinkSelection selection) {
    return links.isEmpty() || selection.hasCarrier(links.get(), address);
  }

  /**
   * Returns whether this node may take the address: the speaker is not about to stop, and a
   * selected interface supports the address's IP family.
   */
  public boolean mayTake(IpAddress address, LinkSelection selection) {
    return !leaving && suits(address, selection);
  }

  /**
   * Returns whether this node accepts a hand-over of the address. Only its interfaces and its
   * shutdown matter, because the plan that names this node may not have arrived yet. After a
   * refusal, the old owner keeps answering and asks again or asks another node.
   */
  public boolean accepts(IpAddress address, LinkSelection selection) {
    return hasCarrier(address, selection) && mayTake(address, selection);
  }

  private boolean suits(IpAddress address, LinkSelection selection) {
    return links.isEmpty() || anySuits(links.get(), address, selection);
  }

  /**
   * Returns what this node lacks to carry the address's traffic: an IP address in its subnet, a
   * route to that subnet, or a default route.
   */
  IpConnectivity connectivity(IpAddress address, LinkSelection selection) {
    return links
        .map(known -> IpConnectivity.of(known, selection, address))
        .orElse(IpConnectivity.COMPLETE);
  }

  private static boolean anySuits(List<Link> links, IpAddress address, LinkSelection selection) {
    for (Link link : links) {
      if (suits(link, address, selection)) {
        return true;
      }
    }
    return false;
  }

  private static boolean suits(Link link, IpAddress address, LinkSelection selection) {
    return selection.includes(link.name()) && link.supportsFamily(address.family());
  }
}
