package io.herald.datapath.features;

import io.herald.datapath.Nft;
import io.herald.datapath.netlink.UnicastFilter;
import io.herald.datapath.rules.Device;
import io.herald.datapath.rules.MacRules;
import io.herald.datapath.rules.MacVerifier;
import io.herald.datapath.rules.Ruleset;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.noderules.MacWire;
import io.herald.model.noderules.VirtualMacUse;
import io.herald.model.plan.LinkSelection;
import io.herald.model.report.VirtualMacStatus;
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
 * Accepts the virtual MAC addresses of this node's addresses, and sends their beacons. Not
 * thread-safe.
 */
final class VirtualMacs {
  private static final Logger log = LoggerFactory.getLogger(VirtualMacs.class);

  /** After a change, the pause between beacons doubles from the first of these to the second. */
  private static final Duration MIN_PAUSE = Duration.ofMillis(125);

  private static final Duration MAX_PAUSE = Duration.ofSeconds(2);

  private final Nft nft;
  private final MacWire wire;
  private final Map<UnicastFilter, Long> filters = new HashMap<>();
  private MacVerifier proof = new MacVerifier();
  private Map<Device, List<MacAddress>> beacons = Map.of();
  private Map<Device, List<MacAddress>> accepted = Map.of();
  private long pause = MIN_PAUSE.toNanos();
  private long sentAt;
  private long readAt;

  /**
   * When the rules were last needed; empty once they are deleted. An earlier speaker may have left
   * some.
   */
  private OptionalLong neededAt;

  VirtualMacs(Nft nft, MacWire wire, long now) {
    this.nft = nft;
    this.wire = wire;
    neededAt = OptionalLong.of(now);
  }

  /** Sends the next beacons at once, because another node may have drawn the traffic to itself. */
  void repeatBeacons() {
    pause = 0;
  }

  /** The nanoseconds until the next beacons are due. */
  long nextBeaconsIn(long now) {
    return beacons.isEmpty() ? Long.MAX_VALUE : sentAt + pause - now;
  }

  /** Makes one round. Clients are told a MAC address only after its rules are loaded. */
  VirtualMacStatus sync(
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
    if (due && pause > 0 && (proof.results().isEmpty() || now - readAt >= MAX_PAUSE.toNanos())) {
      readEchoes(now);
    }
    VirtualMacUse use = new VirtualMacUse(wanted, proof.results(), holders, interfaces);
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
                // A node without a running peer never gets a result, but a router may still know
                // the address.
                LinkSelection primary = links.primary(interfaces, address);
                devices.values().stream()
                    .filter(each -> primary.includes(each.name()))
                    .forEach(
                        each ->
                            unverified.computeIfAbsent(each, unused -> new ArrayList<>()).add(mac));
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
      proof.evaluate(beacons, MacRules.parseEchoes(nft.list(MacRules.NAME, "echoes")));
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
    pause =
        owned.equals(beacons) && pause > 0
            ? Math.min(2 * pause, MAX_PAUSE.toNanos())
            : MIN_PAUSE.toNanos();
    beacons = owned;
    sentAt = now;
  }

  /** If the card needs the entry and refuses it, the beacons do not come back. */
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
   * Announces the node's own MAC addresses again. The rules stay for clients that do not notice.
   */
  void suspend() {
    wire.use(VirtualMacUse.NONE);
    beacons = Map.of();
    accepted = Map.of();
    proof = new MacVerifier();
  }

  void remove() throws IOException, InterruptedException {
    removeFilters(usedAt -> true);
    nft.apply(Ruleset.deletion(Set.of(MacRules.TABLE)));
    neededAt = OptionalLong.empty();
  }
}
