package io.herald.bootstrap.keys;

import java.io.IOException;
import java.time.Instant;

/**
 * The place from which a speaker reads the keys that all speakers share: a Kubernetes Secret or a
 * directory.
 */
interface KeySource {

  /**
   * Reads the current keys. Blocks for a few seconds at most, unless it generates a key.
   *
   * @throws IOException with a message that names the problem and the fix
   */
  Keyring read() throws IOException;

  /**
   * Returns the current time for the purposes of key rotation. A Secret uses the API server's
   * clock, so that speakers switch keys together even if their nodes' clocks differ.
   */
  default Instant now() {
    return Instant.now();
  }
}
