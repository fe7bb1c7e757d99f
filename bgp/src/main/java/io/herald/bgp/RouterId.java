package io.herald.bgp;

import io.herald.model.net.IpAddress;
import java.net.Inet4Address;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.zip.CRC32;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Provides a BGP router ID for a node without IPv4, where FRR would use the invalid ID 0. */
final class RouterId {

  private static final Logger log = LoggerFactory.getLogger(RouterId.class);

  /**
   * The highest first octet of a generated router ID. Every router accepts an ID whose first octet
   * is from 1 to 126, because it is a valid host address.
   */
  private static final int FIRST_OCTETS = 126;

  private RouterId() {}

  /**
   * Returns a router ID derived from the node's name, or empty if the node has an IPv4 address that
   * FRR can use as its ID.
   */
  static Optional<IpAddress> fallback(String node) {
    try {
      boolean hasIpv4 =
          NetworkInterface.networkInterfaces()
              .flatMap(NetworkInterface::inetAddresses)
              .anyMatch(address -> address instanceof Inet4Address && !address.isLoopbackAddress());
      return hasIpv4 ? Optional.empty() : Optional.of(of(node));
    } catch (SocketException e) {
      log.debug("cannot list this node's addresses", e);
      return Optional.empty();
    }
  }

  /**
   * Returns a router ID that is a hash of the node's name, so that it survives restarts and is
   * unlikely to equal another node's.
   */
  static IpAddress of(String node) {
    CRC32 hash = new CRC32();
    hash.update(node.getBytes(StandardCharsets.UTF_8));
    long value = hash.getValue();
    return IpAddress.parse(
        "%d.%d.%d.%d"
            .formatted(
                1 + (value >> 24) % FIRST_OCTETS,
                value >> 16 & 255,
                value >> 8 & 255,
                value & 255));
  }
}
