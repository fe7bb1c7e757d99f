package io.herald.bootstrap.keys;

import java.io.IOException;
import java.time.Instant;

/** A source of the speakers' keys. */
interface KeySource {

  /**
   * Reads the current keys. Blocks for a few seconds at most, unless it generates a key.
   *
   * @throws IOException with a message that names the problem and the fix
   */
  Keyring read() throws IOException;

  /** Returns the time on the clock that key rotation follows. */
  default Instant now() {
    return Instant.now();
  }
}
