package io.herald.kubernetes.pods;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.herald.actors.json.Json;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Asks the API server for the speakers' pods. */
public record SpeakerPods(ServiceAccount account, String namespace, String labelSelector) {
  private static final Set<String> TERMINAL_PHASES = Set.of("Succeeded", "Failed");

  /** Pages are small, because a pod is about 10 KB of JSON and ten times that when parsed. */
  private static final int PAGE_SIZE = 50;

  private static final int MAX_PAGES = 200;

  /**
   * Returns the sorted IP addresses of all speaker pods that have one and have not terminated. A
   * terminating pod is included while it still answers, because it may be the last to have the plan
   * and the key. Blocks.
   *
   * @param answers whether a speaker answers at a terminating pod's address
   * @throws IOException with the cause and how to fix it
   */
  public List<String> addresses(Predicate<String> answers) throws IOException {
    Set<String> addresses = new TreeSet<>();
    Set<String> deleted = new TreeSet<>();
    String next = "";
    int pages = 0;
    do {
      if (++pages > MAX_PAGES) {
        throw new IOException(account.server() + " returned too many pages of pods");
      }
      JsonObject page = list(next);
      addresses.addAll(read(page, false));
      deleted.addAll(read(page, true));
      next = Json.text(Json.child(page, "metadata"), "continue");
    } while (!next.isEmpty());
    deleted.removeAll(addresses);
    deleted.removeIf(answers.negate());
    addresses.addAll(deleted);
    return List.copyOf(addresses);
  }

  /** Returns the page for a continue token, or the first page for an empty token. */
  private JsonObject list(String token) throws IOException {
    String path = "/api/v1/namespaces/" + namespace + "/pods";
    String selector = URLEncoder.encode(labelSelector, StandardCharsets.UTF_8);
    String from =
        token.isEmpty() ? "" : "&continue=" + URLEncoder.encode(token, StandardCharsets.UTF_8);
    ServiceAccount.Answer answer =
        account.get(path + "?labelSelector=" + selector + "&limit=" + PAGE_SIZE + from);
    if (answer.status() != HttpURLConnection.HTTP_OK) {
      throw new IOException(
          "%s%s answered %d%s"
              .formatted(account.server(), path, answer.status(), fix(answer.status())));
    }
    try {
      return Json.parse(answer.body());
    } catch (RuntimeException e) {
      throw new IOException(account.server() + path + " did not return a list of pods", e);
    }
  }

  private String fix(int status) {
    return switch (status) {
      case HttpURLConnection.HTTP_UNAUTHORIZED ->
          ": the token of the service account is not accepted";
      case HttpURLConnection.HTTP_FORBIDDEN ->
          "; allow the service account to list pods in namespace " + namespace;
      default -> "";
    };
  }

  /** Returns the addresses of either the terminating pods or the others. */
  private Set<String> read(JsonObject list, boolean deleted) throws IOException {
    Set<String> pods = new TreeSet<>();
    try {
      if (list.get("items") instanceof JsonNull) {
        return pods;
      }
      for (JsonElement pod : list.get("items").getAsJsonArray()) {
        JsonObject status = Json.child(pod.getAsJsonObject(), "status");
        JsonObject metadata = Json.child(pod.getAsJsonObject(), "metadata");
        boolean mayRun =
            !TERMINAL_PHASES.contains(Json.text(status, "phase"))
                && !Json.text(status, "podIP").isEmpty();
        if (mayRun && metadata.has("deletionTimestamp") == deleted) {
          pods.add(Json.text(status, "podIP"));
        }
      }
      return pods;
    } catch (RuntimeException e) {
      throw new IOException(account.server() + " did not return a list of pods", e);
    }
  }
}
