package io.herald.dynamicpools.dhcp;

import io.herald.model.config.AddressPool;
import io.herald.model.config.DhcpLease;
import io.herald.model.config.PoolNetwork;
import io.herald.model.net.MacAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * How one pool's leases appear to the DHCP server. Reservations depend on it, so it must never
 * change.
 */
public record LeaseIdentity(String cluster, String pool) {
  private static final long LOCALLY_ADMINISTERED = 0x0200_0000_0000L;
  private static final long MULTICAST = 0x0100_0000_0000L;

  /** A DNS label has 63 characters, of which the prefix and the MAC address take 20. */
  private static final int MAX_NAME_LENGTH = 43;

  /** Without a {@code clusterID}, the UID of the API server's own Service tells clusters apart. */
  public static LeaseIdentity of(AddressPool pool, ClusterSnapshot snapshot) {
    String configured = pool.network().dhcp().map(PoolNetwork.Dhcp::clusterId).orElse("");
    Service api = snapshot.services().get(ServiceKey.API_SERVER);
    return new LeaseIdentity(
        configured.isEmpty() && api != null ? api.uid() : configured, pool.name());
  }

  /** Returns the MAC addresses for a Service's leases, of which it takes the first unused one. */
  public Stream<MacAddress> candidates(Service service) {
    return Stream.concat(
        shared(service).stream(),
        IntStream.rangeClosed(0, PoolNetwork.Dhcp.MAX_LEASES)
            .mapToObj(index -> mac(service.key(), index)));
  }

  /** Matches the leases that were requested for this Service, or for its sharing key. */
  public Predicate<DhcpLease> leasesOf(Service service) {
    Optional<MacAddress> shared = shared(service);
    String name = service.key().toString();
    return lease -> lease.service().equals(name) || shared.equals(Optional.of(lease.mac()));
  }

  /** Services of any namespace can share an address, so only the key counts. */
  private Optional<MacAddress> shared(Service service) {
    return Optional.of(service.sharingKey())
        .filter(key -> !key.isEmpty())
        .map(key -> hash("shared\n" + key));
  }

  MacAddress mac(ServiceKey service, int index) {
    return hash(service + "\n" + index);
  }

  private MacAddress hash(String owner) {
    String name = cluster + "\n" + pool + "\n" + owner;
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8));
      return new MacAddress((MacAddress.of(hash, 0).value() | LOCALLY_ADMINISTERED) & ~MULTICAST);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JVM has SHA-256", e);
    }
  }

  /** Servers put this name into DNS. It ends in the MAC address, so no other host has it. */
  static String hostName(DhcpLease lease) {
    ServiceKey service = ServiceKey.parse(lease.service());
    String name = (service.name() + "-" + service.namespace()).replaceAll("[^a-z0-9-]", "-");
    return "herald-%s-%012x"
        .formatted(
            name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH)), lease.mac().value());
  }
}
