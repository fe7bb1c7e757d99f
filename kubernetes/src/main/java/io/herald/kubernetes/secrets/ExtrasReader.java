package io.herald.kubernetes.secrets;

import static io.herald.configuration.BgpExtras.KEY;
import static io.herald.configuration.BgpExtras.NAME;

import com.google.gson.JsonObject;
import io.herald.configuration.BgpExtras;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.ApiProblem;
import io.herald.kubernetes.client.Timeouts;
import io.herald.model.api.ExtrasAnswer;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.json.Json;
import io.herald.model.meta.ObjectRef;
import io.herald.runtime.threads.Threads;
import io.kubernetes.client.openapi.ApiException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads the raw FRR configuration that operators can put into the ConfigMap {@code bgpextras}, as
 * with MetalLB. Thread-safe.
 */
public final class ExtrasReader {

  private final ApiConnection connection;
  private final String path;
  private final ObjectRef expected;

  public ExtrasReader(ApiConnection connection, String namespace) {
    this.connection = connection;
    this.path = "/api/v1/namespaces/" + namespace + "/configmaps/" + NAME;
    this.expected = new ObjectRef("v1", "ConfigMap", namespace, NAME, "");
  }

  public CompletionStage<ExtrasAnswer> read() {
    return CompletableFuture.supplyAsync(this::ask, task -> Threads.start("herald-extras", task));
  }

  private ExtrasAnswer ask() {
    try {
      return extras(connection.get(path, Map.of(), Timeouts.REQUEST));
    } catch (ApiException e) {
      return problem(ApiProblem.of(e));
    } catch (RuntimeException e) {
      // Omit the exception's message, which might quote a password from the response.
      return refused("cannot be read", "create it again");
    }
  }

  private ExtrasAnswer extras(JsonObject configMap) {
    String uid = Json.text(configMap, "metadata", "uid");
    ObjectRef found = new ObjectRef("v1", "ConfigMap", expected.namespace(), NAME, uid);
    JsonObject data = Json.child(configMap, "data");
    return new ExtrasAnswer(
        found,
        Optional.of(Json.text(data, KEY)),
        data.has(KEY)
            ? BgpExtras.warning(found, Json.text(data, KEY))
            : Optional.of(
                ConfigurationProblem.warning(
                    found,
                    "data",
                    "has no key \"" + KEY + "\", so nothing is added to FRR's configuration",
                    "put FRR's lines there, or delete the ConfigMap")));
  }

  private ExtrasAnswer problem(ApiProblem problem) {
    return switch (problem.kind()) {
      case UNREACHABLE, BUSY -> new ExtrasAnswer(expected, Optional.empty(), Optional.empty());
      case NOT_FOUND -> new ExtrasAnswer(expected, Optional.of(""), Optional.empty());
      case FORBIDDEN ->
          refused(
              "Herald may not read it, so nothing is added to FRR's configuration",
              "install Herald with BGP again, which grants that permission");
      default -> refused("cannot be read: " + problem.message(), "see the API server's log");
    };
  }

  private ExtrasAnswer refused(String message, String fix) {
    return new ExtrasAnswer(
        expected,
        Optional.empty(),
        Optional.of(ConfigurationProblem.warning(expected, "", message, fix)));
  }
}
