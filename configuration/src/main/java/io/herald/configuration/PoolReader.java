package io.herald.configuration;

import io.herald.model.config.AddressPool;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.PoolNetwork;
import io.herald.model.config.ServiceAllocation;
import io.herald.model.meta.LabelSelector;
import io.herald.model.net.IpRange;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Reads the custom resource IPAddressPool. */
final class PoolReader {

  private PoolReader() {}

  /**
   * Parses and validates one IPAddressPool.
   *
   * @param entries receives the pool's address ranges, so that the caller can find overlapping
   *     pools
   * @param problems receives the problems of the pool's gateway annotation
   */
  static AddressPool pool(
      ResourceSource source,
      Fields spec,
      List<ConfigurationRules.Entry> entries,
      Consumer<ConfigurationProblem> problems) {
    String name = source.ref().name();
    PoolNetwork network = PoolNetworkReader.read(source, spec);
    List<IpRange> ranges =
        network.isUsed() && !spec.has("addresses")
            ? List.of()
            : AddressReader.ranges(source.ref(), name, spec, entries);
    PoolNetworkReader.checkRanges(network, ranges, spec);
    AddressPool pool =
        new AddressPool(
            name,
            source.labels(),
            ranges,
            spec.flag("autoAssign").orElse(true),
            spec.flag("avoidBuggyIPs").orElse(false),
            spec.map("serviceAllocation")
                .map(fields -> serviceAllocation(fields, source.asWritten())),
            GatewayReader.read(source, ranges, network, problems),
            network,
            Map.of(),
            source.permissions());
    return pool.withReservations(ReservationReader.read(source, pool, problems));
  }

  private static ServiceAllocation serviceAllocation(Fields fields, boolean strict) {
    long priority = fields.number("priority", Long.MIN_VALUE, Long.MAX_VALUE).orElse(0L);
    Set<String> namespaces = new HashSet<>(fields.distinctTexts("namespaces"));
    List<LabelSelector> namespaceSelectors = SelectorReader.distinct(fields, "namespaceSelectors");
    List<LabelSelector> serviceSelectors = SelectorReader.distinct(fields, "serviceSelectors");
    fields.reportUnknown(strict);
    boolean forEveryService =
        namespaces.isEmpty() && namespaceSelectors.isEmpty() && serviceSelectors.isEmpty();
    return new ServiceAllocation(
        priority,
        namespaces,
        namespaceSelectors,
        // Match every Service if serviceAllocation has no namespaces and no selectors, so that its
        // priority still applies.
        forEveryService ? List.of(LabelSelector.EVERYTHING) : serviceSelectors);
  }
}
