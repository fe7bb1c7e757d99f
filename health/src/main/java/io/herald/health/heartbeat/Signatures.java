package io.herald.health.heartbeat;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.Map;
import javax.crypto.Mac;
import org.jspecify.annotations.Nullable;

/**
 * Signs and verifies the datagrams on the heartbeat port. A datagram has the key's ID in bytes 4 to
 * 7, and ends with the leftmost 16 bytes of the HMAC-SHA256 (RFC 2104) of all preceding bytes. Not
 * thread-safe.
 */
final class Signatures {
  static final int BYTES = 16;

  private static final int KEY_ID_AT = 4;

  private final int signingId;
  private final Mac signingMac;
  private final Map<Integer, Mac> macsByKeyId = new HashMap<>();
  private final byte[] digest = new byte[32];
  private final byte[] received = new byte[BYTES];

  Signatures(MeshKeys keys) {
    signingId = keys.signing().id();
    signingMac = keys.signing().mac();
    keys.others().forEach(other -> macsByKeyId.put(other.id(), other.mac()));
    macsByKeyId.put(signingId, signingMac);
  }

  /** Returns the id of the signing key. */
  int id() {
    return signingId;
  }

  /** Appends the signature of the bytes from {@code start} to the buffer's position. */
  void sign(ByteBuffer out, int start) {
    digest(signingMac, out, start, out.position());
    out.put(digest, 0, BYTES);
  }

  /** Returns why the datagram's signature is invalid, or {@code null} if it is valid. */
  @Nullable Rejection verify(ByteBuffer in, int start, int length) {
    Mac mac = macsByKeyId.get(in.getInt(start + KEY_ID_AT));
    if (mac == null) {
      return Rejection.UNKNOWN_KEY;
    }
    int end = start + length - BYTES;
    in.get(end, received);
    digest(mac, in, start, end);
    int difference = 0; // Compare all bytes, so that the timing reveals nothing.
    for (int i = 0; i < BYTES; i++) {
      difference |= digest[i] ^ received[i];
    }
    return difference == 0 ? null : Rejection.FORGED;
  }

  /**
   * Computes the HMAC of the bytes from {@code start} to {@code end}, and stores it in the field
   * {@code digest}. The buffer's position and limit are preserved.
   */
  private void digest(Mac mac, ByteBuffer bytes, int start, int end) {
    int position = bytes.position();
    int limit = bytes.limit();
    bytes.limit(end).position(start);
    mac.update(bytes);
    bytes.limit(limit).position(position);
    try {
      mac.doFinal(digest, 0);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the digest has room for SHA-256", e);
    }
  }
}
