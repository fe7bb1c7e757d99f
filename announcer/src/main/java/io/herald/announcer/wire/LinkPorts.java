package io.herald.announcer.wire;

import io.herald.announcer.arpndp.FramePort;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.packets.capture.CaptureFilter;
import io.herald.packets.frame.NeighborDiscovery;
import io.herald.packets.link.GroupMembership;
import io.herald.packets.link.LinkScanner;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.pcap4j.core.PcapNativeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link LinkCapture}, called a port here, open for each usable network interface that
 * {@code LinkMonitor} finds. The class also keeps the multicast groups and the capture filter of
 * all ports up to date.
 *
 * <p>Only {@link #openPorts} and {@link #groups} may be called outside the thread of {@code
 * LinkMonitor}.
 */
final class LinkPorts implements AutoCloseable {

  interface Events {

    /**
     * Called on the thread of {@code LinkMonitor} after the open interfaces or their state may have
     * changed.
     *
     * @param links the state of all open interfaces
     * @param ready the interfaces that have to announce their addresses again, because they were
     *     just opened, regained their carrier, got a new MAC or link-local address, or use a bond
     *     that failed over
     * @param removed the interfaces that were closed
     */
    void changed(List<Link> links, List<LinkCapture> ready, List<LinkCapture> removed);

    /**
     * Called on an interface's capture thread when its capture has ended without being closed, for
     * example because the interface was deleted.
     */
    void died(LinkCapture port);
  }

  private static final Logger log = LoggerFactory.getLogger(LinkPorts.class);

  private final boolean promiscuous;
  private final BiConsumer<FramePort, byte[]> onFrame;
  private final Events events;
  private final WireProblems problems;
  private final Map<LinkCapture, GroupMembership> memberships = new HashMap<>();
  private final Map<IpAddress, Integer> groups = new ConcurrentHashMap<>();
  private final Map<IpAddress, Integer> captureCounts = new HashMap<>();
  private final Set<IpAddress> uncoveredAddresses = new HashSet<>();
  private Map<String, List<String>> activeMembers = Map.of();
  private CaptureFilter preferredFilter = CaptureFilter.BROAD;
  private CaptureFilter filter = CaptureFilter.BROAD;
  private volatile Map<String, LinkCapture> openPorts = Map.of();

  LinkPorts(
      boolean promiscuous,
      BiConsumer<FramePort, byte[]> onFrame,
      Events events,
      WireProblems problems) {
    this.promiscuous = promiscuous;
    this.onFrame = onFrame;
    this.events = events;
    this.problems = problems;
  }

  Collection<LinkCapture> openPorts() {
    return openPorts.values();
  }

  /**
   * Returns a live view of the IPv6 solicited-node groups that are joined on every open interface.
   */
  Collection<IpAddress> groups() {
    return Collections.unmodifiableSet(groups.keySet());
  }

  /**
   * Opens a capture on each usable interface of {@code scan}, and closes the captures on all other
   * interfaces. Returns false if a usable interface could not be opened.
   */
  boolean reconcile(LinkScanner.Scan scan) {
    Map<String, LinkCapture> next = new TreeMap<>();
    List<LinkCapture> ready = new ArrayList<>();
    boolean complete = true;
    for (Link link : scan.links()) {
      LinkCapture port = openPorts.get(link.name());
      if (port != null && port.link().index() == link.index()) {
        // Announce again if the active member of a bond has changed, because until then switches
        // keep sending the bond's traffic to the former member.
        boolean failedOver =
            !Objects.equals(activeMembers.get(link.name()), scan.activeMembers().get(link.name()));
        if (update(port, link) || failedOver) {
          ready.add(port);
        }
        next.put(link.name(), port);
      } else {
        complete &= openPort(link, next, ready);
      }
    }
    activeMembers = scan.activeMembers();
    List<LinkCapture> removed =
        openPorts.values().stream().filter(p -> !next.containsValue(p)).toList();
    openPorts = Map.copyOf(next);
    removed.forEach(this::closePort);
    ready.forEach(moved -> next.values().forEach(port -> port.forgetSegmentOf(moved)));
    problems.retainInterfaces(scan.links().stream().map(Link::name).collect(Collectors.toSet()));
    problems.noUsableInterface(next.isEmpty(), scan.unusable());
    problems.unreadable(scan.unreadable());
    events.changed(next.values().stream().map(LinkCapture::link).toList(), ready, removed);
    return complete;
  }

  /**
   * Stores an interface's new state. Returns whether the interface has to announce its addresses
   * again, because it has regained its carrier, has a new MAC or link-local address, or has gained
   * or lost the route to its subnet.
   */
  private boolean update(LinkCapture port, Link link) {
    Link old = port.link();
    port.update(link);
    boolean carrierBack = link.carrier() && !old.carrier();
    boolean ready =
        carrierBack
            || !link.mac().equals(old.mac())
            || !linkLocal(link).equals(linkLocal(old))
            || !link.bypassed().equals(old.bypassed());
    if (ready) {
      renewGroups(port);
    }
    return ready;
  }

  private static List<IpAddress> linkLocal(Link link) {
    return link.subnets().stream()
        .map(subnet -> subnet.address())
        .filter(IpAddress::isLinkLocal)
        .toList();
  }

  private boolean openPort(Link link, Map<String, LinkCapture> next, List<LinkCapture> ready) {
    try {
      LinkCapture port =
          new LinkCapture(
              link, promiscuous, LinkCapture.BUFFER_BYTES, filter, onFrame, events::died);
      next.put(link.name(), port);
      ready.add(port);
      memberships.put(port, new GroupMembership(link.index()));
      groups.keySet().forEach(group -> join(port, group));
      problems.interfaceOpened(link.name());
      log.atInfo().addKeyValue("link", link.name()).addKeyValue("mac", link.mac()).log("listening");
      return true;
    } catch (PcapNativeException e) {
      problems.interfaceFailed(link.name(), String.valueOf(e.getMessage()));
      return false;
    }
  }

  private void closePort(LinkCapture port) {
    port.close();
    GroupMembership membership = memberships.remove(port);
    if (membership != null) {
      membership.close();
    }
    log.atInfo().addKeyValue("link", port.name()).log("interface closed");
  }

  /**
   * Closes an interface whose capture has ended unexpectedly. The next scan opens the interface
   * again if it is still usable.
   */
  void closeFailed(LinkCapture port) {
    if (openPorts.get(port.name()) == port) {
      Map<String, LinkCapture> next = new TreeMap<>(openPorts);
      next.remove(port.name());
      openPorts = Map.copyOf(next);
      closePort(port);
      events.changed(
          next.values().stream().map(LinkCapture::link).toList(), List.of(), List.of(port));
    }
  }

  /**
   * Sets the capture filter that is derived from the pools. The interfaces use it as long as it
   * covers every address that was passed to {@link #listenFor}, and otherwise capture all ARP and
   * NDP frames.
   */
  void preferFilter(CaptureFilter newFilter) {
    if (newFilter.equals(preferredFilter)) {
      return;
    }
    preferredFilter = newFilter;
    uncoveredAddresses.clear();
    captureCounts.keySet().stream()
        .filter(address -> !preferredFilter.covers(address))
        .forEach(uncoveredAddresses::add);
    applyFilter();
  }

  private void applyFilter() {
    CaptureFilter effective = uncoveredAddresses.isEmpty() ? preferredFilter : CaptureFilter.BROAD;
    if (!effective.equals(filter)) {
      filter = effective;
      openPorts.values().forEach(port -> port.filter(effective));
    }
  }

  /**
   * Makes all interfaces receive the ARP or NDP frames for {@code address}, by widening the capture
   * filter if necessary and, for IPv6, joining the solicited-node group. Calls are counted, and
   * each is undone by one call of {@link #stopListeningFor}.
   */
  void listenFor(IpAddress address) {
    if (captureCounts.merge(address, 1, Integer::sum) > 1) {
      return;
    }
    if (!preferredFilter.covers(address)) {
      uncoveredAddresses.add(address);
      applyFilter();
    }
    if (!address.isIpv4()) {
      // Count the addresses that need the solicited-node group, and join it for the first.
      // Addresses share a group if their last 24 bits are equal.
      IpAddress group = NeighborDiscovery.solicitedNodeGroup(address);
      if (groups.merge(group, 1, Integer::sum) == 1) {
        openPorts.values().forEach(port -> join(port, group));
      }
    }
  }

  /**
   * Undoes one call of {@link #listenFor}. After the last one, the capture filter and the multicast
   * groups no longer have to include {@code address}.
   */
  void stopListeningFor(IpAddress address) {
    if (!captureCounts.containsKey(address) || decrement(captureCounts, address)) {
      return;
    }
    if (uncoveredAddresses.remove(address)) {
      applyFilter();
    }
    if (!address.isIpv4()) {
      IpAddress group = NeighborDiscovery.solicitedNodeGroup(address);
      if (!decrement(groups, group)) {
        memberships.values().forEach(membership -> membership.leave(group));
        problems.groupLeft(group);
      }
    }
  }

  /**
   * Decrements the reference count of {@code key}, and removes it at zero. Returns whether the
   * count is still positive.
   */
  private static boolean decrement(Map<IpAddress, Integer> counts, IpAddress key) {
    return counts.computeIfPresent(key, (k, count) -> count > 1 ? count - 1 : null) != null;
  }

  private void join(LinkCapture port, IpAddress group) {
    GroupMembership membership = memberships.get(port);
    if (membership != null) {
      try {
        membership.join(group);
        problems.groupJoined(port.name(), group);
      } catch (IOException e) {
        problems.groupRefused(port.name(), group, String.valueOf(e.getMessage()));
      }
    }
  }

  /**
   * Joins every multicast group on an interface again with new sockets, and then closes the old
   * ones. The kernel may have discarded the old memberships silently, for example when IPv6 was
   * disabled on the interface.
   */
  private void renewGroups(LinkCapture port) {
    GroupMembership old = memberships.put(port, new GroupMembership(port.link().index()));
    groups.keySet().forEach(group -> join(port, group));
    if (old != null) {
      old.close();
    }
  }

  @Override
  public void close() {
    Collection<LinkCapture> last = openPorts.values();
    openPorts = Map.of();
    last.forEach(this::closePort);
  }
}
