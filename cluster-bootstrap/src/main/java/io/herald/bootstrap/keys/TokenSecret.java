package io.herald.bootstrap.keys;

import io.herald.kubernetes.pods.SharedFiles;
import io.herald.kubernetes.pods.SharedFiles.Content;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the access token for the speakers' read-only HTTP pages in the Secret {@code
 * herald-token}, so that users and Prometheus can inspect Herald without access to the speakers'
 * private key. Speakers derive the token from that key, and never take it from this Secret.
 */
public final class TokenSecret {
  public static final String NAME = "herald-token";

  public static final String KEY = "token";

  private static final Logger log = LoggerFactory.getLogger(TokenSecret.class);

  private final SharedFiles secret;
  private boolean failing;

  TokenSecret(SharedFiles secret) {
    this.secret = secret;
  }

  /**
   * Writes the token to the Secret unless it is already there. If another speaker writes first,
   * that is harmless, because all speakers accept each other's tokens. A failure is logged once,
   * and the next call tries again.
   */
  void publish(String token) {
    byte[] bytes = token.getBytes(StandardCharsets.US_ASCII);
    try {
      Optional<Content> found = secret.read();
      if (found.isEmpty()) {
        secret.create(Map.of(KEY, bytes));
      } else if (!Arrays.equals(found.get().files().get(KEY), bytes)) {
        secret.replace(found.get(), Map.of(KEY, bytes));
      }
      failing = false;
    } catch (IOException e) {
      if (!failing) {
        log.atWarn()
            .addKeyValue("reason", e.getMessage())
            .log(
                "cannot publish the read-only token, which Prometheus and the role herald-viewer depend on");
      }
      failing = true;
    }
  }
}
