package io.herald.kubernetes.documents;

import com.google.gson.JsonObject;
import io.herald.configuration.ActiveConfiguration;
import io.herald.kubernetes.watch.StoredCluster;
import io.herald.model.json.Json;
import io.herald.model.meta.ObjectRef;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.ServiceKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads documents as the allocator reads a running cluster. Each call is a later state of the same
 * cluster, so an invalid configuration leaves the previous one active. Not thread-safe.
 */
public final class ClusterReading {

  private static final Pattern ANNOUNCING =
      Pattern.compile("announcing from node \"([^\"]+)\" with protocol \"layer2\"");

  private final String namespace;
  private final String configMap;
  private final ActiveConfiguration configuration;
  private long now;

  /**
   * Starts without any configuration.
   *
   * @param namespace where the configuration is
   * @param configMap the name of the v0.9 ConfigMap
   */
  public ClusterReading(String namespace, String configMap) {
    this.namespace = namespace;
    this.configMap = configMap;
    ObjectRef expected = new ObjectRef("v1", "ConfigMap", namespace, configMap, "");
    configuration = new ActiveConfiguration(expected, () -> now);
  }

  /**
   * The state of the cluster at one point in time.
   *
   * @param snapshot the input for the allocator's decisions
   * @param announcers the node that announces each Service, where known
   */
  public record State(ClusterSnapshot snapshot, Map<ServiceKey, String> announcers) {}

  /**
   * Reads the next state.
   *
   * @throws DocumentException if a document is not a valid object of its kind
   */
  public State read(Documents all) throws DocumentException {
    Documents documents = all.seenBy(namespace, configMap);
    StoredCluster stored = new StoredCluster();
    for (Document document : documents.all()) {
      try {
        stored.put(document.content(), document.asWritten());
      } catch (RuntimeException e) {
        // Skip a document that an API server would reject; DocumentProblems reports it.
        if (!DocumentProblems.isRefused(document)) {
          throw new DocumentException(
              document.position(""), 0, document.ref() + " cannot be read: " + e.getMessage());
        }
      }
    }
    ClusterSnapshot snapshot = stored.snapshot(configuration, this::advanceClock);
    return new State(NewServices.complete(snapshot, documents), announcers(documents));
  }

  /** Advances the simulated clock, because removals are applied only after a delay. */
  private void advanceClock() {
    now += Duration.ofMinutes(1).toNanos();
  }

  /** The speakers' status objects take precedence over their events. */
  private static Map<ServiceKey, String> announcers(Documents documents) {
    Map<ServiceKey, String> announcers = new HashMap<>();
    Map<ServiceKey, String> fromStatus = new HashMap<>();
    Map<ServiceKey, String> times = new HashMap<>();
    for (Document document : documents.all()) {
      JsonObject content = document.content();
      if (document.kind().equals("Event")) {
        JsonObject about = Json.child(content, "involvedObject");
        Matcher message = ANNOUNCING.matcher(Json.text(content, "message"));
        String time = Json.text(content, "lastTimestamp");
        ServiceKey service =
            new ServiceKey(Json.text(about, "namespace"), Json.text(about, "name"));
        if (message.matches() && time.compareTo(times.getOrDefault(service, "")) >= 0) {
          times.put(service, time);
          announcers.put(service, message.group(1));
        }
      } else if (document.kind().equals("ServiceL2Status")) {
        JsonObject status = Json.child(content, "status");
        fromStatus.put(
            new ServiceKey(Json.text(status, "serviceNamespace"), Json.text(status, "serviceName")),
            Json.text(status, "node"));
      }
    }
    announcers.putAll(fromStatus);
    return announcers;
  }
}
