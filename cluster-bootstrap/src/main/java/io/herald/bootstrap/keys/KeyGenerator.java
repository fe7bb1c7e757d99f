package io.herald.bootstrap.keys;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import okhttp3.tls.HeldCertificate;

/**
 * Generates the key that the speakers share. It uses OkHttp's certificate builder, because Java has
 * no API for creating certificates.
 */
public final class KeyGenerator {

  /**
   * The validity of a generated certificate. Keys are rotated much sooner ({@code
   * Keyring.RENEW_AFTER}), but a key must keep working if its rotation fails.
   */
  private static final Duration VALIDITY = Duration.ofDays(3650);

  private KeyGenerator() {}

  /**
   * Generates a key and a self-signed certificate, and returns them as the files of a Kubernetes
   * TLS Secret, by name.
   *
   * @param since the start of the certificate's validity
   */
  public static Map<String, byte[]> generate(Instant since) {
    HeldCertificate generated =
        new HeldCertificate.Builder()
            .ecdsa256()
            .commonName("herald-speaker")
            .serialNumber(new BigInteger(63, new SecureRandom()).add(BigInteger.ONE))
            .validityInterval(since.toEpochMilli(), since.plus(VALIDITY).toEpochMilli())
            .build();
    byte[] certificate = generated.certificatePem().getBytes(StandardCharsets.US_ASCII);
    byte[] key = generated.privateKeyPkcs8Pem().getBytes(StandardCharsets.US_ASCII);
    return Map.of("tls.crt", certificate, "tls.key", key, "ca.crt", certificate);
  }
}
