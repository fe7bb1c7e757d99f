package io.herald.packets.capture;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.StringJoiner;
import java.util.TreeSet;

/**
 * The kernel's packet filter for the capture of ARP and NDP on an interface. It passes the ARP and
 * NDP frames whose sender or target address is in a pool, the replies to this speaker's probes of
 * other nodes, and the TCP replies of the forwarding check. The filter is built from the pools
 * rather than from the addresses that this node announces, so that a takeover does not have to wait
 * for a new filter.
 *
 * <p>The filter may pass too much but never too little, because {@code ArpNdpResponder} checks each
 * frame again. For example, an IPv6 range is widened to the common prefix of its first and last
 * address.
 *
 * @param ranges the address ranges of the pools, sorted and without overlaps; if the list is empty,
 *     all ARP and NDP frames pass
 */
public record CaptureFilter(List<IpRange> ranges) {

  /**
   * The filter that passes all ARP and NDP frames. It is used while the pools are unknown, and if
   * they have too many ranges to list in a filter.
   */
  public static final CaptureFilter BROAD = new CaptureFilter(List.of());

  /**
   * The largest number of address ranges that one filter lists. A kernel filter is limited to 4,096
   * instructions, and libpcap runs a longer one in user space.
   */
  private static final int MAX_RANGES = 128;

  // These constants locate the fields of an ARP packet in libpcap's filter syntax, and those of an
  // ICMPv6 message that follows an IPv6 header without extension headers.
  private static final String ARP_SENDER = "arp[14:4]";
  private static final String ARP_TARGET = "arp[24:4]";
  private static final String IS_NDP = "ip6[6] = 58 and (ip6[40] = 135 or ip6[40] = 136)";
  private static final int IPV6_SOURCE = 8;

  /**
   * The filter expression for replies to this speaker's ARP and NDP probes of other nodes: all ARP
   * replies, and neighbor advertisements to a link-local address. These replies need an expression
   * of their own because the nodes' addresses are not in a pool.
   */
  private static final String NEIGHBOR_REPLIES =
      "(arp[6:2] = 2)" + " or (ip6[6] = 58 and ip6[40] = 136 and ip6[24:2] = 0xfe80)";

  /**
   * The filter expression for replies to the forwarding check: TCP segments that have SYN or RST
   * set and are sent to one of the check's source ports ({@link ProbePorts}).
   */
  private static final String PROBE_REPLIES =
      "(ip and tcp[13] & 6 != 0 and %s) or (ip6[6] = 6 and ip6[53] & 6 != 0 and %s)"
          .formatted(
              between("tcp[2:2]", ProbePorts.FIRST, ProbePorts.LAST),
              between("ip6[42:2]", ProbePorts.FIRST, ProbePorts.LAST));

  private static final int IPV6_DESTINATION = 24;
  private static final int NDP_TARGET = 48;

  public static CaptureFilter of(Collection<IpRange> pools) {
    List<IpRange> merged = new ArrayList<>();
    for (IpRange range : new TreeSet<>(pools)) {
      IpRange last = merged.isEmpty() ? null : merged.get(merged.size() - 1);
      if (last != null && last.overlaps(range)) {
        IpAddress end = last.last().compareTo(range.last()) >= 0 ? last.last() : range.last();
        merged.set(merged.size() - 1, new IpRange(last.first(), end));
      } else {
        merged.add(range);
      }
    }
    return merged.size() > MAX_RANGES ? BROAD : new CaptureFilter(List.copyOf(merged));
  }

  /** Returns whether the filter passes the ARP and NDP frames from or for {@code address}. */
  public boolean covers(IpAddress address) {
    return ranges.isEmpty() || ranges.stream().anyMatch(range -> range.contains(address));
  }

  /**
   * Returns the filter in libpcap's syntax.
   *
   * <p>The expression does not use the keyword {@code inbound}, so the caller has to exclude
   * outgoing frames by setting the direction of the capture handle. After a filter is replaced,
   * libpcap filters the next frame in user space, where it cannot tell the direction, and {@code
   * inbound} would make it drop that frame.
   */
  public String expression() {
    if (ranges.isEmpty()) {
      return "arp or (" + IS_NDP + ") or " + PROBE_REPLIES;
    }
    StringJoiner arp = new StringJoiner(" or ");
    StringJoiner ndp = new StringJoiner(" or ");
    for (IpRange range : ranges) {
      if (range.first().isIpv4()) {
        arp.add(between(ARP_SENDER, range)).add(between(ARP_TARGET, range));
      } else {
        ndp.add(inPrefix(NDP_TARGET, range))
            .add(inPrefix(IPV6_SOURCE, range))
            .add(inPrefix(IPV6_DESTINATION, range));
      }
    }
    StringJoiner parts = new StringJoiner(" or ").add(NEIGHBOR_REPLIES);
    if (arp.length() > 0) {
      parts.add("(arp and (" + arp + "))");
    }
    if (ndp.length() > 0) {
      parts.add("(" + IS_NDP + " and (" + ndp + "))");
    }
    return parts.add(PROBE_REPLIES).toString();
  }

  /** Returns the expression for a separate capture of the packets that arrive for the pools. */
  public String requests() {
    return "inbound and (tcp or udp or sctp) and " + inPools("ip[16:4]", IPV6_DESTINATION);
  }

  /**
   * Returns the expression for a separate capture of the packets that leave with a source in the
   * pools, and of the forwarded UDP datagrams. Those of the node itself have a TTL of 64 or 255.
   */
  public String answers() {
    return ("outbound and (((tcp or udp or sctp) and %s) or (udp and "
            + "((ip and ip[8] != 64 and ip[8] != 255) or (ip6 and ip6[7] != 64 and ip6[7] != 255))))")
        .formatted(inPools("ip[12:4]", IPV6_SOURCE));
  }

  private String inPools(String ipv4Field, int ipv6Offset) {
    StringJoiner any = new StringJoiner(" or ", "(", ")").setEmptyValue("(ip or ip6)");
    for (IpRange range : ranges) {
      any.add(
          range.first().isIpv4()
              ? "(ip and " + between(ipv4Field, range) + ")"
              : "(ip6 and " + inPrefix(ipv6Offset, range) + ")");
    }
    return any.toString();
  }

  private static String between(String field, IpRange range) {
    return between(field, range.first().low(), range.last().low());
  }

  private static String between(String field, long first, long last) {
    return "(%s >= %d and %s <= %d)".formatted(field, first, field, last);
  }

  /**
   * Returns a filter expression that tests whether the IPv6 address at {@code offset} in the packet
   * starts with the common prefix of the range's first and last address.
   *
   * <p>The expression compares 32-bit words without bit masks, because the optimizer of libpcap
   * 1.10 wrongly treats {@code field & 0xffffffff = 0}, followed by another condition, as always
   * false.
   */
  private static String inPrefix(int offset, IpRange range) {
    StringJoiner words = new StringJoiner(" and ", "(", ")");
    words.setEmptyValue("ip6");
    for (int word = 0; word < 4; word++) {
      String field = "ip6[%d:4]".formatted(offset + 4 * word);
      long first = word(range.first(), word);
      long differing = first ^ word(range.last(), word);
      if (differing == 0) {
        words.add(field + " = " + first);
        continue;
      }
      long hostBits = (Long.highestOneBit(differing) << 1) - 1;
      if (hostBits != 0xffff_ffffL) {
        words.add(between(field, first & ~hostBits, first | hostBits));
      }
      break;
    }
    return words.toString();
  }

  private static long word(IpAddress address, int index) {
    long half = index < 2 ? address.high() : address.low();
    return (index % 2 == 0 ? half >>> 32 : half) & 0xffff_ffffL;
  }
}
