package io.herald.model.config;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The ranges of one configuration's pools, indexed by address. */
public final class PoolsByAddress {

  /** One range of a pool. */
  public record Part(IpRange range, AddressPool pool) {}

  private final NavigableMap<IpAddress, Part> byFirstAddress = new TreeMap<>();

  /** Indexes the given pools, whose ranges must not overlap. */
  public PoolsByAddress(List<AddressPool> pools) {
    for (AddressPool pool : pools) {
      pool.ranges().forEach(range -> byFirstAddress.put(range.first(), new Part(range, pool)));
    }
  }

  /**
   * Returns the pool whose ranges contain {@code address}, even if {@code avoidBuggyIPs} keeps the
   * pool from allocating it.
   */
  public Optional<AddressPool> covering(IpAddress address) {
    return Optional.ofNullable(byFirstAddress.floorEntry(address))
        .map(Map.Entry::getValue)
        .filter(part -> part.range().contains(address))
        .map(Part::pool);
  }

  /** Returns the pools' ranges that overlap {@code range}, in the order of their addresses. */
  public List<Part> overlapping(IpRange range) {
    IpAddress below = byFirstAddress.floorKey(range.first());
    IpAddress from = below == null ? range.first() : below;
    return byFirstAddress.subMap(from, true, range.last(), true).values().stream()
        .filter(part -> part.range().overlaps(range))
        .toList();
  }
}
