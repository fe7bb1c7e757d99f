package io.herald.commands.report;

import io.herald.commands.cli.Output;
import io.herald.kubernetes.access.Tree;
import io.herald.model.json.Records;
import io.herald.model.snapshot.Service;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The rows that {@code status} and {@code explain} show for pools that follow the network. */
public final class NetworkRows {
  private final List<Tree> pools;

  /** Reads the pools from the allocator's section of {@code /state}. */
  public NetworkRows(Tree allocator) {
    pools = allocator.objects("pools");
  }

  public List<Map<String, Object>> leases() {
    return leases(lease -> true);
  }

  /** Returns the leases that a Service uses or waits for. */
  public List<Map<String, Object>> leases(Service service) {
    List<String> addresses = Records.texts(service.ingress());
    return leases(
        lease ->
            lease.text("service").equals(service.key().toString())
                || addresses.contains(lease.text("address")));
  }

  private List<Map<String, Object>> leases(Predicate<Tree> wanted) {
    return pools.stream()
        .flatMap(pool -> leasesOf(pool).filter(wanted).map(lease -> row(pool, lease)))
        .toList();
  }

  private static Map<String, Object> row(Tree pool, Tree lease) {
    return Output.row(
        "leaseFor", lease.text("service"),
        "pool", pool.text("pool"),
        "address", lease.text("address"),
        "mac", lease.text("mac"),
        "server", lease.text("server"),
        "expires", lease.text("expires"));
  }

  public List<Map<String, Object>> prefixes() {
    return pools.stream()
        .filter(pool -> !pool.at("network").text("ipv6Prefix").isEmpty())
        .map(
            pool ->
                Output.row(
                    "pool", pool.text("pool"), "ipv6Prefix", pool.at("network").text("ipv6Prefix")))
        .toList();
  }

  private static Stream<Tree> leasesOf(Tree pool) {
    return pool.at("network").objects("leases").stream();
  }
}
