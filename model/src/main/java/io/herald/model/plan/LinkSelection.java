package io.herald.model.plan;

import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The interfaces of a node on which an address is announced.
 *
 * @param all whether every usable interface is selected. If so, {@code names} is empty
 */
public record LinkSelection(boolean all, SortedSet<String> names) {

  public static final LinkSelection ALL = new LinkSelection(true, new TreeSet<>());

  public LinkSelection {
    names = Collections.unmodifiableSortedSet(new TreeSet<>(names));
    if (all && !names.isEmpty()) {
      throw new IllegalArgumentException(
          "a selection of all interfaces must not list names: " + names);
    }
  }

  public static LinkSelection of(Iterable<String> names) {
    TreeSet<String> sorted = new TreeSet<>();
    names.forEach(sorted::add);
    return new LinkSelection(false, sorted);
  }

  public boolean includes(String name) {
    return all || names.contains(name);
  }

  /**
   * Returns those of the selected interfaces whose subnet contains the address. Most clients are in
   * that subnet, so the other interfaces are no substitute for these. The selection is returned
   * unchanged if it names fewer than two interfaces, or none in that subnet.
   */
  public LinkSelection primary(List<Link> links, IpAddress address) {
    if (names.size() < 2) {
      return this;
    }
    List<String> onLink =
        links.stream()
            .filter(link -> includes(link.name()) && link.isOnLink(address))
            .map(Link::name)
            .toList();
    return onLink.isEmpty() ? this : of(onLink);
  }

  /** Returns whether one of these interfaces is selected for the address, and has a carrier. */
  public boolean hasCarrier(List<Link> links, IpAddress address) {
    LinkSelection primary = primary(links, address);
    for (Link link : links) {
      if (link.carrier()
          && primary.includes(link.name())
          && link.supportsFamily(address.family())) {
        return true;
      }
    }
    return false;
  }

  @Override
  public String toString() {
    return all ? "all" : String.join(",", names);
  }
}
