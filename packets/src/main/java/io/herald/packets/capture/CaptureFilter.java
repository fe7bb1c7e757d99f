package io.herald.packets.capture;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.StringJoiner;
import java.util.TreeSet;

/**
 * The kernel's capture filter. It passes ARP and Neighbor Discovery frames whose sender or target
 * is in a pool, and replies to the forwarding check. It follows the pools rather than the announced
 * addresses, so that a takeover does not have to wait for a new filter.
 *
 * <p>It may pass too much but never too little, as {@code ArpNdpResponder} checks each frame again.
 * An IPv6 range is widened to its common prefix.
 *
 * @param ranges sorted ranges without overlaps; if empty, all ARP and Neighbor Discovery passes
 */
public record CaptureFilter(List<IpRange> ranges) {

  /** Passes all ARP and Neighbor Discovery. It is used if the pools are unknown or too many. */
  public static final CaptureFilter BROAD = new CaptureFilter(List.of());

  /** A kernel filter is limited to 4,096 instructions; libpcap runs longer ones in user space. */
  private static final int MAX_RANGES = 128;

  // Fields of an ARP packet, and of an ICMPv6 message behind a plain IPv6 header.
  private static final String ARP_SENDER = "arp[14:4]";
  private static final String ARP_TARGET = "arp[24:4]";
  private static final String IS_NDP = "ip6[6] = 58 and (ip6[40] = 135 or ip6[40] = 136)";
  private static final int IPV6_SOURCE = 8;

  /**
   * Matches replies to probes of other nodes, whose addresses are not in a pool: ARP replies, and
   * advertisements to a link-local address.
   */
  private static final String NEIGHBOR_REPLIES =
      "(arp[6:2] = 2)" + " or (ip6[6] = 58 and ip6[40] = 136 and ip6[24:2] = 0xfe80)";

  /** TCP segments with SYN or RST set, for a source port of {@code SynProber}. */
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

  /** Whether frames about {@code address} pass. */
  public boolean covers(IpAddress address) {
    return ranges.isEmpty() || ranges.stream().anyMatch(range -> range.contains(address));
  }

  /**
   * Returns the filter in libpcap's syntax. The handle's direction is used instead of {@code
   * inbound}: after a change, libpcap filters the next frame itself, cannot tell its direction, and
   * would drop it.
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

  private static String between(String field, IpRange range) {
    return between(field, range.first().low(), range.last().low());
  }

  private static String between(String field, long first, long last) {
    return "(%s >= %d and %s <= %d)".formatted(field, first, field, last);
  }

  /**
   * Compares the address at {@code offset} with the range's common prefix, word by word. It avoids
   * masks, because libpcap 1.10's optimizer turns {@code field & 0xffffffff = 0} followed by
   * another condition into "never".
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
