package io.herald.packets.frame;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.MacAddress;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An ARP packet for IPv4 over Ethernet (RFC 826).
 *
 * <pre>
 *   2  hardware address space: 1, Ethernet
 *   2  protocol address space: 0x0800, IPv4
 *   1  length of a hardware address: 6
 *   1  length of a protocol address: 4
 *   2  operation
 *   6  sender hardware address
 *   4  sender protocol address
 *   6  target hardware address
 *   4  target protocol address
 * </pre>
 *
 * @param senderProtocol {@code 0.0.0.0} in a probe (RFC 5227, 1.1)
 * @param targetHardware without meaning in a request
 * @param targetProtocol the address asked for, or in a reply the asker's
 */
public record ArpPacket(
    Operation operation,
    MacAddress senderHardware,
    IpAddress senderProtocol,
    MacAddress targetHardware,
    IpAddress targetProtocol)
    implements EthernetFrame.Payload {

  /** The operations of RFC 826. Those of related protocols (RARP, InARP) are ignored. */
  public enum Operation {
    REQUEST(1),
    REPLY(2);

    private final int code;

    Operation(int code) {
      this.code = code;
    }
  }

  private static final int LENGTH = 28;
  private static final long ETHERNET_IPV4 = 0x0001_0800_06_04L;
  private static final IpAddress UNSPECIFIED = IpAddress.first(IpFamily.IPV4);

  public ArpPacket {
    if (!senderProtocol.isIpv4() || !targetProtocol.isIpv4()) {
      throw new IllegalArgumentException("ARP resolves IPv4 addresses only: " + targetProtocol);
    }
  }

  /** Returns whether this asks who uses an address without claiming it (RFC 5227, 1.1). */
  public boolean isProbe() {
    return operation == Operation.REQUEST && senderProtocol.equals(UNSPECIFIED);
  }

  /** Returns whether this is an announcement: sender and target address are the same. */
  public boolean isGratuitous() {
    return senderProtocol.equals(targetProtocol);
  }

  /** Builds the broadcast "Who has {@code target}? Tell {@code senderProtocol}". */
  public static EthernetFrame request(
      MacAddress sender, IpAddress senderProtocol, IpAddress target) {
    return unicastRequest(sender, senderProtocol, MacAddress.BROADCAST, target);
  }

  /**
   * Builds a request to one host. The host adds the sender to its cache, even without an earlier
   * entry, and its reply confirms that.
   */
  public static EthernetFrame unicastRequest(
      MacAddress sender, IpAddress senderProtocol, MacAddress destination, IpAddress target) {
    return new ArpPacket(Operation.REQUEST, sender, senderProtocol, MacAddress.ZERO, target)
        .to(destination);
  }

  /** The ARP Probe of RFC 5227, section 2.1.1: any host that uses {@code target} answers. */
  public static EthernetFrame probe(MacAddress sender, IpAddress target) {
    return request(sender, UNSPECIFIED, target);
  }

  /**
   * Builds the probe of a speaker that takes the address only if no host answers, not even a
   * speaker that is giving it up. The marker is the sender's MAC address in the target field, which
   * other hosts ignore.
   */
  public static EthernetFrame lastResortProbe(MacAddress sender, IpAddress target) {
    return new ArpPacket(Operation.REQUEST, sender, UNSPECIFIED, sender, target)
        .to(MacAddress.BROADCAST);
  }

  public boolean isLastResort() {
    return isProbe() && targetHardware.equals(senderHardware);
  }

  /** Builds the reply to {@code request}: the requested address is at {@code sender}. */
  public static EthernetFrame reply(MacAddress sender, ArpPacket request) {
    return new ArpPacket(
            Operation.REPLY,
            sender,
            request.targetProtocol,
            request.senderHardware,
            request.senderProtocol)
        .to(request.senderHardware);
  }

  /** Builds an ARP Announcement (RFC 5227, 3): a broadcast request for the sender's address. */
  public static EthernetFrame gratuitousRequest(MacAddress sender, IpAddress address) {
    return request(sender, address, address);
  }

  /**
   * An announcement in the form of a reply, for hosts that learn only from replies. Its target
   * hardware address is the sender's own: Linux ignores any other while its entry is less than a
   * second old.
   */
  public static EthernetFrame gratuitousReply(MacAddress sender, IpAddress address) {
    return new ArpPacket(Operation.REPLY, sender, address, sender, address)
        .to(MacAddress.BROADCAST);
  }

  private EthernetFrame to(MacAddress destination) {
    return new EthernetFrame(destination, senderHardware, this);
  }

  @Override
  public int etherType() {
    return EthernetFrame.TYPE_ARP;
  }

  @Override
  public int length() {
    return LENGTH;
  }

  @Override
  public void encode(ByteBuffer out) {
    out.putLong(ETHERNET_IPV4 << 16 | operation.code);
    Octets.put(out, senderHardware);
    Octets.put(out, senderProtocol);
    Octets.put(out, targetHardware);
    Octets.put(out, targetProtocol);
  }

  /** Reads a packet; returns {@code null} if it is malformed or not ARP for IPv4. */
  static @Nullable ArpPacket decode(ByteBuffer in) {
    if (in.remaining() < LENGTH) {
      return null;
    }
    long head = in.getLong();
    Operation operation = operation((int) (head & 0xffff));
    if (head >>> 16 != ETHERNET_IPV4 || operation == null) {
      return null;
    }
    MacAddress senderHardware = Octets.mac(in);
    IpAddress senderProtocol = Octets.ipv4(in);
    if (senderHardware.isMulticast() || senderHardware.equals(MacAddress.ZERO)) {
      return null;
    }
    return new ArpPacket(
        operation, senderHardware, senderProtocol, Octets.mac(in), Octets.ipv4(in));
  }

  private static @Nullable Operation operation(int code) {
    return switch (code) {
      case 1 -> Operation.REQUEST;
      case 2 -> Operation.REPLY;
      default -> null;
    };
  }
}
