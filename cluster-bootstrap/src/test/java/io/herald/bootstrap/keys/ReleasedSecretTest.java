package io.herald.bootstrap.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.testing.ReleasedFiles;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Secrets as each release wrote them, in the middle of a renewal. */
@Tag("io")
class ReleasedSecretTest {

  private static final Instant SINCE = Instant.parse("2026-09-01T12:15:00Z");

  @ParameterizedTest
  @ValueSource(strings = {"60071ebb", "97b6f8d2", "91a824d9"})
  void secret_givesTheSameKeysTokensAndSignatures(String release) throws Exception {
    Map<String, String> stored = ReleasedFiles.read(release, "secret.properties");

    Keyring keyring = Keyring.read(files(stored));

    assertThat(keyring.current(SINCE.minusSeconds(1)).token())
        .isEqualTo(stored.get("previous-token"));
    assertThat(keyring.current(SINCE).token()).isEqualTo(stored.get("token"));
    assertThat(keyring.current(SINCE).sign("answer")).isEqualTo(stored.get("signature"));
    assertThat(keyring.accepted(SINCE.plus(Duration.ofMinutes(8)))).hasSize(2);
    assertThat(keyring.accepted(SINCE.plus(Duration.ofMinutes(15))))
        .containsExactly(keyring.newest());
  }

  @Test
  void tokenSecret_isWrittenAsTheReleaseDid() throws Exception {
    Map<String, String> stored = ReleasedFiles.read("91a824d9", "token-secret.properties");
    Keyring keyring = Keyring.read(files(ReleasedFiles.read("91a824d9", "secret.properties")));
    var server = new SharedKeySecretTest.Server();

    new TokenSecret(server).publish(keyring.current(SINCE).token());

    assertThat(TokenSecret.NAME).isEqualTo(stored.get("name"));
    assertThat(server.read().orElseThrow().files()).containsExactlyEntriesOf(files(stored));
  }

  private static Map<String, byte[]> files(Map<String, String> stored) {
    Map<String, byte[]> files = new HashMap<>();
    stored.forEach(
        (name, value) -> {
          if (name.startsWith("data.")) {
            files.put(name.substring("data.".length()), Base64.getDecoder().decode(value));
          }
        });
    return files;
  }
}
