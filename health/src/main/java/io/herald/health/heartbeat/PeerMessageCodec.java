package io.herald.health.heartbeat;

import java.nio.ByteBuffer;

/**
 * Encodes and decodes the datagram of a {@link PeerMessage}, a message between two speakers on the
 * heartbeat port. All numbers are big-endian. The first two columns are the offset and the length
 * in bytes:
 *
 * <pre>
 *  0  2  magic "HN"
 *  2  1  version, 1
 *  3  1  sent as 0 and ignored
 *  4  4  key id
 *  8  8  sender's incarnation
 * 16  8  receiver's incarnation
 * 24  8  sequence, not negative
 * 32  n  content
 *    16  the leftmost 16 bytes of the HMAC-SHA256 (RFC 2104) of all preceding bytes
 * </pre>
 *
 * <p>Not thread-safe.
 */
final class PeerMessageCodec {
  /**
   * The maximum length of a datagram. With the IPv6 and UDP headers, it fits into IPv6's minimum
   * MTU of 1,280 bytes (RFC 8200, section 5).
   */
  static final int MAX_LENGTH = 1232;

  private static final int HEADER = 32;
  static final int MAX_CONTENT = MAX_LENGTH - HEADER - Signatures.BYTES;
  private static final short MAGIC = 0x484e;
  private static final byte VERSION = 1;

  private final Signatures signatures;

  PeerMessageCodec(MeshKeys keys) {
    signatures = new Signatures(keys);
  }

  /**
   * Returns whether the datagram in the buffer has the magic number and the minimum length of a
   * {@link PeerMessage}. Its signature is not checked.
   */
  static boolean isPeerMessage(ByteBuffer in) {
    return in.remaining() >= HEADER + Signatures.BYTES && in.getShort(in.position()) == MAGIC;
  }

  /** Writes and signs the message at the buffer's position. */
  void encode(PeerMessage message, ByteBuffer out) {
    int start = out.position();
    out.putShort(MAGIC).put(VERSION).put((byte) 0).putInt(signatures.id());
    out.putLong(message.sender()).putLong(message.receiver()).putLong(message.sequence());
    out.put(message.content());
    signatures.sign(out, start);
  }

  /**
   * Verifies and decodes the datagram between the buffer's position and limit. An invalid datagram
   * yields a {@link Rejection}, never an exception.
   */
  Decoded decode(ByteBuffer in) {
    int start = in.position();
    int length = in.remaining();
    if (length < HEADER + Signatures.BYTES || length > MAX_LENGTH) {
      return Rejection.LENGTH;
    }
    if (in.getShort(start) != MAGIC || in.get(start + 2) != VERSION) {
      return Rejection.NOT_A_HELLO;
    }
    Rejection refused = signatures.verify(in, start, length);
    if (refused != null) {
      return refused;
    }
    byte[] content = new byte[length - HEADER - Signatures.BYTES];
    in.get(start + HEADER, content);
    return new PeerMessage(
        in.getLong(start + 8), in.getLong(start + 16), in.getLong(start + 24), content);
  }
}
