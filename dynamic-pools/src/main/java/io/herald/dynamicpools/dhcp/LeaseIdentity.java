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
 * Derives the MAC addresses and host names under which one pool's leases appear to the DHCP server.
 * Users create reservations for these MAC addresses, so the derivation must never change.
 */
public record LeaseIdentity(String cluster, String pool) {
  private static final long LOCALLY_ADMINISTERED = 0x0200_0000_0000L;
  private static final long MULTICAST = 0x0100_0000_0000L;

  /**
   * The maximum length of the Service's name and namespace within a lease's host name. A DNS label
   * has at most 63 characters, of which "herald-", another hyphen and the MAC address take 20.
   */
  private static final int MAX_NAME_LENGTH = 43;

  /**
   * Returns the identity of a pool's leases. The cluster is identified by {@code
   * spec.dhcp.clusterID}, or else by the UID of the Service {@code default/kubernetes}, so that two
   * clusters on one LAN get different MAC addresses.
   */
  public static LeaseIdentity of(AddressPool pool, ClusterSnapshot snapshot) {
    String configured = pool.network().dhcp().map(PoolNetwork.Dhcp::clusterId).orElse("");
    Service api = snapshot.services().get(ServiceKey.API_SERVER);
    return new LeaseIdentity(
        configured.isEmpty() && api != null ? api.uid() : configured, pool.name());
  }

  /**
   * Returns the MAC addresses that a new lease for this Service may have, in order of preference.
   * The caller takes the first one that no lease has yet.
   */
  public Stream<MacAddress> candidates(Service service) {
    return Stream.concat(
        shared(service).stream(),
        IntStream.rangeClosed(0, PoolNetwork.Dhcp.MAX_LEASES)
            .mapToObj(index -> mac(service.key(), index)));
  }

  /**
   * Returns a predicate that matches the leases that were requested for this Service, or for its
   * sharing key.
   */
  public Predicate<DhcpLease> leasesOf(Service service) {
    Optional<MacAddress> shared = shared(service);
    String name = service.key().toString();
    return lease -> lease.service().equals(name) || shared.equals(Optional.of(lease.mac()));
  }

  /**
   * Returns the MAC address for the Service's sharing key, or empty if it has no key. The Service's
   * name and namespace play no role, because Services in any namespace can share an address.
   */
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

  /**
   * Returns the host name that is sent with a lease, in the form {@code herald-NAME-NAMESPACE-MAC}.
   * DHCP servers put this name into DNS, and the MAC address keeps it from clashing with another
   * host's.
   */
  static String hostName(DhcpLease lease) {
    ServiceKey service = ServiceKey.parse(lease.service());
    String name = (service.name() + "-" + service.namespace()).replaceAll("[^a-z0-9-]", "-");
    return "herald-%s-%012x"
        .formatted(
            name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH)), lease.mac().value());
  }
}
