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
 * Publishes the token for the speakers' read-only pages in a Secret of its own, so that users can
 * inspect Herald without access to the speakers' key. Speakers never read the token from there.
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
   * Writes the token unless the Secret already has it. Losing a race is harmless, because every
   * speaker writes a token that all of them accept. A failure is logged once, and the next call
   * tries again.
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
            .log("cannot publish the read-only token, which the role herald-viewer depends on");
      }
      failing = true;
    }
  }
}
