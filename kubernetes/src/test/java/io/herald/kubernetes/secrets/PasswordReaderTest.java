package io.herald.kubernetes.secrets;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.herald.kubernetes.FakeApiServer;
import io.herald.kubernetes.FakeApiServer.Answer;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.Kubeconfig;
import io.herald.model.api.PasswordAnswer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("io")
class PasswordReaderTest {

  private static PasswordAnswer read(String secret) {
    return PasswordReader.password(
        "login", JsonParser.parseString(secret.replace('\'', '"')).getAsJsonObject());
  }

  @Test
  void secret_ofTheRightType_isDecoded_andNeverPrinted() {
    PasswordAnswer answer =
        read("{'type': 'kubernetes.io/basic-auth', 'data': {'password': 'c2VjcmV0'}}");
    assertThat(answer.password()).contains("secret");
    assertThat(answer.toString()).doesNotContain("secret");
  }

  @Test
  void secret_ofAnotherTypeOrWithoutKey_isRefusedWithTheReason() {
    assertThat(read("{'type': 'Opaque', 'data': {'password': 'c2VjcmV0'}}").problem())
        .isEqualTo("Secret \"login\" is of type \"Opaque\", not kubernetes.io/basic-auth");
    assertThat(read("{'type': 'kubernetes.io/basic-auth', 'data': {}}").problem())
        .isEqualTo("Secret \"login\" has no key \"password\"");
  }

  /**
   * The line breaks come from {@code echo secret | base64}, {@code --from-file} with Windows line
   * endings, and similar sources.
   */
  @ParameterizedTest
  @ValueSource(strings = {"secret\n", "secret\r\n", " secret \n\n"})
  void password_withTrailingLineBreak_isReadWithoutLineBreak(String text) {
    assertThat(read(text, "kubernetes.io/basic-auth").password()).contains("secret");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "two words", "se\ncret", "s\u00e9cret", "secret\0"})
  void password_invalidForSessions_isRejectedWithoutBeingRevealed(String text) {
    assertThat(read(text, "kubernetes.io/basic-auth"))
        .isEqualTo(
            PasswordAnswer.refused(
                "Secret \"login\": its password is not 1 to 80 printable ASCII characters"
                    + " without spaces"));
  }

  private static PasswordAnswer read(String password, String type) {
    String encoded = Base64.getEncoder().encodeToString(password.getBytes(StandardCharsets.UTF_8));
    return read("{'type': '%s', 'data': {'password': '%s'}}".formatted(type, encoded));
  }

  @ParameterizedTest
  @CsvSource({"404, there is no Secret", "403, Herald may not read Secret", "503, ''"})
  void serverError_isProblemIfRejected_butNotIfServerIsBusy(
      int status, String reason, @TempDir Path folder) throws Exception {
    try (FakeApiServer server = new FakeApiServer()) {
      server.interceptor = request -> Answer.status(status, "no");
      try (ApiConnection connection =
          ApiConnection.open(Kubeconfig.at(server.kubeconfig(folder)))) {
        PasswordAnswer answer =
            new PasswordReader(connection, "herald").read("login").toCompletableFuture().join();
        assertThat(answer.password()).isEmpty();
        assertThat(answer.problem()).startsWith(reason);
        assertThat(answer.problem().isEmpty()).isEqualTo(reason.isEmpty());
      }
    }
  }
}
