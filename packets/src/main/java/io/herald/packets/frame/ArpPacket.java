package io.herald.packets.frame;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.MacAddress;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An ARP packet for IPv4 over Ethernet (RFC 826). The numbers in this layout are lengths in bytes:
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
 * @param senderProtocol the sender's IP address, or {@code 0.0.0.0} in a probe (RFC 5227, 1.1)
 * @param targetHardware the requester's MAC address in a reply; RFC 826 gives it no meaning in a
 *     request
 * @param targetProtocol the IP address to resolve in a request, and the requester's IP address in a
 *     reply
 */
public record ArpPacket(
    Operation operation,
    MacAddress senderHardware,
    IpAddress senderProtocol,
    MacAddress targetHardware,
    IpAddress targetProtocol)
    implements EthernetFrame.Payload {

  /**
   * The operations of RFC 826. Packets with the operations of related protocols (RARP, InARP) are
   * ignored.
   */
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

  /**
   * Returns whether this packet is an ARP probe: a request from {@code 0.0.0.0}, with which a host
   * tests whether an address is in use (RFC 5227, 1.1).
   */
  public boolean isProbe() {
    return operation == Operation.REQUEST && senderProtocol.equals(UNSPECIFIED);
  }

  /**
   * Returns whether this packet is a gratuitous ARP announcement, in which the sender's and the
   * target's IP address are the same.
   */
  public boolean isGratuitous() {
    return senderProtocol.equals(targetProtocol);
  }

  /** Builds the broadcast request "Who has {@code target}? Tell {@code senderProtocol}". */
  public static EthernetFrame request(
      MacAddress sender, IpAddress senderProtocol, IpAddress target) {
    return unicastRequest(sender, senderProtocol, MacAddress.BROADCAST, target);
  }

  /**
   * Builds a request for {@code target} that is sent only to the host at {@code destination}. That
   * host adds the sender to its ARP cache even if it had no entry for it, and its reply confirms
   * that it has done so.
   */
  public static EthernetFrame unicastRequest(
      MacAddress sender, IpAddress senderProtocol, MacAddress destination, IpAddress target) {
    return new ArpPacket(Operation.REQUEST, sender, senderProtocol, MacAddress.ZERO, target)
        .to(destination);
  }

  /** Builds an ARP probe (RFC 5227, 2.1.1), which any host that uses {@code target} answers. */
  public static EthernetFrame probe(MacAddress sender, IpAddress target) {
    return request(sender, UNSPECIFIED, target);
  }

  /**
   * Builds an ARP probe that tests whether any node at all still answers for {@code target}. A
   * speaker that is giving an address up ignores the ordinary probes of other speakers, so that
   * they take the address over, but it answers this one. A node sends it if it should take the
   * address only as a last resort.
   *
   * <p>The probe is marked by having the sender's MAC address as its target hardware address, a
   * field that other hosts ignore.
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

  /**
   * Builds an ARP announcement (RFC 5227, 3): a broadcast request from {@code address} for {@code
   * address}.
   */
  public static EthernetFrame gratuitousRequest(MacAddress sender, IpAddress address) {
    return request(sender, address, address);
  }

  /**
   * Builds a gratuitous ARP reply, which announces {@code address} to hosts that update their cache
   * only from replies. Its target hardware address is the sender's own, because Linux otherwise
   * ignores the reply while its cache entry for the address is less than a second old.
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
