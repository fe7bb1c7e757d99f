package io.herald.kubernetes.pods;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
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
    forEachPod(
        pod -> {
          String address = Json.text(Json.child(pod, "status"), "podIP");
          if (!address.isEmpty()) {
            (isTerminating(pod) ? deleted : addresses).add(address);
          }
        });
    deleted.removeAll(addresses);
    deleted.removeIf(answers.negate());
    addresses.addAll(deleted);
    return List.copyOf(addresses);
  }

  /**
   * Returns the update that this node's pod is part of. Terminating pods do not count, because it
   * is too late to keep them. Blocks.
   */
  public Optional<PodUpdate> update(String node) throws IOException {
    List<JsonObject> pods = new ArrayList<>();
    forEachPod(pods::add);
    pods.removeIf(SpeakerPods::isTerminating);
    return PodUpdate.of(node, pods);
  }

  private static boolean isTerminating(JsonObject pod) {
    return Json.child(pod, "metadata").has("deletionTimestamp");
  }

  /** Passes on every pod that has not terminated. */
  private void forEachPod(Consumer<JsonObject> action) throws IOException {
    String next = "";
    int pages = 0;
    do {
      if (++pages > MAX_PAGES) {
        throw new IOException(account.server() + " returned too many pages of pods");
      }
      JsonObject page = list(next);
      read(page, action);
      next = Json.text(Json.child(page, "metadata"), "continue");
    } while (!next.isEmpty());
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

  private void read(JsonObject list, Consumer<JsonObject> action) throws IOException {
    try {
      if (list.get("items") instanceof JsonNull) {
        return;
      }
      for (JsonElement item : list.get("items").getAsJsonArray()) {
        JsonObject pod = item.getAsJsonObject();
        if (!TERMINAL_PHASES.contains(Json.text(Json.child(pod, "status"), "phase"))) {
          action.accept(pod);
        }
      }
    } catch (RuntimeException e) {
      throw new IOException(account.server() + " did not return a list of pods", e);
    }
  }
}
