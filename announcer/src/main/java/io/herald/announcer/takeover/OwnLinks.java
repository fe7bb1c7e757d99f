package io.herald.announcer.takeover;

import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.plan.LinkSelection;
import io.herald.model.report.Fitness;
import java.util.List;
import java.util.Optional;

/**
 * Decides which addresses this node's interfaces can answer for.
 *
 * @param links the usable interfaces; until they are known every address is possible
 * @param leaving whether the speaker is about to stop and hands over its addresses
 */
public record OwnLinks(Optional<List<Link>> links, boolean leaving) {

  public static final OwnLinks UNKNOWN = new OwnLinks(Optional.empty(), false);

  public OwnLinks {
    links = links.map(List::copyOf);
  }

  public OwnLinks with(List<Link> now) {
    return new OwnLinks(Optional.of(now), leaving);
  }

  public OwnLinks asLeaving() {
    return new OwnLinks(links, true);
  }

  /** Whether an interface that the address would be announced on has its carrier. */
  public boolean hasCarrier(IpAddress address, LinkSelection selection) {
    return links.isEmpty() || carries(links.get(), address, selection);
  }

  /** Whether this node may take the address: it has a suitable interface and is not leaving. */
  public boolean mayTake(IpAddress address, LinkSelection selection) {
    return !leaving && suits(address, selection);
  }

  /**
   * Returns whether this node accepts a hand-over of the address. It ignores the plan, whose next
   * version may not have arrived. A node that is refused keeps answering and asks another.
   */
  public boolean accepts(IpAddress address, LinkSelection selection) {
    return hasCarrier(address, selection) && mayTake(address, selection);
  }

  private boolean suits(IpAddress address, LinkSelection selection) {
    return links.isEmpty() || anySuits(links.get(), address, selection);
  }

  /** What this node lacks now to carry the address's traffic. */
  Fitness fitness(IpAddress address, LinkSelection selection) {
    return links.map(known -> Fitness.of(known, selection, address)).orElse(Fitness.COMPLETE);
  }

  /** Whether one of {@code links} suits the address and has its carrier. */
  static boolean carries(List<Link> links, IpAddress address, LinkSelection selection) {
    LinkSelection primary = selection.primary(links, address);
    for (Link link : links) {
      if (link.carrier() && suits(link, address, primary)) {
        return true;
      }
    }
    return false;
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
