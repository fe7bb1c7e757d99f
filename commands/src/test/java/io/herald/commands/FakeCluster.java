package io.herald.commands;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.herald.commands.documents.DocumentReader;
import io.herald.model.json.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An API server on loopback, with a proxy to speakers whose responses the test supplies. */
public final class FakeCluster implements AutoCloseable {

  /** A response. */
  public record Answer(int status, String body) {}

  private static final Pattern BY_NAME = Pattern.compile("fieldSelector=metadata.name=([^&]+)");

  private final HttpServer server;
  private final Map<String, JsonObject> objects = new TreeMap<>();
  private final List<String> forbidden = new ArrayList<>();
  private final List<String> missing = new ArrayList<>();
  private final BiFunction<String, String, Answer> speakers;

  /**
   * Starts without objects.
   *
   * @param speakers returns the response for a pod's name and the token, which is empty if none was
   *     sent
   */
  public FakeCluster(BiFunction<String, String, Answer> speakers) throws IOException {
    this.speakers = speakers;
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::handle);
    server.start();
  }

  /** The option that points a command at this cluster. */
  public String option(Path folder) throws IOException {
    return "--kubeconfig=" + kubeconfig(folder);
  }

  /** Writes a kubeconfig for this cluster. */
  public Path kubeconfig(Path folder) throws IOException {
    String text =
        """
        apiVersion: v1
        kind: Config
        current-context: test
        clusters: [{name: c, cluster: {server: "http://127.0.0.1:%d"}}]
        users: [{name: u, user: {token: any}}]
        contexts: [{name: test, context: {cluster: c, user: u}}]
        """
            .formatted(server.getAddress().getPort());
    return Files.writeString(folder.resolve("kubeconfig"), text);
  }

  /** Stores an object under a name such as {@code nodes/n1}. Namespaces are not distinguished. */
  public synchronized void put(String name, String yaml) throws IOException {
    objects.put(name, DocumentReader.read(name, yaml).get(0).content());
  }

  public synchronized JsonObject get(String name) {
    return Objects.requireNonNull(objects.get(name), name).deepCopy();
  }

  /** Adds the pod of a running speaker, named after its node. */
  public void speaker(String node, String container, String spec) throws IOException {
    put(
        "pods/" + node,
        """
        metadata: {name: %s, namespace: herald-system}
        spec: {nodeName: %s, containers: [{name: speaker, %s}], %s}
        status: {containerStatuses: [{name: speaker, state: {running: {}}}]}
        """
            .formatted(node, node, container, spec));
  }

  /** Denies a resource, such as {@code secrets} or {@code pods/proxy}, or one path. */
  public synchronized void forbid(String resource) {
    forbidden.add(resource);
  }

  /** Answers 404 for a path and everything below it, unless that is forbidden. */
  synchronized void lack(String path) {
    missing.add(path + "/");
  }

  private synchronized void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Answer answer = answer(exchange);
      byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().add("Content-Type", "application/json");
      exchange.sendResponseHeaders(answer.status(), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private Answer answer(HttpExchange exchange) throws IOException {
    String name =
        exchange
            .getRequestURI()
            .getPath()
            .replaceFirst("^/(api|apis/[^/]+)/[^/]+/(namespaces/[^/]+/)?", "");
    String resource = name.contains("/proxy/") ? "pods/proxy" : name.replaceFirst("/.*", "");
    if (forbidden.contains(resource)
        || forbidden.contains(name)
        || forbidden.contains(exchange.getRequestURI().getPath())) {
      return new Answer(403, "{\"message\": \"User cannot get resource " + resource + "\"}");
    }
    if (missing.stream().anyMatch((exchange.getRequestURI().getPath() + "/")::startsWith)) {
      return new Answer(404, "{\"message\": \"not found\"}");
    }
    if (resource.equals("pods/proxy")) {
      String token = exchange.getRequestHeaders().getFirst("Herald-Token");
      return speakers.apply(
          name.replaceAll("pods/|:.*", ""), Objects.requireNonNullElse(token, ""));
    }
    if (name.equals(resource)) {
      JsonArray items = new JsonArray();
      Matcher selected = BY_NAME.matcher(String.valueOf(exchange.getRequestURI().getQuery()));
      objects.keySet().stream()
          .filter(key -> key.startsWith(resource + "/"))
          .filter(key -> !selected.find(0) || key.equals(resource + "/" + selected.group(1)))
          .map(objects::get)
          .forEach(items::add);
      return new Answer(200, "{\"metadata\": {}, \"items\": " + items + "}");
    }
    JsonObject object = objects.get(name);
    if (object == null) {
      return new Answer(404, "{\"message\": \"not found\"}");
    }
    if (exchange.getRequestMethod().equals("PATCH")) {
      merge(
          object,
          Json.parse(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)));
    }
    return new Answer(200, object.toString());
  }

  private static void merge(JsonObject into, JsonObject patch) {
    for (Map.Entry<String, JsonElement> entry : patch.entrySet()) {
      if (entry.getValue() instanceof JsonObject inner) {
        JsonObject child = Json.child(into, entry.getKey());
        merge(child, inner);
        into.add(entry.getKey(), child);
      } else if (entry.getValue().isJsonNull()) {
        into.remove(entry.getKey());
      } else {
        into.add(entry.getKey(), entry.getValue());
      }
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
