package io.herald.announcer.takeover;

import io.herald.health.liveness.Downtime;
import io.herald.model.net.Cidr;
import io.herald.model.net.Link;
import io.herald.model.report.IpConnectivity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Debounces the state of this node's interfaces before the speaker reports it to the cluster. A new
 * carrier, IP address, route or interface is reported at once, but a lost one only after at least
 * {@link IpConnectivity#GRACE_PERIOD}. The allocator moves addresses according to these reports and
 * does not move them back, so even a brief loss would move them permanently. Brief losses add up,
 * though; see {@link Downtime}. Not thread-safe.
 */
public final class DebouncedLinks {

  private static final Comparator<Cidr> ORDER =
      Comparator.comparing(Cidr::address).thenComparing(Cidr::prefixLength);

  /**
   * Something of the interface {@code link} that can go missing: the interface itself, its carrier,
   * an IP address or a route.
   */
  private record Feature(String link, Object what) {}

  private enum LinkState {
    INTERFACE,
    CARRIER
  }

  private record Route(Cidr to) {}

  /**
   * The time at which each interface, carrier, IP address or route went missing, for those that are
   * still reported as present.
   */
  private final Map<Feature, Long> missingSince = new HashMap<>();

  private final Map<Feature, Downtime> earlierLosses = new HashMap<>();
  private Map<String, Link> reported = Map.of();
  private Duration tolerated = IpConnectivity.GRACE_PERIOD;

  /**
   * Sets an extra delay, on top of {@link IpConnectivity#GRACE_PERIOD}, before a lost interface,
   * carrier, IP address or route is reported.
   */
  public void delayLosses(Duration delay) {
    tolerated = IpConnectivity.GRACE_PERIOD.plus(delay);
  }

  /** Returns the interfaces to report, given their actual state at {@code now}. */
  public List<Link> update(List<Link> seen, long now) {
    Map<String, Link> next = new TreeMap<>();
    for (Link link : seen) {
      next.put(link.name(), debounce(link, Optional.ofNullable(reported.get(link.name())), now));
    }
    reported.forEach(
        (name, before) -> {
          if (!next.containsKey(name) && stillCounts(name, LinkState.INTERFACE, now)) {
            next.put(name, before);
          }
        });
    missingSince.keySet().removeIf(feature -> !next.containsKey(feature.link()));
    earlierLosses.values().removeIf(downtime -> downtime.expire(tolerated, now));
    reported = next;
    return List.copyOf(next.values());
  }

  /** Returns whether a loss is pending, so that the result of {@link #update} will soon change. */
  public boolean isWaiting() {
    return !missingSince.isEmpty();
  }

  private Link debounce(Link seen, Optional<Link> before, long now) {
    String name = seen.name();
    endWait(new Feature(name, LinkState.INTERFACE), now);
    boolean carrier =
        has(name, LinkState.CARRIER, seen.carrier(), before.filter(Link::carrier).isPresent(), now);
    List<Cidr> had = before.map(Link::subnets).orElse(List.of());
    List<Cidr> subnets =
        Stream.concat(seen.subnets().stream(), had.stream())
            .distinct()
            .filter(cidr -> has(name, cidr, seen.subnets().contains(cidr), had.contains(cidr), now))
            .sorted(ORDER)
            .toList();
    List<Cidr> unrouted = new ArrayList<>();
    for (Cidr subnet : seen.unrouted()) {
      boolean routed = before.filter(link -> !link.unrouted().contains(subnet)).isPresent();
      if (!has(name, new Route(subnet), false, routed, now)) {
        unrouted.add(subnet);
      }
    }
    List.copyOf(missingSince.keySet()).stream()
        .filter(feature -> feature.link().equals(name) && isBack(feature.what(), seen))
        .forEach(feature -> endWait(feature, now));
    return new Link(
        name,
        seen.index(),
        seen.mac(),
        carrier,
        seen.arp(),
        subnets,
        unrouted,
        seen.memberMacs(),
        seen.bypassed());
  }

  private static boolean isBack(Object what, Link seen) {
    return what instanceof Route route && !seen.unrouted().contains(route.to());
  }

  /**
   * Returns whether to report a carrier, IP address or route as present: it is present, or it went
   * missing too recently.
   *
   * @param has whether the interface really has it
   * @param counted whether it was reported as present last time
   */
  private boolean has(String link, Object what, boolean has, boolean counted, long now) {
    if (has) {
      endWait(new Feature(link, what), now);
      return true;
    }
    return counted && stillCounts(link, what, now);
  }

  private boolean stillCounts(String link, Object what, long now) {
    Feature feature = new Feature(link, what);
    long since = missingSince.computeIfAbsent(feature, unused -> now);
    if (!downtime(feature).proves(since, tolerated, now)) {
      return true;
    }
    endWait(feature, now);
    return false;
  }

  /** Ends the wait for something that was missing, and remembers how long it has lasted. */
  private void endWait(Feature feature, long now) {
    Long since = missingSince.remove(feature);
    if (since != null) {
      downtime(feature).add(since, now);
    }
  }

  private Downtime downtime(Feature feature) {
    return earlierLosses.computeIfAbsent(feature, unused -> new Downtime());
  }
}
