package io.herald.dynamicpools.dhcp;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.MacAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A message from a DHCP server. It is not authenticated, so any host on the LAN may have sent it.
 *
 * @param client the MAC address of the lease that the message is about
 * @param sender the source of the Ethernet frame
 * @param seconds the duration of the lease; it is positive in an ACK
 */
public record DhcpReply(
    Type type,
    int transaction,
    MacAddress client,
    IpAddress address,
    IpAddress server,
    MacAddress sender,
    long seconds) {
  /** The capture filter for the frames that {@link #parse} accepts. */
  public static final String FILTER = "ip and udp dst port 68";

  private static final int IP = 14;
  private static final int MIN_IP_HEADER = 20;
  private static final int UDP_HEADER = 8;

  /**
   * The first three bytes of a DHCP reply: the operation BOOTREPLY, the hardware type Ethernet, and
   * the address length 6.
   */
  private static final int BOOT_REPLY = 0x020106;

  private static final Map<Integer, Type> TYPES = Map.of(2, Type.OFFER, 5, Type.ACK, 6, Type.NAK);

  /**
   * The codes of the DHCP options that the parser reads, with the length in bytes that each must
   * have.
   */
  private static final Map<Integer, Integer> LENGTHS =
      Map.of(
          DhcpFormat.MESSAGE_TYPE,
          1,
          DhcpFormat.OVERLOAD,
          1,
          DhcpFormat.SERVER_ID,
          4,
          DhcpFormat.LEASE_TIME,
          4);

  public enum Type {
    OFFER,
    ACK,
    NAK
  }

  /**
   * Parses an Ethernet frame. Returns empty unless it is a complete, well-formed OFFER, ACK or NAK
   * whose options do not contradict each other.
   */
  public static Optional<DhcpReply> parse(byte[] frame) {
    return payload(ByteBuffer.wrap(frame))
        .filter(body -> body.getInt(0) >>> 8 == BOOT_REPLY)
        .filter(body -> body.getInt(DhcpFormat.COOKIE) == DhcpFormat.MAGIC_COOKIE)
        .flatMap(
            body -> options(body).flatMap(options -> of(body, options, MacAddress.of(frame, 6))));
  }

  /**
   * Returns the UDP payload of a frame, or empty unless the frame is a complete IPv4 datagram to
   * the DHCP client port. The checksum is not verified, because virtual interfaces deliver frames
   * before it is computed.
   */
  private static Optional<ByteBuffer> payload(ByteBuffer frame) {
    if (frame.limit() < IP + DhcpFormat.OPTIONS) {
      return Optional.empty();
    }
    int udp = IP + 4 * (frame.get(IP) & 0x0f);
    int length = frame.getChar(udp + 4);
    boolean isUdp =
        frame.getChar(12) == 0x0800 && udp >= IP + MIN_IP_HEADER && frame.get(IP + 9) == 17;
    boolean isFragment = (frame.getChar(IP + 6) & 0x3fff) != 0;
    boolean isComplete = length >= UDP_HEADER + DhcpFormat.OPTIONS && udp + length <= frame.limit();
    return isUdp && !isFragment && isComplete && frame.getChar(udp + 2) == DhcpRequest.CLIENT_PORT
        ? Optional.of(frame.slice(udp + UDP_HEADER, length - UDP_HEADER))
        : Optional.empty();
  }

  private static Optional<Map<Integer, Integer>> options(ByteBuffer body) {
    Map<Integer, Integer> options = new HashMap<>();
    boolean valid = read(body, DhcpFormat.OPTIONS, body.limit(), options);
    int overload = options.getOrDefault(DhcpFormat.OVERLOAD, 0);
    if ((overload & 1) != 0) {
      valid &= read(body, DhcpFormat.FILE, DhcpFormat.COOKIE, options);
    }
    if ((overload & 2) != 0) {
      valid &= read(body, DhcpFormat.SERVER_NAME, DhcpFormat.FILE, options);
    }
    return valid ? Optional.of(options) : Optional.empty();
  }

  /**
   * Parses the DHCP options between two offsets into {@code options}. Returns false if an option is
   * malformed, or repeats an earlier one with another value.
   */
  private static boolean read(ByteBuffer body, int from, int to, Map<Integer, Integer> options) {
    int at = from;
    while (at < to && (body.get(at) & 0xff) != DhcpFormat.END) {
      int code = body.get(at++) & 0xff;
      if (code == DhcpFormat.PAD) {
        continue;
      }
      if (at == to) {
        return false;
      }
      int length = body.get(at++) & 0xff;
      if (at + length > to || LENGTHS.getOrDefault(code, length) != length) {
        return false;
      }
      if (LENGTHS.containsKey(code)) {
        int value = length == 1 ? body.get(at) & 0xff : body.getInt(at);
        if (options.computeIfAbsent(code, first -> value) != value) {
          return false;
        }
      }
      at += length;
    }
    return true;
  }

  private static Optional<DhcpReply> of(
      ByteBuffer body, Map<Integer, Integer> options, MacAddress sender) {
    Type type = TYPES.get(options.getOrDefault(DhcpFormat.MESSAGE_TYPE, 0));
    int server = options.getOrDefault(DhcpFormat.SERVER_ID, 0);
    long seconds = Integer.toUnsignedLong(options.getOrDefault(DhcpFormat.LEASE_TIME, 0));
    if (type == null || server == 0 || sender.isMulticast() || (type == Type.ACK && seconds == 0)) {
      return Optional.empty();
    }
    return Optional.of(
        new DhcpReply(
            type,
            body.getInt(DhcpFormat.TRANSACTION),
            new MacAddress(body.getLong(DhcpFormat.CLIENT_MAC) >>> 16),
            ipv4(body.getInt(DhcpFormat.YOUR_ADDRESS)),
            ipv4(server),
            sender,
            seconds));
  }

  private static IpAddress ipv4(int bits) {
    return new IpAddress(IpFamily.IPV4, 0, Integer.toUnsignedLong(bits));
  }
}
