package io.herald.dynamicpools.prefix;

import io.herald.model.config.PoolNetwork;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.MacAddress;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The prefixes in an IPv6 router advertisement (RFC 4861, 4.2).
 *
 * @param router the sender's MAC address
 * @param defaultRouter whether the sender offers to be a default router, with a router lifetime
 *     above 0
 * @param preferred the on-link or autonomous /64 prefixes whose preferred lifetime is above 0
 */
public record RouterAdvertisement(MacAddress router, boolean defaultRouter, Set<Cidr> preferred) {
  /** The capture filter for the frames that {@link #parse} accepts. */
  public static final String FILTER = "icmp6 and ip6[40] = 134";

  private static final int IP = 14;
  private static final int ICMP = IP + 40;
  private static final int ROUTER_LIFETIME = ICMP + 6;
  private static final int OPTIONS = ICMP + 16;
  private static final int PREFIX_OPTION = 3;
  private static final int PREFIX_OPTION_LENGTH = 32;
  private static final int ON_LINK_OR_AUTONOMOUS = 0xc0;

  /**
   * Parses an Ethernet frame. Returns empty unless it is a well-formed router advertisement from
   * the local link, with a link-local source and a hop limit of 255.
   */
  public static Optional<RouterAdvertisement> parse(byte[] frame) {
    ByteBuffer in = ByteBuffer.wrap(frame);
    if (frame.length < OPTIONS || !hasValidHeaders(in)) {
      return Optional.empty();
    }
    int end = ICMP + in.getChar(IP + 4);
    Set<Cidr> preferred = new HashSet<>();
    int at = OPTIONS;
    while (at < end) {
      int length = at + 1 < end ? 8 * (frame[at + 1] & 0xff) : 0;
      if (length == 0 || at + length > end) {
        return Optional.empty();
      }
      if (frame[at] == PREFIX_OPTION && length == PREFIX_OPTION_LENGTH && isPreferred(in, at)) {
        preferred.add(PoolNetwork.Prefix.of(ipv6(in, at + 16)));
      }
      at += length;
    }
    return Optional.of(
        new RouterAdvertisement(
            MacAddress.of(frame, 6), in.getChar(ROUTER_LIFETIME) > 0, preferred));
  }

  private static boolean hasValidHeaders(ByteBuffer in) {
    int end = ICMP + in.getChar(IP + 4);
    boolean isAdvertisement =
        in.getChar(12) == 0x86dd && in.get(IP + 6) == 58 && in.getChar(ICMP) == 134 << 8;
    boolean isFromLink = (in.get(IP + 7) & 0xff) == 255 && ipv6(in, IP + 8).isLinkLocal();
    return isAdvertisement && isFromLink && end >= OPTIONS && end <= in.limit();
  }

  private static boolean isPreferred(ByteBuffer in, int option) {
    int validSeconds = in.getInt(option + 4);
    int preferredSeconds = in.getInt(option + 8);
    return in.get(option + 2) == PoolNetwork.Prefix.LENGTH
        && (in.get(option + 3) & ON_LINK_OR_AUTONOMOUS) != 0
        && preferredSeconds != 0
        && Integer.compareUnsigned(preferredSeconds, validSeconds) <= 0;
  }

  private static IpAddress ipv6(ByteBuffer in, int at) {
    return new IpAddress(IpFamily.IPV6, in.getLong(at), in.getLong(at + 8));
  }
}
