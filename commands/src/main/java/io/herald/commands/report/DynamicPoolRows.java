package io.herald.commands.report;

import io.herald.commands.cli.Output;
import io.herald.model.json.Records;
import io.herald.model.snapshot.Service;
import io.herald.model.state.AllocatorSection;
import io.herald.model.state.AllocatorSection.Lease;
import io.herald.model.state.AllocatorSection.PoolEntry;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Builds the table rows in which {@code status} and {@code explain} show the DHCP leases and the
 * IPv6 prefixes of pools that get their addresses from the network.
 */
public final class DynamicPoolRows {
  private final List<PoolEntry> pools;

  public DynamicPoolRows(AllocatorSection allocator) {
    pools = allocator.pools();
  }

  public List<Map<String, Object>> leases() {
    return leases(lease -> true);
  }

  /** Returns a row for each DHCP lease that a Service uses or waits for. */
  public List<Map<String, Object>> leases(Service service) {
    List<String> addresses = Records.texts(service.ingress());
    return leases(
        lease ->
            lease.service().equals(service.key().toString())
                || addresses.contains(lease.address()));
  }

  private List<Map<String, Object>> leases(Predicate<Lease> wanted) {
    return pools.stream()
        .flatMap(
            pool -> pool.network().leases().stream().filter(wanted).map(lease -> row(pool, lease)))
        .toList();
  }

  private static Map<String, Object> row(PoolEntry pool, Lease lease) {
    return Output.row(
        "leaseFor", lease.service(),
        "pool", pool.pool(),
        "address", lease.address(),
        "mac", lease.mac(),
        "server", lease.server(),
        "expires", lease.expires());
  }

  public List<Map<String, Object>> prefixes() {
    return pools.stream()
        .filter(pool -> !pool.network().ipv6Prefix().isEmpty())
        .map(pool -> Output.row("pool", pool.pool(), "ipv6Prefix", pool.network().ipv6Prefix()))
        .toList();
  }
}
