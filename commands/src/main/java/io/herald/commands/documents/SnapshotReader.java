package io.herald.commands.documents;

import com.google.gson.JsonObject;
import io.herald.configuration.ActiveConfiguration;
import io.herald.kubernetes.watch.AnnouncementEvents;
import io.herald.kubernetes.watch.StoredCluster;
import io.herald.model.json.Json;
import io.herald.model.meta.ObjectRef;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.ServiceKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Builds from Kubernetes documents the snapshot that the allocator would get from a cluster with
 * these objects. Successive calls of {@link #read} count as successive states of one cluster, so an
 * object that becomes invalid keeps its previous version. Not thread-safe.
 */
public final class SnapshotReader {

  private final String namespace;
  private final String configMap;
  private final ActiveConfiguration configuration;
  private long now;

  /**
   * Starts with a cluster that has never had a configuration.
   *
   * @param namespace the namespace in which Herald reads its configuration
   * @param configMap the name of MetalLB's v0.9 ConfigMap
   */
  public SnapshotReader(String namespace, String configMap) {
    this.namespace = namespace;
    this.configMap = configMap;
    ObjectRef expected = new ObjectRef("v1", "ConfigMap", namespace, configMap, "");
    configuration = new ActiveConfiguration(expected, () -> now);
  }

  /**
   * The state of the cluster at one point in time.
   *
   * @param snapshot the Services, nodes and configuration, as the allocator would get them
   * @param owners the node that announces each Service on layer 2, where the documents show it
   */
  public record State(ClusterSnapshot snapshot, Map<ServiceKey, String> owners) {}

  /**
   * Returns the state of the cluster once its objects are exactly the given documents, and all
   * delayed configuration changes have been applied.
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
    return new State(NewServices.complete(snapshot, documents), owners(documents));
  }

  /**
   * Advances the simulated clock by a minute, so that {@link ActiveConfiguration} applies the
   * changes that it delays, such as the removal of a pool.
   */
  private void advanceClock() {
    now += Duration.ofMinutes(1).toNanos();
  }

  /**
   * Returns the node that announces each Service on layer 2. The node is taken from the Service's
   * ServiceL2Status, or else from its latest "announcing from node" event.
   */
  private static Map<ServiceKey, String> owners(Documents documents) {
    var events = new AnnouncementEvents();
    Map<ServiceKey, String> fromStatus = new HashMap<>();
    for (Document document : documents.all()) {
      JsonObject content = document.content();
      if (document.kind().equals("Event")) {
        events.add(content);
      } else if (document.kind().equals("ServiceL2Status")) {
        JsonObject status = Json.child(content, "status");
        fromStatus.put(
            new ServiceKey(Json.text(status, "serviceNamespace"), Json.text(status, "serviceName")),
            Json.text(status, "node"));
      }
    }
    Map<ServiceKey, String> owners = events.nodes();
    owners.putAll(fromStatus);
    return owners;
  }
}
