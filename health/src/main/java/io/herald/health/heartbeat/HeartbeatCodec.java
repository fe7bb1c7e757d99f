package io.herald.health.heartbeat;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;

/**
 * Encodes and decodes {@link Heartbeat} datagrams. All numbers are big-endian. The first two
 * columns are the offset and the length in bytes:
 *
 * <pre>
 *  0  2  magic "HD"
 *  2  1  version, 1
 *  3  1  flags: 1 leaving, 2 subscribe, 4 answer; others are sent as 0 and ignored
 *  4  4  key id
 *  8 16  cluster identity, 0 for none
 * 24  8  incarnation, not 0
 * 32  8  sequence, not negative
 * 40  8  echoed incarnation
 * 48  8  echoed sequence
 * 56 16  sender's address, IPv4 as ::ffff:a.b.c.d (RFC 4291 section 2.5.5.2)
 * 72  2  sender's port, not 0
 * 74  2  interval in ms, not 0
 * 76 16  the leftmost 16 bytes of the HMAC-SHA256 (RFC 2104) of all preceding bytes
 * </pre>
 *
 * <p>A later version must keep these fields in their places and put new ones before the HMAC, which
 * stays at the end. Old and new releases then accept each other's heartbeats during a rolling
 * update.
 *
 * <p>Not thread-safe. The codec reuses its buffers, so that it allocates little besides the decoded
 * records.
 */
final class HeartbeatCodec {
  static final int VERSION = 1;
  static final int LENGTH = 92;

  /**
   * The length of the longest heartbeat that is accepted, which leaves room for the fields of later
   * versions.
   */
  static final int MAX_LENGTH = 256;

  private static final short MAGIC = 0x4844;
  private static final int LEAVING = 1;
  private static final int SUBSCRIBE = 2;
  private static final int ANSWER = 4;

  private final Signatures signatures;
  private final byte[] address = new byte[16];

  HeartbeatCodec(MeshKeys keys) {
    signatures = new Signatures(keys);
  }

  /**
   * Writes and signs {@code heartbeat} at the buffer's position. The buffer must have room for
   * {@link #LENGTH} bytes.
   */
  void encode(Heartbeat heartbeat, ByteBuffer out) {
    int start = out.position();
    out.putShort(MAGIC).put((byte) VERSION).put((byte) flags(heartbeat)).putInt(signatures.id());
    out.putLong(heartbeat.cluster().high()).putLong(heartbeat.cluster().low());
    out.putLong(heartbeat.incarnation()).putLong(heartbeat.sequence());
    out.putLong(heartbeat.echoIncarnation()).putLong(heartbeat.echoSequence());
    putAddress(heartbeat.sender(), out);
    out.putShort((short) heartbeat.intervalMillis());
    signatures.sign(out, start);
  }

  /**
   * Verifies and decodes the datagram between the buffer's position and limit. An invalid datagram
   * yields a {@link Rejection}, never an exception.
   */
  Decoded decode(ByteBuffer in) {
    int start = in.position();
    int length = in.remaining();
    if (length < LENGTH || length > MAX_LENGTH) {
      return Rejection.LENGTH;
    }
    if (in.getShort(start) != MAGIC || !plausible(in.get(start + 2), length)) {
      return Rejection.NOT_A_HELLO;
    }
    Rejection refused = signatures.verify(in, start, length);
    return refused == null ? fields(in, start) : refused;
  }

  /**
   * Returns whether a heartbeat of this version can have this length. Version 1 has a fixed length,
   * and later versions may be longer.
   */
  private static boolean plausible(byte version, int length) {
    return version == VERSION ? length == LENGTH : version > VERSION;
  }

  private Decoded fields(ByteBuffer in, int start) {
    int flags = in.get(start + 3);
    long incarnation = in.getLong(start + 24);
    long sequence = in.getLong(start + 32);
    int port = Short.toUnsignedInt(in.getShort(start + 72));
    int interval = Short.toUnsignedInt(in.getShort(start + 74));
    if (incarnation == 0 || sequence < 0 || port == 0 || interval == 0) {
      return Rejection.BAD_FIELD;
    }
    return new Heartbeat(
        new InetSocketAddress(getAddress(in, start + 56), port),
        new ClusterIdentity(in.getLong(start + 8), in.getLong(start + 16)),
        incarnation,
        sequence,
        in.getLong(start + 40),
        in.getLong(start + 48),
        interval,
        (flags & LEAVING) != 0,
        (flags & SUBSCRIBE) != 0,
        (flags & ANSWER) != 0);
  }

  private static int flags(Heartbeat heartbeat) {
    return (heartbeat.leaving() ? LEAVING : 0)
        | (heartbeat.subscribe() ? SUBSCRIBE : 0)
        | (heartbeat.answer() ? ANSWER : 0);
  }

  private static void putAddress(InetSocketAddress sender, ByteBuffer out) {
    InetAddress address = sender.getAddress();
    if (address instanceof Inet4Address) {
      out.putLong(0).putShort((short) 0).putShort((short) 0xffff);
    }
    out.put(address.getAddress()).putShort((short) sender.getPort());
  }

  /**
   * Reads the 16-byte IP address at the offset {@code at}. An IPv4-mapped address ({@code
   * ::ffff:a.b.c.d}) is returned as an IPv4 address.
   */
  private InetAddress getAddress(ByteBuffer in, int at) {
    in.get(at, address);
    try {
      return InetAddress.getByAddress(address);
    } catch (UnknownHostException e) {
      throw new IllegalStateException("16 bytes are an address", e);
    }
  }
}
