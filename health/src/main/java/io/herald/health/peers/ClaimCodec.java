package io.herald.health.peers;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Claim;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes a node's {@link Claim}s, which say that it announces an address, as the
 * content of messages on the heartbeat port. The first column is the length of each field in bytes:
 *
 * <pre>
 *  1  version, 1
 *  1  length of the node's name
 *  n  the node's name in UTF-8
 *     then for each claim
 *  1  length of the address, 4 or 16; plus 128 if provisional, plus 64 if in doubt
 *  n  the address
 *  8  epoch
 * </pre>
 */
final class ClaimCodec {
  private static final byte VERSION = 1;
  private static final int PROVISIONAL = 128;
  private static final int DOUBTFUL = 64;
  private static final int LENGTH = DOUBTFUL - 1;
  private static final int MAX_CLAIM_BYTES = 1 + 16 + Long.BYTES;
  private static final int MAX_NAME_BYTES = 255;

  private ClaimCodec() {}

  /**
   * Encodes the claims of one node, split into as many messages as needed so that none is longer
   * than {@code maxBytes}.
   */
  static List<byte[]> write(List<Claim> claims, int maxBytes) {
    List<byte[]> messages = new ArrayList<>();
    ByteBuffer message = ByteBuffer.allocate(maxBytes);
    for (Claim claim : claims) {
      if (message.position() == 0) {
        begin(message, claim.node());
      }
      put(message, claim);
      if (message.remaining() < MAX_CLAIM_BYTES) {
        messages.add(end(message));
      }
    }
    if (message.position() != 0) {
      messages.add(end(message));
    }
    return messages;
  }

  private static void begin(ByteBuffer message, String node) {
    byte[] name = node.getBytes(StandardCharsets.UTF_8);
    if (name.length > MAX_NAME_BYTES) {
      throw new IllegalArgumentException("node name %s is too long".formatted(node));
    }
    message.put(VERSION).put((byte) name.length).put(name);
  }

  private static void put(ByteBuffer message, Claim claim) {
    byte[] address = claim.address().toBytes();
    int kind = (claim.provisional() ? PROVISIONAL : 0) | (claim.inDoubt() ? DOUBTFUL : 0);
    message.put((byte) (address.length | kind));
    message.put(address).putLong(claim.epoch());
  }

  private static byte[] end(ByteBuffer message) {
    byte[] bytes = new byte[message.flip().remaining()];
    message.get(bytes).clear();
    return bytes;
  }

  /**
   * Decodes the claims in one message.
   *
   * @throws IllegalArgumentException if the message is malformed or has another version
   */
  static List<Claim> read(byte[] content) {
    ByteBuffer message = ByteBuffer.wrap(content);
    try {
      if (message.get() != VERSION) {
        throw new IllegalArgumentException("unsupported claims version " + content[0]);
      }
      String node =
          new String(bytes(message, Byte.toUnsignedInt(message.get())), StandardCharsets.UTF_8);
      List<Claim> claims = new ArrayList<>();
      while (message.hasRemaining()) {
        int kind = Byte.toUnsignedInt(message.get());
        IpAddress address = IpAddress.of(bytes(message, kind & LENGTH));
        boolean doubtful = (kind & DOUBTFUL) != 0;
        claims.add(
            new Claim(address, node, message.getLong(), (kind & PROVISIONAL) != 0, doubtful));
      }
      return claims;
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("truncated claims", e);
    }
  }

  private static byte[] bytes(ByteBuffer message, int length) {
    if (length > message.remaining()) {
      throw new IllegalArgumentException("truncated claims");
    }
    byte[] bytes = new byte[length];
    message.get(bytes);
    return bytes;
  }
}
