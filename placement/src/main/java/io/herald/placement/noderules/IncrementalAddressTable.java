package io.herald.placement.noderules;

import io.herald.model.net.IpAddress;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.table.Table;
import io.herald.placement.incremental.AddressIndex;
import io.herald.placement.incremental.Differences;
import io.herald.placement.incremental.PassCheck;
import io.herald.placement.spread.SpreadInput;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps the {@link NodeRulesAddressTable} up to date by computing only the entries whose inputs
 * have changed. The entries of one part of the table compete for its space, so a part that lacks
 * space is computed as a whole. Not thread-safe.
 */
public final class IncrementalAddressTable {
  /** The inputs of the previous update. */
  private record Last(SpreadInput input, Set<IpAddress> virtual) {}

  private final PassCheck check;
  private final AddressIndex holding = new AddressIndex();
  private final SortedMap<IpAddress, NodeRulesAddress> entries = new TreeMap<>();
  private final Map<IpAddress, Integer> demands = new HashMap<>();
  private final long[] demandOfPart = new long[Table.PARTS];
  private Optional<Last> last = Optional.empty();
  private List<NodeRulesAddress> table = List.of();

  public IncrementalAddressTable(PassCheck check) {
    this.check = check;
  }

  /**
   * Returns what the speakers' nftables rules need to know about each announced address, sorted by
   * address. An entry that has not changed stays the same object.
   *
   * @param virtual the addresses that get a virtual MAC address
   */
  public List<NodeRulesAddress> update(SpreadInput input, Set<IpAddress> virtual) {
    Set<IpAddress> changed = indexChanges(input);
    Optional<Last> comparable =
        last.filter(
            before ->
                input.snapshot().differsOnlyInServices(before.input().snapshot())
                    && input.speakers().equals(before.input().speakers()));
    last = Optional.of(new Last(input, virtual));
    comparable.ifPresent(before -> smallPass(before, input, virtual, changed));
    if (comparable.isEmpty() || check.isDue()) {
      List<NodeRulesAddress> small = table;
      compute(input, virtual, addresses(input).collect(Collectors.toSet()));
      comparable.ifPresent(
          before -> check.compare("node rules", Set.copyOf(small), Set.copyOf(table)));
    }
    return table;
  }

  /** Updates the index, and returns the old and new addresses of the Services that have changed. */
  private Set<IpAddress> indexChanges(SpreadInput input) {
    ClusterSnapshot before =
        last.map(known -> known.input().snapshot()).orElse(ClusterSnapshot.EMPTY);
    Set<IpAddress> changed = new HashSet<>();
    for (ServiceKey service : input.snapshot().changedServices(before)) {
      List<IpAddress> old = ingress(before, service);
      List<IpAddress> current = ingress(input.snapshot(), service);
      holding.update(service, old, current);
      changed.addAll(old);
      changed.addAll(current);
    }
    return changed;
  }

  private static List<IpAddress> ingress(ClusterSnapshot snapshot, ServiceKey service) {
    return Optional.ofNullable(snapshot.services().get(service))
        .map(Service::ingress)
        .orElse(List.of());
  }

  private void smallPass(
      Last before, SpreadInput input, Set<IpAddress> virtual, Set<IpAddress> changed) {
    changed.addAll(Differences.between(before.input().plan(), input.plan()));
    changed.addAll(Differences.between(before.virtual(), virtual));
    Differences.between(before.input().routed(), input.routed())
        .forEach(route -> changed.add(route.address()));
    Set<Integer> crowded = crowdedParts(changed);
    compute(input, virtual, changed);
    crowded.addAll(crowdedParts(changed));
    if (!crowded.isEmpty()) {
      compute(
          input,
          virtual,
          addresses(input)
              .filter(address -> crowded.contains(Table.partOf(address)))
              .collect(Collectors.toSet()));
    }
  }

  private Set<Integer> crowdedParts(Set<IpAddress> addresses) {
    return addresses.stream()
        .map(Table::partOf)
        .filter(part -> demandOfPart[part] > NodeRulesAddressTable.MAX_PER_PART)
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** Returns the addresses that have an entry, or need one. */
  private Stream<IpAddress> addresses(SpreadInput input) {
    return Stream.concat(
        Stream.of(entries.keySet(), input.plan().assignments().keySet()).flatMap(Set::stream),
        input.routed().stream().map(RoutedAddress::address));
  }

  private void compute(SpreadInput input, Set<IpAddress> virtual, Set<IpAddress> addresses) {
    if (addresses.isEmpty()) {
      return;
    }
    var builder = new NodeRulesAddressTable(input, virtual, addresses, holding::services);
    Map<IpAddress, NodeRulesAddress> computed =
        builder.entries().stream()
            .collect(Collectors.toMap(NodeRulesAddress::address, entry -> entry));
    boolean changed = false;
    for (IpAddress address : addresses) {
      demandOfPart[Table.partOf(address)] +=
          builder.demands().getOrDefault(address, 0) - demands.getOrDefault(address, 0);
      demands.compute(address, (same, old) -> builder.demands().get(address));
      if (!Objects.equals(computed.get(address), entries.get(address))) {
        entries.compute(address, (same, old) -> computed.get(address));
        changed = true;
      }
    }
    if (changed) {
      table = List.copyOf(entries.values());
    }
  }
}
