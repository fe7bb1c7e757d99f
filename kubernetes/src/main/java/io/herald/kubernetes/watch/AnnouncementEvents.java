package io.herald.kubernetes.watch;

import com.google.gson.JsonObject;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.ApiProblem;
import io.herald.kubernetes.client.Selection;
import io.herald.model.json.Json;
import io.herald.model.snapshot.ServiceKey;
import io.herald.runtime.threads.Threads;
import io.kubernetes.client.openapi.ApiException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the node that last announced each Service on layer 2, from the events {@code nodeAssigned}
 * of MetalLB or Herald. Not thread-safe.
 */
public final class AnnouncementEvents {
  public static final String PATH = "/api/v1/events";

  public static final Map<String, String> QUERY = Map.of("fieldSelector", "reason=nodeAssigned");

  private static final Logger log = LoggerFactory.getLogger(AnnouncementEvents.class);

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private static final Selection FIELDS =
      Selection.of(
          "metadata namespace",
          "metadata resourceVersion",
          "involvedObject namespace",
          "involvedObject name",
          "message",
          "lastTimestamp");

  private static final Pattern ANNOUNCING =
      Pattern.compile("announcing from node \"([^\"]{1,253})\" with protocol \"layer2\"");

  private record Seen(String time, String version, String node) {}

  /**
   * Timestamps have only seconds, and MetalLB's speakers stop within one. The resource version
   * decides then, which is a decimal number that grows with each write.
   */
  private static final Comparator<Seen> ORDER =
      Comparator.comparing(Seen::time)
          .thenComparing(seen -> seen.version().length())
          .thenComparing(Seen::version);

  private final Map<ServiceKey, Seen> latest = new HashMap<>();

  /** Lists the events of these Services. After a failure or a few seconds, the result is empty. */
  public static CompletionStage<Map<ServiceKey, String>> read(
      ApiConnection connection, Set<ServiceKey> services) {
    return CompletableFuture.supplyAsync(
            () -> list(connection, services), task -> Threads.start("herald-events-reader", task))
        .completeOnTimeout(Map.of(), TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static Map<ServiceKey, String> list(ApiConnection connection, Set<ServiceKey> services) {
    var events = new AnnouncementEvents();
    try {
      connection.list(
          PATH,
          QUERY,
          FIELDS,
          event -> {
            if (services.contains(serviceOf(event))) {
              events.add(event);
            }
          },
          TIMEOUT);
      return events.nodes();
    } catch (ApiException e) {
      log.atInfo()
          .addKeyValue("reason", ApiProblem.of(e).message())
          .log("cannot read from which nodes MetalLB has announced; repeating its election");
      return Map.of();
    }
  }

  private static ServiceKey serviceOf(JsonObject event) {
    JsonObject about = Json.child(event, "involvedObject");
    return new ServiceKey(Json.text(about, "namespace"), Json.text(about, "name"));
  }

  /** Adds an event. One from another namespace than its Service's is ignored. */
  public void add(JsonObject event) {
    ServiceKey service = serviceOf(event);
    String namespace = Json.text(event, "metadata", "namespace");
    Matcher message = ANNOUNCING.matcher(Json.text(event, "message"));
    if (message.lookingAt() && (namespace.isEmpty() || namespace.equals(service.namespace()))) {
      var seen =
          new Seen(
              Json.text(event, "lastTimestamp"),
              Json.text(event, "metadata", "resourceVersion"),
              message.group(1));
      latest.merge(service, seen, (one, other) -> ORDER.compare(one, other) > 0 ? one : other);
    }
  }

  public Map<ServiceKey, String> nodes() {
    Map<ServiceKey, String> nodes = new HashMap<>();
    latest.forEach((service, seen) -> nodes.put(service, seen.node()));
    return nodes;
  }
}
