package io.herald.allocator.explain;

import io.herald.allocator.allocation.PoolIndex;
import io.herald.model.config.AddressPool;
import io.herald.model.config.PoolPermission;
import io.herald.model.net.IpAddress;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.owners.Unannounced;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Reports the Services that keep addresses which their pool would not give them now. There is one
 * problem for each pool and permission, because one edit of the pool ends it.
 */
final class MissingPermissions {

  private MissingPermissions() {}

  static Stream<Problem> of(DecisionPass pass) {
    var pools =
        new PoolIndex(
            pass.snapshot().configuration().map(known -> known.pools()).orElse(List.of()),
            Map.of());
    return Stream.concat(
        problems(
            pools,
            PoolPermission.SEVERAL_ADDRESSES,
            "several addresses",
            pass.allocation().addressesByService().entrySet().stream()
                .filter(entry -> hasSeveralOfOneFamily(entry.getValue()))),
        problems(
            pools,
            PoolPermission.FOREIGN_ADDRESSES,
            "foreign addresses",
            pass.allocation().foreignAddresses().entrySet().stream()));
  }

  private static boolean hasSeveralOfOneFamily(List<IpAddress> addresses) {
    return addresses.size() > 1
        && addresses.stream().map(IpAddress::family).distinct().count() < addresses.size();
  }

  private static Stream<Problem> problems(
      PoolIndex pools,
      PoolPermission permission,
      String what,
      Stream<Map.Entry<ServiceKey, List<IpAddress>>> holders) {
    Map<String, SortedSet<ServiceKey>> byPool = new TreeMap<>();
    holders.forEach(
        holder ->
            holder.getValue().stream()
                .flatMap(address -> pools.covering(address).stream())
                .filter(pool -> !pool.permissions().grants(permission, holder.getKey().namespace()))
                .map(AddressPool::name)
                .forEach(
                    pool ->
                        byPool
                            .computeIfAbsent(pool, unused -> new TreeSet<>())
                            .add(holder.getKey())));
    return byPool.entrySet().stream()
        .map(
            entry ->
                Problem.warning(
                    ProblemCode.KEPT_WITHOUT_PERMISSION,
                    "IPAddressPool " + entry.getKey(),
                    "it does not allow %s to these Services, which keep theirs but would not get them again: %s"
                        .formatted(
                            what,
                            Unannounced.names(
                                entry.getValue().stream().map(ServiceKey::toString).toList())),
                    permission.grant(entry.getKey(), "their namespaces")
                        + "; otherwise remove the request from the Services"));
  }
}
