package io.herald.pools.dhcp;

import io.herald.actors.config.DhcpLease;
import io.herald.actors.net.MacAddress;
import io.herald.actors.snapshot.ServiceKey;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** How a lease appears to the DHCP server. Reservations depend on it, so it must never change. */
public final class LeaseIdentity {
  private static final long LOCALLY_ADMINISTERED = 0x0200_0000_0000L;
  private static final long MULTICAST = 0x0100_0000_0000L;

  /** A DNS label has 63 characters, of which the prefix and the MAC address take 20. */
  private static final int MAX_NAME_LENGTH = 43;

  private LeaseIdentity() {}

  /** Derives the MAC address of a Service's lease; {@code index} counts its leases from 0. */
  public static MacAddress mac(String cluster, String pool, ServiceKey service, int index) {
    String name = cluster + "\n" + pool + "\n" + service + "\n" + index;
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
