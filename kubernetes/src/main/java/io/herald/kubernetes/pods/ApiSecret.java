package io.herald.kubernetes.pods;

import static io.herald.model.json.Json.field;
import static io.herald.model.json.Json.object;

import com.google.gson.JsonObject;
import io.herald.kubernetes.client.ServerClock;
import io.herald.model.json.Json;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Stores files that all speakers share, such as their keys, in a Kubernetes Secret. The first
 * speaker creates the Secret, and every speaker reads it. Thread-safe.
 */
public final class ApiSecret implements SharedFiles {
  private final ServiceAccountClient account;
  private final String namespace;
  private final String name;
  private final ServerClock clock = new ServerClock();

  /**
   * The Secret's {@code type} for writes. Each read replaces it with the type of the existing
   * Secret, because Kubernetes rejects an update that changes the type.
   */
  private volatile String type;

  /**
   * Creates an accessor for a Secret, without sending a request.
   *
   * @param type the type, such as {@code Opaque}, that the Secret gets if it has to be created
   */
  public ApiSecret(ServiceAccountClient account, String namespace, String name, String type) {
    this.type = type;
    this.account = account;
    this.namespace = namespace;
    this.name = name;
  }

  @Override
  public Instant now() {
    return clock.now();
  }

  @Override
  public Optional<Content> read() throws IOException {
    return found(account.get(collection() + "/" + name));
  }

  @Override
  public Optional<Content> readQuickly() throws IOException {
    return found(account.getQuickly(collection() + "/" + name));
  }

  private Optional<Content> found(ServiceAccountClient.Answer answer) throws IOException {
    answer.date().ifPresent(clock::set);
    return answer.status() == HttpURLConnection.HTTP_NOT_FOUND
        ? Optional.empty()
        : Optional.of(content(checked("get", answer)));
  }

  @Override
  public boolean create(Map<String, byte[]> files) throws IOException {
    return write("create", "POST", collection(), new Content(files, ""));
  }

  @Override
  public boolean replace(Content old, Map<String, byte[]> files) throws IOException {
    return write("update", "PUT", collection() + "/" + name, new Content(files, old.version()));
  }

  @Override
  public String toString() {
    return "Secret " + namespace + "/" + name;
  }

  private boolean write(String verb, String method, String path, Content content)
      throws IOException {
    ServiceAccountClient.Answer answer = account.send(method, path, json(content).toString());
    if (answer.status() == HttpURLConnection.HTTP_CONFLICT) {
      return false;
    }
    checked(verb, answer);
    return true;
  }

  private String collection() {
    return "/api/v1/namespaces/" + namespace + "/secrets";
  }

  private String checked(String verb, ServiceAccountClient.Answer answer) throws IOException {
    if (answer.status() / 100 == 2) {
      return answer.body();
    }
    String fix =
        answer.status() == HttpURLConnection.HTTP_FORBIDDEN
            ? "; allow the service account to " + verb + " secrets in namespace " + namespace
            : "";
    throw new IOException("%s: the API server answered %d%s".formatted(this, answer.status(), fix));
  }

  private JsonObject json(Content content) {
    JsonObject metadata =
        object(
            field("name", name),
            field("namespace", namespace),
            field("labels", object(field("app.kubernetes.io/name", "herald"))));
    if (!content.version().isEmpty()) {
      metadata.addProperty("resourceVersion", content.version());
    }
    JsonObject data = new JsonObject();
    content
        .files()
        .forEach(
            (file, bytes) -> data.addProperty(file, Base64.getEncoder().encodeToString(bytes)));
    return object(
        field("apiVersion", "v1"),
        field("kind", "Secret"),
        field("type", type),
        field("metadata", metadata),
        field("data", data));
  }

  private Content content(String body) throws IOException {
    try {
      JsonObject secret = Json.parse(body);
      JsonObject metadata = secret.getAsJsonObject("metadata");
      type = secret.has("type") ? secret.get("type").getAsString() : type;
      Map<String, byte[]> files = new HashMap<>();
      if (secret.has("data")) {
        secret
            .getAsJsonObject("data")
            .entrySet()
            .forEach(
                file ->
                    files.put(
                        file.getKey(), Base64.getDecoder().decode(file.getValue().getAsString())));
      }
      return new Content(Map.copyOf(files), metadata.get("resourceVersion").getAsString());
    } catch (RuntimeException e) {
      throw new IOException(this + " cannot be read", e);
    }
  }
}
