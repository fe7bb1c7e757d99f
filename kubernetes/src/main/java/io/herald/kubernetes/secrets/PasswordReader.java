package io.herald.kubernetes.secrets;

import com.google.gson.JsonObject;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.ApiProblem;
import io.herald.kubernetes.client.Timeouts;
import io.herald.model.api.PasswordAnswer;
import io.herald.model.config.BgpPeer.Authentication.Password;
import io.herald.model.json.Json;
import io.herald.runtime.threads.Threads;
import io.kubernetes.client.openapi.ApiException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads BGP passwords from Secrets of type {@code kubernetes.io/basic-auth}. Thread-safe. */
public final class PasswordReader {

  private static final String TYPE = "kubernetes.io/basic-auth";
  private static final String KEY = "password";

  private final ApiConnection connection;
  private final String namespace;

  public PasswordReader(ApiConnection connection, String namespace) {
    this.connection = connection;
    this.namespace = namespace;
  }

  public CompletionStage<PasswordAnswer> read(String secret) {
    return CompletableFuture.supplyAsync(
        () -> ask(secret), task -> Threads.start("herald-secret", task));
  }

  private PasswordAnswer ask(String secret) {
    try {
      String path = "/api/v1/namespaces/" + namespace + "/secrets/" + secret;
      return password(secret, connection.get(path, Map.of(), Timeouts.REQUEST));
    } catch (ApiException e) {
      return problem(secret, ApiProblem.of(e));
    } catch (RuntimeException e) {
      // Omit the exception's message, which might quote the Secret's content.
      return PasswordAnswer.refused("Secret \"" + secret + "\" cannot be read");
    }
  }

  static PasswordAnswer password(String name, JsonObject secret) {
    String type = Json.text(secret, "type");
    if (!type.equals(TYPE)) {
      return PasswordAnswer.refused(
          "Secret \"%s\" is of type \"%s\", not %s".formatted(name, type, TYPE));
    }
    String encoded = Json.text(secret, "data", KEY);
    if (encoded.isEmpty()) {
      return PasswordAnswer.refused("Secret \"" + name + "\" has no key \"" + KEY + "\"");
    }
    Password password =
        new Password(new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8));
    return password.isUsable()
        ? PasswordAnswer.found(password.text())
        : PasswordAnswer.refused("Secret \"" + name + "\": its password " + Password.UNUSABLE);
  }

  private static PasswordAnswer problem(String secret, ApiProblem problem) {
    return switch (problem.kind()) {
      case UNREACHABLE, BUSY -> PasswordAnswer.NO_RESPONSE;
      case NOT_FOUND -> PasswordAnswer.refused("there is no Secret \"" + secret + "\"");
      case FORBIDDEN ->
          PasswordAnswer.refused(
              "Herald may not read Secret \"%s\"; the overlays with BGP grant that permission"
                  .formatted(secret));
      default ->
          PasswordAnswer.refused("Secret \"" + secret + "\" cannot be read: " + problem.message());
    };
  }
}
