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
import java.util.Set;
import java.util.function.Consumer;

/**
 * Lists the speakers' pods, to find the other speakers' addresses and to detect a rolling update.
 * For the status page, it also lists the Nodes.
 */
public record SpeakerPods(ServiceAccountClient account, String namespace, String labelSelector) {
  private static final Set<String> TERMINAL_PHASES = Set.of("Succeeded", "Failed");

  /**
   * The number of pods in each page of the list. Pages are small, because a pod is about 10 KB of
   * JSON and takes ten times as much memory when parsed.
   */
  private static final int PAGE_SIZE = 50;

  private static final int MAX_PAGES = 200;

  /**
   * Lists the speakers' pods, except those whose phase is Succeeded or Failed. Blocks.
   *
   * @throws IOException if the pods cannot be listed; the message gives the cause and how to fix it
   */
  public PodList list() throws IOException {
    List<PodList.Pod> pods = new ArrayList<>();
    forEachPod(
        pod -> {
          if (!TERMINAL_PHASES.contains(Json.text(pod, "status", "phase"))) {
            pods.add(PodList.Pod.of(pod));
          }
        });
    return new PodList(pods);
  }

  static boolean isTerminating(JsonObject object) {
    return Json.child(object, "metadata").has("deletionTimestamp");
  }

  /** Lists the speakers' pods page by page, and calls {@code action} for each one, in any phase. */
  public void forEachPod(Consumer<JsonObject> action) throws IOException {
    String selector = URLEncoder.encode(labelSelector, StandardCharsets.UTF_8);
    String path = "/api/v1/namespaces/" + namespace + "/pods";
    forEach(new Listing("pods", path, "labelSelector=" + selector + "&"), action);
  }

  /** Lists the cluster's Nodes page by page, and calls {@code action} for each one. */
  public void forEachNode(Consumer<JsonObject> action) throws IOException {
    forEach(new Listing("nodes", "/api/v1/nodes", ""), action);
  }

  private record Listing(String kind, String path, String query) {}

  private void forEach(Listing listing, Consumer<JsonObject> action) throws IOException {
    String next = "";
    int pages = 0;
    do {
      if (++pages > MAX_PAGES) {
        throw new IOException(account.server() + " returned too many pages of " + listing.kind());
      }
      JsonObject page = list(listing, next);
      read(listing, page, action);
      next = Json.text(page, "metadata", "continue");
    } while (!next.isEmpty());
  }

  /**
   * Requests one page of a list. {@code token} is the previous page's continue token, or empty for
   * the first page.
   */
  private JsonObject list(Listing listing, String token) throws IOException {
    String path = listing.path();
    String from =
        token.isEmpty() ? "" : "&continue=" + URLEncoder.encode(token, StandardCharsets.UTF_8);
    ServiceAccountClient.Answer answer =
        account.get(path + "?" + listing.query() + "limit=" + PAGE_SIZE + from);
    if (answer.status() != HttpURLConnection.HTTP_OK) {
      throw new IOException(
          "%s%s answered %d%s"
              .formatted(account.server(), path, answer.status(), fix(listing, answer.status())));
    }
    try {
      return Json.parse(answer.body());
    } catch (RuntimeException e) {
      throw new IOException(
          account.server() + path + " did not return a list of " + listing.kind(), e);
    }
  }

  private String fix(Listing listing, int status) {
    return switch (status) {
      case HttpURLConnection.HTTP_UNAUTHORIZED ->
          ": the token of the service account is not accepted";
      case HttpURLConnection.HTTP_FORBIDDEN ->
          "; allow the service account to list "
              + listing.kind()
              + (listing.path().contains("/namespaces/") ? " in namespace " + namespace : "");
      default -> "";
    };
  }

  private void read(Listing listing, JsonObject list, Consumer<JsonObject> action)
      throws IOException {
    try {
      if (list.get("items") instanceof JsonNull) {
        return;
      }
      for (JsonElement item : list.get("items").getAsJsonArray()) {
        action.accept(item.getAsJsonObject());
      }
    } catch (RuntimeException e) {
      throw new IOException(account.server() + " did not return a list of " + listing.kind(), e);
    }
  }
}
