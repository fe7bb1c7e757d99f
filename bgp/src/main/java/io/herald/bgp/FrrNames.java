package io.herald.bgp;

import io.herald.model.net.IpFamily;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32;

/**
 * The names and lines by which Herald recognizes its own configuration in an FRR that others may
 * use too. Herald treats every route map and BFD profile whose name begins with {@code herald-} as
 * its own, and removes it when it is unused.
 */
final class FrrNames {

  /**
   * The prefix of the names of Herald's route maps and BFD profiles, and of the descriptions of its
   * neighbors.
   */
  static final String HERALD = "herald";

  /**
   * The line that marks a BGP instance as created by Herald. It defines a peer group without
   * members, which has no effect.
   */
  static final String INSTANCE_MARKER = "neighbor " + HERALD + " peer-group";

  /**
   * The name of the route map that denies all routes. It is the default inbound filter of Herald's
   * neighbors.
   */
  static final String INBOUND = HERALD + "-in";

  private static final int MAX_PROFILE_LENGTH = 63;

  private FrrNames() {}

  static String outbound(String peer) {
    return HERALD + "-to-" + peer;
  }

  /**
   * Returns the name of a route map that sets a tag, such as {@code herald-17}. All prefixes with
   * the same BGP attributes use the same {@code number}; see {@link RouteMaps}.
   */
  static String tagging(int number) {
    return HERALD + "-" + number;
  }

  static String bfdProfile(String name) {
    String full = HERALD + "-" + name;
    return full.length() <= MAX_PROFILE_LENGTH
        ? full
        : full.substring(0, MAX_PROFILE_LENGTH - 9) + "-" + checksum(full);
  }

  static String instance(long asn, String vrf) {
    return "router bgp " + asn + (vrf.isEmpty() ? "" : " vrf " + vrf);
  }

  static String addressFamily(IpFamily family) {
    return "address-family " + (family == IpFamily.IPV4 ? "ipv4" : "ipv6") + " unicast";
  }

  static String checksum(String text) {
    return "%08x".formatted(crc(text));
  }

  static long crc(String text) {
    CRC32 crc = new CRC32();
    crc.update(text.getBytes(StandardCharsets.UTF_8));
    return crc.getValue();
  }
}
