package io.herald.bgp;

import io.herald.model.net.IpFamily;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32;

/** The names that identify Herald's parts in an FRR configuration that others may share. */
final class Markers {

  /** The prefix of route map names, BFD profile names and neighbor descriptions. */
  static final String HERALD = "herald";

  /** This empty peer group marks a BGP instance that Herald created. */
  static final String INSTANCE = "neighbor " + HERALD + " peer-group";

  /** The route map that denies all routes. */
  static final String INBOUND = HERALD + "-in";

  private static final int MAX_PROFILE_LENGTH = 63;

  private Markers() {}

  /** Returns the name of a neighbor's outbound route map. */
  static String outbound(String peer) {
    return HERALD + "-to-" + peer;
  }

  /** Returns the name of the route map that tags all prefixes with the same attributes. */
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
