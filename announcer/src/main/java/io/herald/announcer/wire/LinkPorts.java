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
 * Keeps a {@link LinkCapture} open for each usable interface that {@code LinkMonitor} finds, and
 * manages its multicast groups and capture filter.
 *
 * <p>Only {@link #openPorts} and {@link #groups} may be called outside the monitor's thread.
 */
final class LinkPorts implements AutoCloseable {

  /** Changes of the open interfaces. Called on the monitor's thread. */
  interface Events {

    /**
     * The set of interfaces or their state changed.
     *
     * @param ready those that have to announce again: opened, carrier back, a bond's failover, new
     *     hardware or link-local address
     * @param removed those that were closed
     */
    void changed(List<Link> links, List<LinkCapture> ready, List<LinkCapture> removed);

    /** An interface stopped capturing without being closed. Called on its capture thread. */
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

  /** Returns the open interfaces. */
  Collection<LinkCapture> open() {
    return openPorts.values();
  }

  /** Returns a live view of the joined groups. */
  Collection<IpAddress> groups() {
    return Collections.unmodifiableSet(groups.keySet());
  }

  /** Opens and closes interfaces to match the scan. Returns whether all usable ones are open. */
  boolean reconcile(LinkScanner.Scan scan) {
    Map<String, LinkCapture> next = new TreeMap<>();
    List<LinkCapture> ready = new ArrayList<>();
    boolean complete = true;
    for (Link link : scan.links()) {
      LinkCapture port = openPorts.get(link.name());
      if (port != null && port.link().index() == link.index()) {
        // After a bond's failover, switches still send its frames to the former member.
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

  /** Applies an interface's new state. Returns whether it has to announce again. */
  private boolean update(LinkCapture port, Link link) {
    Link old = port.link();
    port.update(link);
    boolean carrierBack = link.carrier() && !old.carrier();
    boolean ready =
        carrierBack || !link.mac().equals(old.mac()) || !linkLocal(link).equals(linkLocal(old));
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

  /** Closes an interface that stopped capturing; the next scan opens it again. */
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

  /** Sets the preferred filter, which is used while it covers every captured address. */
  void prefer(CaptureFilter newFilter) {
    preferredFilter = newFilter;
    uncoveredAddresses.clear();
    captureCounts.keySet().stream()
        .filter(address -> !preferredFilter.covers(address))
        .forEach(uncoveredAddresses::add);
    applyFilter();
  }

  private void applyFilter() {
    CaptureFilter wide = uncoveredAddresses.isEmpty() ? preferredFilter : CaptureFilter.BROAD;
    if (!wide.equals(filter)) {
      filter = wide;
      openPorts.values().forEach(port -> port.filter(wide));
    }
  }

  /** Captures frames about {@code address} until a matching call of {@link #ignore}. */
  void listenFor(IpAddress address) {
    if (captureCounts.merge(address, 1, Integer::sum) > 1) {
      return;
    }
    if (!preferredFilter.covers(address)) {
      uncoveredAddresses.add(address);
      applyFilter();
    }
    if (!address.isIpv4()) {
      // Addresses may share a group, because it contains only their last 24 bits.
      IpAddress group = NeighborDiscovery.solicitedNodeGroup(address);
      if (groups.merge(group, 1, Integer::sum) == 1) {
        openPorts.values().forEach(port -> join(port, group));
      }
    }
  }

  /** Undoes one {@link #listenFor}. */
  void ignore(IpAddress address) {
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

  /** Returns whether the count is still positive. */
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
   * Joins every group again and drops the old memberships, which the kernel may have discarded
   * silently with the interface's IPv6 state.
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
