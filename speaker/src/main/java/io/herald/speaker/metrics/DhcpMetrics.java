package io.herald.speaker.metrics;

import io.herald.dynamicpools.dhcp.DhcpClient;
import io.herald.model.config.DhcpLease;
import io.herald.model.net.IpAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Metrics for the DHCP leases of pools that get their addresses from a DHCP server. Every speaker
 * exports all leases, so the series remain while there is no allocator.
 */
public final class DhcpMetrics {
  private volatile List<DhcpClient.LeaseInPool> leases = List.of();

  public void update(List<DhcpClient.LeaseInPool> next) {
    leases = next;
  }

  public void register(Registrar registrar) {
    perLease(
        registrar,
        Catalogue.LEASE_EXPIRY,
        lease -> lease.grant().map(grant -> grant.expires().getEpochSecond()));
    perLease(
        registrar, Catalogue.LEASE_DURATION, lease -> lease.grant().map(DhcpLease.Grant::seconds));
    perLease(
        registrar,
        Catalogue.LEASE_FAILURES,
        lease -> Optional.of((long) lease.attempt().failures()));
  }

  private void perLease(
      Registrar registrar, Metric metric, Function<DhcpLease, Optional<Long>> read) {
    registrar.series(
        metric,
        series -> {
          for (DhcpClient.LeaseInPool known : leases) {
            DhcpLease lease = known.lease();
            read.apply(lease)
                .ifPresent(
                    value ->
                        series.add(
                            value.doubleValue(),
                            known.pool(),
                            lease.mac().toString(),
                            lease.address().map(IpAddress::toString).orElse("")));
          }
        });
  }
}
