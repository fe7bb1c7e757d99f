package io.herald.configuration;

import io.herald.model.config.AddressPool;
import io.herald.model.config.Configuration;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.L2Advertisement;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds overlaps between the address ranges of pools, and compares two configurations to detect
 * changes that should be delayed, such as the removal of addresses.
 */
public final class ConfigurationRules {

  private ConfigurationRules() {}

  /**
   * Finds address ranges that overlap, within one pool or across pools.
   *
   * @return an error for each range that overlaps a lower one; at most {@link
   *     Problems#MAX_PROBLEMS}
   */
  static List<ConfigurationProblem> overlaps(List<Entry> entries) {
    return overlaps(entries, object -> false);
  }

  /**
   * Returns an error for each overlap between address ranges. If only one of the two pools has
   * {@code changed}, the error is reported for that pool.
   */
  static List<ConfigurationProblem> overlaps(List<Entry> entries, Predicate<ObjectRef> changed) {
    return pairs(entries).stream()
        .limit(Problems.MAX_PROBLEMS)
        .map(
            pair ->
                changed.test(pair.earlier().object()) && !changed.test(pair.later().object())
                    ? overlap(pair.earlier(), pair.later())
                    : overlap(pair.later(), pair.earlier()))
        .toList();
  }

  /**
   * Returns every object that has an address range which overlaps another range. Unlike the list of
   * errors, this set is not limited in size.
   */
  static Set<ObjectRef> overlapping(List<Entry> entries) {
    return pairs(entries).stream()
        .flatMap(pair -> Stream.of(pair.later().object(), pair.earlier().object()))
        .collect(Collectors.toSet());
  }

  private record Overlap(Entry later, Entry earlier) {}

  private static List<Overlap> pairs(List<Entry> entries) {
    List<Entry> sorted =
        entries.stream()
            .sorted(Comparator.comparing(Entry::range).thenComparing(Entry::field))
            .toList();
    List<Overlap> pairs = new ArrayList<>();
    Entry widest = null;
    for (Entry entry : sorted) {
      if (widest != null && widest.range().overlaps(entry.range())) {
        pairs.add(new Overlap(entry, widest));
      }
      if (widest == null || widest.range().last().compareTo(entry.range().last()) < 0) {
        widest = entry;
      }
    }
    return pairs;
  }

  private static ConfigurationProblem overlap(Entry entry, Entry other) {
    String where =
        entry.object().equals(other.object())
            ? other.field() + " (pool \"" + other.pool() + "\")"
            : other.field() + " of " + other.object();
    return new ConfigurationProblem(
            entry.object(),
            entry.field(),
            "%s of pool \"%s\" overlaps %s in %s"
                .formatted(entry.range(), entry.pool(), other.range(), where),
            "leave the shared addresses in one of them")
        .conflictingWith(other.object());
  }

  /**
   * One range from a pool's {@code addresses}, with its origin.
   *
   * @param object the IPAddressPool or ConfigMap that contains the range
   * @param field the range's path in that object, such as {@code spec.addresses[1]}
   */
  record Entry(ObjectRef object, String pool, String field, IpRange range) {}

  /**
   * Returns whether {@code after} lacks an address that {@code before} has, or no longer announces
   * one of its pools on layer 2. BGP advertisements are not compared.
   */
  public static boolean losesSomething(Configuration before, Configuration after) {
    return losesAddresses(before, after)
        || before.pools().stream().anyMatch(pool -> losesNetworkAddresses(pool, after))
        || losesAnnouncing(before, after);
  }

  /**
   * Returns whether a pool that gets its addresses from DHCP or from the network's IPv6 prefix may
   * lose some in the new configuration. Those addresses are not listed in the pool's spec, so
   * deleting the pool or changing any of its {@code dhcp} or {@code ipv6Prefix} settings counts as
   * a loss.
   */
  static boolean losesNetworkAddresses(AddressPool old, Configuration after) {
    return old.network().isUsed()
        && after
            .pool(old.name())
            .filter(next -> next.network().withState(old.network().state()).equals(old.network()))
            .isEmpty();
  }

  private static boolean losesAddresses(Configuration before, Configuration after) {
    NavigableMap<IpAddress, IpRange> kept = new TreeMap<>();
    merged(after.pools().stream().flatMap(pool -> pool.ranges().stream()).toList())
        .forEach(range -> kept.put(range.first(), range));
    return before.pools().stream()
        .flatMap(pool -> pool.ranges().stream())
        .anyMatch(range -> !isWithin(range, kept.floorEntry(range.first())));
  }

  private static boolean isWithin(
      IpRange range, Map.@Nullable Entry<IpAddress, IpRange> candidate) {
    return candidate != null
        && candidate.getValue().contains(range.first())
        && candidate.getValue().contains(range.last());
  }

  /** Merges overlapping and adjacent ranges. */
  static List<IpRange> merged(List<IpRange> ranges) {
    List<IpRange> merged = new ArrayList<>();
    for (IpRange range : ranges.stream().sorted().toList()) {
      IpRange last = merged.isEmpty() ? null : merged.get(merged.size() - 1);
      if (last != null && touches(last, range)) {
        IpAddress end = last.last().compareTo(range.last()) < 0 ? range.last() : last.last();
        merged.set(merged.size() - 1, new IpRange(last.first(), end));
      } else {
        merged.add(range);
      }
    }
    return merged;
  }

  static List<IpRange> without(List<IpRange> ranges, List<IpRange> holes) {
    List<IpRange> rest = ranges;
    for (IpRange hole : holes) {
      if (rest.stream().anyMatch(hole::overlaps)) {
        rest =
            rest.stream()
                .flatMap(
                    range -> range.overlaps(hole) ? range.without(hole).stream() : Stream.of(range))
                .toList();
      }
    }
    return rest;
  }

  private static boolean touches(IpRange lower, IpRange upper) {
    return lower.overlaps(upper)
        || (lower.family() == upper.family()
            && !lower.last().equals(IpAddress.last(lower.family()))
            && lower.last().next().equals(upper.first()));
  }

  /**
   * Returns whether {@code after} has a new pool that no advertisement covers. Callers delay such a
   * change, because the advertisement is usually created a moment later.
   */
  static boolean gainsUnannouncedPool(Optional<Configuration> before, Configuration after) {
    Set<String> known = new HashSet<>(announcedOnLayer2(after));
    before.ifPresent(old -> old.pools().forEach(pool -> known.add(pool.name())));
    return after.pools().stream()
        .filter(pool -> !known.contains(pool.name()))
        .anyMatch(pool -> after.bgp().advertisements().stream().noneMatch(ad -> ad.covers(pool)));
  }

  private static boolean losesAnnouncing(Configuration before, Configuration after) {
    return !announcedOnLayer2(after).containsAll(announcedOnLayer2(before));
  }

  /**
   * Returns the names of the pools that an L2Advertisement covers. Pools that are listed by name
   * are looked up in a set, because there may be thousands of advertisements.
   */
  private static Set<String> announcedOnLayer2(Configuration configuration) {
    Set<String> named = new HashSet<>();
    List<L2Advertisement> others = new ArrayList<>();
    for (L2Advertisement ad : configuration.l2Advertisements()) {
      named.addAll(ad.pools());
      if (ad.pools().isEmpty() || !ad.poolSelectors().isEmpty()) {
        others.add(ad);
      }
    }
    return configuration.pools().stream()
        .filter(
            pool -> named.contains(pool.name()) || others.stream().anyMatch(ad -> ad.covers(pool)))
        .map(AddressPool::name)
        .collect(Collectors.toSet());
  }
}
