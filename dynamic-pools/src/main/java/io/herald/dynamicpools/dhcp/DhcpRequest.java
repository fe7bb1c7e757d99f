package io.herald.dynamicpools.dhcp;

import io.herald.model.config.DhcpLease;
import io.herald.model.net.IpAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * A message to a DHCP server.
 *
 * @param seconds the time since the attempt began. A backup DHCP server may answer only once this
 *     value is high enough.
 * @param address the address that is requested, declined or released
 * @param server the server to which the message is addressed; empty for any server
 */
public record DhcpRequest(
    Type type,
    int transaction,
    int seconds,
    DhcpLease lease,
    Optional<IpAddress> address,
    Optional<IpAddress> server) {
  public static final int SERVER_PORT = 67;
  public static final int CLIENT_PORT = 68;

  /**
   * The size in bytes of every encoded request. It has room for all options that Herald sends, and
   * is above the minimum of 300 bytes that relays require.
   */
  private static final int LENGTH = 340;

  private static final byte ETHERNET = 1;
  private static final short BROADCAST_FLAG = (short) 0x8000;

  public enum Type {
    DISCOVER(1),
    REQUEST(3),
    DECLINE(4),
    RELEASE(7);

    private final byte code;

    Type(int code) {
      this.code = (byte) code;
    }
  }

  /** Returns the UDP payload. */
  public byte[] encode() {
    byte[] mac = lease.mac().toBytes();
    ByteBuffer out = ByteBuffer.allocate(LENGTH).put((byte) 1).put(ETHERNET).put((byte) mac.length);
    out.putInt(DhcpFormat.TRANSACTION, transaction).put(DhcpFormat.CLIENT_MAC, mac);
    out.position(DhcpFormat.COOKIE).putInt(DhcpFormat.MAGIC_COOKIE);
    option(out, DhcpFormat.MESSAGE_TYPE, type.code);
    option(
        out,
        DhcpFormat.CLIENT_ID,
        ByteBuffer.allocate(1 + mac.length).put(ETHERNET).put(mac).array());
    server.ifPresent(ipAddress -> option(out, DhcpFormat.SERVER_ID, ipAddress.toBytes()));
    if (type == Type.RELEASE) {
      out.put(DhcpFormat.CLIENT_ADDRESS, address.orElseThrow().toBytes());
    } else {
      address.ifPresent(
          ipAddress -> option(out, DhcpFormat.REQUESTED_ADDRESS, ipAddress.toBytes()));
    }
    if (type == Type.DISCOVER || type == Type.REQUEST) {
      out.putShort(DhcpFormat.SECONDS, (short) seconds);
      // Ask the server to broadcast its reply. No interface has the lease's MAC address, so a
      // unicast reply would be lost.
      out.putShort(DhcpFormat.FLAGS, BROADCAST_FLAG);
      option(
          out,
          DhcpFormat.HOST_NAME,
          LeaseIdentity.hostName(lease).getBytes(StandardCharsets.US_ASCII));
      option(
          out,
          DhcpFormat.PARAMETER_LIST,
          (byte) DhcpFormat.SUBNET_MASK,
          (byte) DhcpFormat.LEASE_TIME);
    }
    return out.put((byte) DhcpFormat.END).array();
  }

  private static void option(ByteBuffer out, int code, byte... value) {
    out.put((byte) code).put((byte) value.length).put(value);
  }
}
