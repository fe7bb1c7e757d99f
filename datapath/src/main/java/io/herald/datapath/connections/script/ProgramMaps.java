package io.herald.datapath.connections.script;

import io.herald.datapath.connections.routing.Ring;
import io.herald.datapath.kernel.host.Device;
import io.herald.datapath.kernel.script.BpfMapType;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.MacAddress;
import io.herald.model.net.TcpConnection;
import io.herald.model.noderules.VirtualMacUse;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;

/**
 * Declares the maps of the {@link RingProgram}, and encodes the entries that the speaker writes.
 * Times are the nanoseconds of the kernel's monotonic clock, which {@link System#nanoTime} reads.
 */
public final class ProgramMaps {
  /** The layer 2 addresses of each interface, each with the node that gets its unknown packets. */
  public static final BpfMapType ADDRESSES = new BpfMapType("address", 20, 40, 1 << 17, false);

  /** The other nodes of each interface and IP family, each with the time of its last probe. */
  public static final BpfMapType PEERS = new BpfMapType("peers", 12, 8, 1 << 14, false);

  /** A single entry with the end of the program's lease, and the state of the limit on floods. */
  public static final BpfMapType LEASE = new BpfMapType("lease", 4, 16, 1, false);

  public static final List<BpfMapType> ALL =
      List.of(
          ADDRESSES,
          PEERS,
          LEASE,
          open(IpFamily.IPV4),
          open(IpFamily.IPV6),
          recent(IpFamily.IPV4),
          recent(IpFamily.IPV6));

  // The offsets in a value of ADDRESSES. The first two MAC addresses form an Ethernet header.
  static final int NEXT_MAC = 0;
  static final int VIRTUAL_MAC = 12;
  static final int START_TTL = 18;
  static final int SEARCH_FROM = 24;
  static final int FLOODED_UNTIL = 32;

  // The offsets in the value of LEASE.
  static final int EXPIRES_AT = 0;
  static final int BUDGET_FULL_AT = 8;

  private ProgramMaps() {}

  /** Returns the map of this node's established connections, with their last sequence numbers. */
  static BpfMapType open(IpFamily family) {
    return connections("open", family, 1 << 17);
  }

  /**
   * Returns the map of the connections that are being opened, closed or searched for. They have
   * their own, so that neither a flood of SYNs nor many short connections displace an open one.
   */
  static BpfMapType recent(IpFamily family) {
    return connections("recent", family, 1 << 15);
  }

  /** Returns the maps whose keys are connections. */
  public static List<BpfMapType> connections(IpFamily family) {
    return List.of(open(family), recent(family));
  }

  /** Returns the connection that a key of one of those maps stands for. */
  public static TcpConnection connection(ByteBuffer key, IpFamily family) {
    byte[] source = new byte[family.bits() / Byte.SIZE];
    byte[] destination = new byte[source.length];
    ByteBuffer ports = ByteBuffer.wrap(key.array()).get(source).get(destination);
    return new TcpConnection(
        IpAddress.of(source), ports.getChar(), IpAddress.of(destination), ports.getChar());
  }

  /** IPv6 gets a quarter of the capacity, because a map takes its memory even if it is unused. */
  private static BpfMapType connections(String name, IpFamily family, int capacity) {
    return family == IpFamily.IPV4
        ? new BpfMapType(name + "4", 12, 12, capacity, true)
        : new BpfMapType(name + "6", 36, 12, capacity / 4, true);
  }

  /** Returns an EtherType as a little-endian machine reads it from a frame. */
  static int etherType(IpFamily family) {
    return family == IpFamily.IPV4 ? 0x0008 : 0xdd86;
  }

  public static ByteBuffer addressKey(Device device, IpAddress address) {
    return key(ADDRESSES).put(0, address.toBytes()).putInt(16, device.index());
  }

  /**
   * Returns a value of {@link #ADDRESSES}.
   *
   * @param hop where the packets of unknown connections go, or empty if the ring has no other node
   * @param searchFrom the time before which this node starts no search for the address
   */
  public static ByteBuffer address(
      Device device, IpAddress address, Optional<Ring.Hop> hop, long searchFrom) {
    return value(ADDRESSES)
        .put(NEXT_MAC, hop.map(Ring.Hop::next).orElse(MacAddress.ZERO).toBytes())
        .put(NEXT_MAC + 6, device.mac().toBytes())
        .put(VIRTUAL_MAC, VirtualMacUse.macOf(address).toBytes())
        .put(START_TTL, (byte) (int) hop.map(each -> SearchRules.WIDE_END + each.size()).orElse(0))
        .putLong(SEARCH_FROM, searchFrom);
  }

  /** Returns the time that {@link #address} has written into a value. */
  public static long searchFrom(ByteBuffer address) {
    return address.getLong(SEARCH_FROM);
  }

  public static ByteBuffer peerKey(int interfaceIndex, IpFamily family, MacAddress mac) {
    return key(PEERS)
        .put(0, mac.toBytes())
        .putShort(6, (short) etherType(family))
        .putInt(8, interfaceIndex);
  }

  /** Returns the value of {@link #LEASE} with a new end. The limit on floods keeps its state. */
  public static ByteBuffer renewed(Optional<ByteBuffer> lease, long expiresAt) {
    return lease.orElse(value(LEASE)).putLong(EXPIRES_AT, expiresAt);
  }

  /** Returns a key that consists of zeros, which is the only key of {@link #LEASE}. */
  public static ByteBuffer key(BpfMapType map) {
    return ByteBuffer.allocate(map.keyBytes()).order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Returns a value that consists of zeros. */
  public static ByteBuffer value(BpfMapType map) {
    return ByteBuffer.allocate(map.valueBytes()).order(ByteOrder.LITTLE_ENDIAN);
  }
}
