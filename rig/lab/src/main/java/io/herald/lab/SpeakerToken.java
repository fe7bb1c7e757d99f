package io.herald.lab;

import io.herald.bootstrap.keys.Keyring;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Derives the speakers' token from their key, which also works while the API server is down. */
public final class SpeakerToken {

  private SpeakerToken() {}

  /** Returns the token for the key in this folder, or an empty string if there is no key yet. */
  public static String of(Path folder) {
    try {
      byte[] key = Files.readAllBytes(folder.resolve("tls.key"));
      byte[] certificate = Files.readAllBytes(folder.resolve("tls.crt"));
      return Keyring.read(Map.of("tls.key", key, "tls.crt", certificate)).newest().token();
    } catch (IOException e) {
      return "";
    }
  }
}
