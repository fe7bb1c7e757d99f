package io.herald.bootstrap.keys;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A TLS key manager that presents a single key. Java's own key manager encrypts and decrypts the
 * key in a key store, which costs a second of CPU time at startup.
 */
final class SingleKeyManager extends X509ExtendedKeyManager {
  private static final String ALIAS = "own";

  private final SpeakerKey key;

  private SingleKeyManager(SpeakerKey key) {
    this.key = key;
  }

  static KeyManager[] managers(SpeakerKey key) {
    return new KeyManager[] {new SingleKeyManager(key)};
  }

  /**
   * Returns the key's alias if its algorithm is among the key types that the TLS engine asks for,
   * and otherwise {@code null}. A key type is an algorithm name, optionally followed by "_" and the
   * issuer's algorithm, such as "EC" or "EC_RSA".
   */
  private @Nullable String alias(String... types) {
    var algorithm = key.key().getAlgorithm();
    return Stream.of(types).anyMatch(type -> type.split("_", 2)[0].equals(algorithm))
        ? ALIAS
        : null;
  }

  private String @Nullable [] aliases(String type) {
    var alias = alias(type);
    return alias == null ? null : new String[] {alias};
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] types, Principal[] issuers, SSLEngine engine) {
    return alias(types);
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String type, Principal[] issuers, SSLEngine engine) {
    return alias(type);
  }

  @Override
  public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
    return alias(types);
  }

  @Override
  public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
    return alias(type);
  }

  @Override
  public String @Nullable [] getClientAliases(String type, Principal[] issuers) {
    return aliases(type);
  }

  @Override
  public String @Nullable [] getServerAliases(String type, Principal[] issuers) {
    return aliases(type);
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return key.chain().toArray(X509Certificate[]::new);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return key.key();
  }
}
