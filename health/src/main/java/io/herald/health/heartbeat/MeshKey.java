package io.herald.health.heartbeat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Objects;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * A key that signs heartbeats. It is derived from the secret that the speakers share, so that other
 * protocols can safely use the same secret. Each datagram carries the key's {@link #id}, which
 * tells the receiver which key to verify with and reveals nothing about the key.
 */
public final class MeshKey {
  public static final int MINIMUM_SECRET_BYTES = 16;

  static final String ALGORITHM = "HmacSHA256";

  private final SecretKeySpec key;
  private final int id;

  private MeshKey(SecretKeySpec key, int id) {
    this.key = key;
    this.id = id;
  }

  /**
   * Derives the heartbeat key from a secret.
   *
   * @param secret the secret that the speakers share, {@value #MINIMUM_SECRET_BYTES} random bytes
   *     or more
   * @throws IllegalArgumentException if the secret is shorter
   */
  public static MeshKey derive(byte[] secret) {
    if (secret.length < MINIMUM_SECRET_BYTES) {
      throw new IllegalArgumentException(
          "mesh secret has %d bytes; give it at least %d random bytes"
              .formatted(secret.length, MINIMUM_SECRET_BYTES));
    }
    // Derive the key and its ID. The two labels are part of the protocol and must not change.
    byte[] key = hmac(secret, "herald hello v1 key");
    int id = ByteBuffer.wrap(hmac(secret, "herald hello v1 id")).getInt();
    return new MeshKey(new SecretKeySpec(key, ALGORITHM), id);
  }

  /** Returns the number that identifies the key in a datagram. It is not secret. */
  public int id() {
    return id;
  }

  /**
   * Creates an HMAC-SHA256 instance that is initialized with this key. The instance is not
   * thread-safe.
   */
  Mac mac() {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(key);
      return mac;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has " + ALGORITHM, e);
    }
  }

  private static byte[] hmac(byte[] secret, String label) {
    Mac mac = new MeshKey(new SecretKeySpec(secret, ALGORITHM), 0).mac();
    return mac.doFinal(label.getBytes(StandardCharsets.US_ASCII));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof MeshKey that && id == that.id && key.equals(that.key);
  }

  @Override
  public int hashCode() {
    return Objects.hash(id);
  }

  /** Returns only the key's ID, so that the key itself never reaches a log. */
  @Override
  public String toString() {
    return "MeshKey[id=%08x]".formatted(id);
  }
}
