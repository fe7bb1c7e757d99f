package io.herald.bootstrap.keys;

import io.herald.health.heartbeat.MeshKey;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * A private key and its certificate, which all speakers share. They use it for mutual TLS, and
 * derive from it the HMAC keys for heartbeats, HTTP responses and the access token.
 *
 * @param chain the key's certificate, followed by any intermediate certificates
 */
public record SpeakerKey(PrivateKey key, List<X509Certificate> chain) {
  /**
   * The HTTP header in which a client sends the {@link #token}. It is a custom header, so that the
   * API server's pod proxy forwards it.
   */
  public static final String TOKEN_HEADER = "Herald-Token";

  private static final String HMAC = "HmacSHA256";
  private static final Pattern PEM =
      Pattern.compile("-----BEGIN ([A-Z ]*)PRIVATE KEY-----([^-]*)-----END");

  public SpeakerKey {
    chain = List.copyOf(chain);
  }

  /**
   * Parses a private key and its certificate chain, both in PEM format, and checks that they belong
   * together.
   */
  static SpeakerKey read(byte[] key, byte[] certificates) throws IOException {
    List<X509Certificate> chain = certificates(certificates);
    if (chain.isEmpty()) {
      throw new IOException("the certificate file contains no certificate");
    }
    Matcher pem = PEM.matcher(new String(key, StandardCharsets.US_ASCII));
    if (!pem.find() || !pem.group(1).isEmpty()) {
      throw new IOException("the private key must be in PEM, encoded as PKCS #8 and not encrypted");
    }
    try {
      var encoded = new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(pem.group(2)));
      PublicKey publicKey = chain.get(0).getPublicKey();
      PrivateKey own = KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(encoded);
      if (!isKeyPair(own, publicKey)) {
        throw new IOException("the private key does not match the certificate");
      }
      return new SpeakerKey(own, chain);
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new IOException("the private key is invalid for this certificate", e);
    }
  }

  private static boolean isKeyPair(PrivateKey own, PublicKey publicKey)
      throws GeneralSecurityException {
    String algorithm =
        switch (publicKey.getAlgorithm()) {
          case "EC" -> "SHA256withECDSA";
          case "RSA" -> "SHA256withRSA";
          default -> publicKey.getAlgorithm();
        };
    byte[] text = {1};
    Signature signature = Signature.getInstance(algorithm);
    signature.initSign(own);
    signature.update(text);
    byte[] signed = signature.sign();
    signature.initVerify(publicKey);
    signature.update(text);
    return signature.verify(signed);
  }

  static List<X509Certificate> certificates(byte[] pem) throws IOException {
    try {
      return CertificateFactory.getInstance("X.509")
          .generateCertificates(new ByteArrayInputStream(pem))
          .stream()
          .map(X509Certificate.class::cast)
          .toList();
    } catch (GeneralSecurityException e) {
      throw new IOException("a certificate cannot be read: " + e.getMessage(), e);
    }
  }

  X509Certificate certificate() {
    return chain.get(0);
  }

  /** Returns the HMAC key for signing heartbeats, which is derived from this private key. */
  public MeshKey heartbeatKey() {
    return MeshKey.derive(secret());
  }

  public boolean verifies(String text, String signature) {
    return isSame(sign(text), signature);
  }

  public boolean isToken(String text) {
    return isSame(token(), text);
  }

  /**
   * Compares two signatures or tokens in constant time, so that the timing does not reveal the
   * expected value.
   */
  private static boolean isSame(String own, String given) {
    return MessageDigest.isEqual(
        own.getBytes(StandardCharsets.US_ASCII), given.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Returns the hexadecimal HMAC of {@code text}, with which a speaker signs its HTTP response to
   * another speaker.
   */
  public String sign(String text) {
    return hmac("herald answer v1", text);
  }

  /**
   * Returns the access token for a speaker's HTTP port, which clients such as {@code kubectl
   * herald} send. It is derived from this key.
   */
  public String token() {
    return hmac("herald token v1", "");
  }

  private String hmac(String purpose, String text) {
    return HexFormat.of()
        .formatHex(
            hmac(
                hmac(secret(), purpose.getBytes(StandardCharsets.US_ASCII)),
                text.getBytes(StandardCharsets.UTF_8)));
  }

  private byte[] secret() {
    return key.getEncoded();
  }

  private static byte[] hmac(byte[] key, byte[] text) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(key, HMAC));
      return mac.doFinal(text);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has " + HMAC, e);
    }
  }

  /**
   * Returns only the certificate's serial number, so that the private key never appears in a log.
   */
  @Override
  public String toString() {
    return "SpeakerKey[" + certificate().getSerialNumber().toString(16) + "]";
  }
}
