package io.herald.datapath.local;

import io.herald.datapath.kernel.Nft;
import io.herald.datapath.kernel.UnicastFilter;
import io.herald.datapath.kernel.host.Device;
import io.herald.datapath.kernel.script.Template;
import io.herald.datapath.local.script.MacRules;
import io.herald.datapath.local.verification.MacVerifier;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.noderules.VirtualMacIo;
import io.herald.model.noderules.VirtualMacUse;
import io.herald.model.plan.LinkSelection;
import io.herald.model.report.VirtualMacStatus;
import io.herald.runtime.threads.BackOff;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes this node receive the frames for the virtual MAC addresses of the IP addresses that it
 * announces.
 *
 * <p>A virtual MAC address belongs to one Service address and moves with it from node to node. The
 * node broadcasts a frame, called a beacon, from each of these MAC addresses at least once per
 * {@link #MAX_PAUSE}, and the nftables rules of the other nodes send it back ({@link MacRules}).
 * ARP and NDP replies name a virtual MAC address only after the beacons have shown that the network
 * delivers such frames. Until an interface has a test result, it accepts frames for the virtual MAC
 * addresses, but does not send from them. Not thread-safe.
 *
 * <p>If a node starts while all other nodes are down, it cannot test the network, and a switch may
 * still have a virtual MAC address on another port. Traffic to it is then lost until the switch's
 * entry expires. If a switch sends the frames to several ports, only the announcing node accepts
 * them. Clients that first resolve an address during a drain, or just after a speaker starts, learn
 * a node's real MAC address. After a Service stops asking for a virtual MAC address, the last
 * announcing node still accepts it for {@link MacRules#ACCEPTANCE}.
 */
public final class VirtualMacs {
  private static final Logger log = LoggerFactory.getLogger(VirtualMacs.class);

  /**
   * The pause between the broadcasts from virtual MAC addresses just after the set of those
   * addresses has changed. The pause then doubles until it reaches {@link #MAX_PAUSE}.
   */
  private static final Duration MIN_PAUSE = Duration.ofMillis(125);

  private static final Duration MAX_PAUSE = Duration.ofSeconds(2);

  private final Nft nft;
  private final VirtualMacIo wire;
  private final Map<UnicastFilter, Long> filters = new HashMap<>();
  private MacVerifier verifier = new MacVerifier();
  private Map<Device, List<MacAddress>> beacons = Map.of();
  private Map<Device, List<MacAddress>> accepted = Map.of();
  private final BackOff pauses = BackOff.exact(MIN_PAUSE, MAX_PAUSE);
  private long pause = MIN_PAUSE.toNanos();
  private long sentAt;
  private long readAt;

  /**
   * The last time at which any address needed a virtual MAC address, or empty once the nftables
   * table has been deleted. It begins as the startup time, so that a table left by an earlier
   * speaker is eventually deleted too.
   */
  private OptionalLong neededAt;

  public VirtualMacs(Nft nft, VirtualMacIo wire, long now) {
    this.nft = nft;
    this.wire = wire;
    neededAt = OptionalLong.of(now);
  }

  /**
   * Makes the next broadcast from each virtual MAC address due at once. Another node may have sent
   * from the same MAC address, and so have made the switches deliver its traffic there.
   */
  public void repeatBeacons() {
    pause = 0;
  }

  /**
   * Returns the nanoseconds until the next broadcast from the virtual MAC addresses is due, or
   * {@code Long.MAX_VALUE} if there is nothing to send.
   */
  public long nextBeaconsIn(long now) {
    return beacons.isEmpty() ? Long.MAX_VALUE : sentAt + pause - now;
  }

  /**
   * Loads the nftables rules that accept this node's virtual MAC addresses, and sends the
   * broadcasts from them that are due. Only then does it let ARP and NDP replies name those
   * addresses, so that no client sends to a MAC address that the node would ignore.
   *
   * @param wanted the IP addresses in the cluster that should have a virtual MAC address
   * @param holders for each IP address, the real MAC addresses of the nodes that report using its
   *     virtual MAC address
   */
  public VirtualMacStatus sync(
      Set<IpAddress> wanted,
      Map<IpAddress, Set<MacAddress>> holders,
      List<Link> interfaces,
      Map<String, Device> devices,
      long now)
      throws IOException, InterruptedException {
    removeFilters(usedAt -> hasExpired(usedAt, now));
    if (wanted.isEmpty() || devices.isEmpty()) {
      suspend();
      if (neededAt.isPresent() && hasExpired(neededAt.getAsLong(), now)) {
        remove();
      }
      return VirtualMacStatus.NONE;
    }
    neededAt = OptionalLong.of(now);
    boolean due = nextBeaconsIn(now) <= 0;
    if (due && pause > 0 && (verifier.results().isEmpty() || now - readAt >= MAX_PAUSE.toNanos())) {
      readEchoes(now);
    }
    VirtualMacUse use = new VirtualMacUse(wanted, verifier.results(), holders, interfaces);
    Map<Device, List<MacAddress>> owned = new HashMap<>();
    devices
        .values()
        .forEach(device -> owned.put(device, new ArrayList<>(List.of(MacRules.testMac(device)))));
    Map<IpAddress, MacAddress> inUse = new HashMap<>();
    Map<Device, List<MacAddress>> unverified = new HashMap<>();
    new TreeMap<>(wire.announcing(wanted))
        .forEach(
            (address, links) -> {
              MacAddress mac = VirtualMacUse.macOf(address);
              Device device = use.link(address, links).map(devices::get).orElse(null);
              if (device == null) {
                // It is not known yet whether this interface's network carries additional MAC
                // addresses, so accept frames for the virtual MAC address without sending from it.
                // A router may still have that address cached, and the test of the network never
                // finishes while no other node is running.
                LinkSelection primary = links.primary(interfaces, address);
                devices.values().stream()
                    .filter(candidate -> primary.includes(candidate.name()))
                    .forEach(
                        candidate ->
                            unverified
                                .computeIfAbsent(candidate, unused -> new ArrayList<>())
                                .add(mac));
              } else {
                owned.get(device).add(mac);
                if (use.isUsed(address, device.name(), links)) {
                  inUse.put(address, device.mac());
                }
              }
            });
    Map<Device, List<MacAddress>> next = new HashMap<>(owned);
    unverified.forEach(
        (device, macs) ->
            next.put(device, Stream.concat(owned.get(device).stream(), macs.stream()).toList()));
    if (due || !owned.equals(beacons) || !next.equals(accepted)) {
      accept(next, now);
      sendBeacons(owned, now);
    }
    wire.use(use);
    return new VirtualMacStatus("", use.links(), inUse);
  }

  private void readEchoes(long now) throws InterruptedException {
    readAt = now;
    try {
      verifier.evaluate(beacons, MacRules.parseEchoes(nft.list("netdev", MacRules.NAME, "echoes")));
    } catch (IOException e) {
      log.debug("the rules for virtual MAC addresses are gone, and are loaded again", e);
    }
  }

  private void accept(Map<Device, List<MacAddress>> next, long now)
      throws IOException, InterruptedException {
    nft.apply(MacRules.script(next) + MacRules.removal(accepted.keySet(), next.keySet()));
    next.forEach(
        (device, macs) -> {
          for (MacAddress mac : macs) {
            device
                .receivers()
                .values()
                .forEach(index -> addFilter(new UnicastFilter(index, mac), now));
          }
        });
    accepted = next;
  }

  private void sendBeacons(Map<Device, List<MacAddress>> owned, long now) {
    owned.forEach(
        (device, macs) -> {
          macs.forEach(mac -> wire.send(device.name(), MacRules.beacon(mac)));
          wire.send(device.name(), MacRules.beacon(device.mac()));
        });
    if (!owned.equals(beacons) || pause == 0) {
      pauses.reset();
    }
    pause = pauses.next().toNanos();
    beacons = owned;
    sentAt = now;
  }

  /**
   * Makes a network card receive the frames for a virtual MAC address. A failure is only logged: if
   * the card needs the filter entry, the test broadcasts do not come back, and the node keeps
   * announcing its real MAC address.
   */
  private void addFilter(UnicastFilter filter, long now) {
    try {
      if (filters.put(filter, now) == null) {
        filter.add();
      }
    } catch (IOException e) {
      log.debug("cannot add {}", filter, e);
    }
  }

  private void removeFilters(Predicate<Long> unused) {
    for (UnicastFilter filter : List.copyOf(filters.keySet())) {
      if (unused.test(filters.get(filter))) {
        filters.remove(filter);
        try {
          filter.remove();
        } catch (IOException e) {
          log.debug("cannot remove {}", filter, e);
        }
      }
    }
  }

  private static boolean hasExpired(long since, long now) {
    return now - since >= MacRules.ACCEPTANCE.toNanos();
  }

  /**
   * Makes ARP and NDP replies name the node's real MAC addresses again, and discards the test
   * results. The nftables rules stay, because clients may still have a virtual MAC address cached.
   */
  public void suspend() {
    wire.use(VirtualMacUse.NONE);
    beacons = Map.of();
    accepted = Map.of();
    verifier = new MacVerifier();
  }

  public void remove() throws IOException, InterruptedException {
    removeFilters(usedAt -> true);
    nft.apply(Template.deletion(Set.of(MacRules.TABLE)));
    neededAt = OptionalLong.empty();
  }
}
