package io.herald.cluster.week;

import com.fasterxml.jackson.databind.JsonNode;
import io.herald.cluster.week.Observation.Endpoint;
import io.herald.kubernetes.client.Selection;
import io.herald.lab.ClusterApi;
import io.herald.lab.Opened;
import io.herald.lab.apiserver.json.Json;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Records when pods become ready, leave their Services, and end. Thread-safe. */
final class EndpointHistory implements AutoCloseable {
  private static final String SLICES =
      "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices";

  private record Key(String service, String pod, String node) {}

  private final Opened watches = new Opened();
  private final Map<String, JsonNode> slices = new HashMap<>();
  private final Map<Key, Instant> ready = new HashMap<>();
  private final Map<Key, Instant> served = new LinkedHashMap<>();
  private final Map<Key, Instant> withdrawn = new HashMap<>();
  private final Map<Key, Instant> left = new HashMap<>();
  private final Map<String, Instant> ended = new HashMap<>();

  EndpointHistory(ClusterApi api) {
    api.list(SLICES).forEach(slice -> onSlice("ADDED", slice));
    watches.add(api.watch(SLICES, Selection.ALL, this::onSlice));
    var fields = Selection.of("metadata name", "status containerStatuses");
    watches.add(api.watch(Applications.PODS, fields, this::onPod));
  }

  private synchronized void onSlice(String change, JsonNode changed) {
    var name = Json.text(changed, "metadata", "name");
    // A slice without ports lists pods that have the Service's labels but serve nothing.
    if (change.equals("DELETED") || changed.path("ports").isEmpty()) {
      slices.remove(name);
    } else {
      slices.put(name, changed);
    }
    var now = Instant.now();
    note(having("ready"), ready, withdrawn, now);
    note(having("serving"), served, left, now);
  }

  private static void note(
      Set<Key> present, Map<Key, Instant> begun, Map<Key, Instant> over, Instant now) {
    present.forEach(key -> begun.putIfAbsent(key, now));
    begun.keySet().stream()
        .filter(key -> !present.contains(key))
        .forEach(key -> over.putIfAbsent(key, now));
  }

  private Set<Key> having(String condition) {
    var keys = new HashSet<Key>();
    for (var slice : slices.values()) {
      var service = Json.text(slice, "metadata", "labels", "kubernetes.io/service-name");
      for (var endpoint : slice.path("endpoints")) {
        if (endpoint.path("conditions").path(condition).asBoolean()) {
          var pod = Json.text(endpoint, "targetRef", "name");
          keys.add(new Key(service, pod, Json.text(endpoint, "nodeName")));
        }
      }
    }
    return keys;
  }

  private synchronized void onPod(String change, JsonNode pod) {
    var name = Json.text(pod, "metadata", "name");
    var finished = pod.at("/status/containerStatuses/0/state/terminated/finishedAt");
    if (finished.isTextual()) {
      ended.putIfAbsent(name, Instant.parse(finished.asText()));
    } else if (change.equals("DELETED")) {
      ended.putIfAbsent(name, Instant.now());
    }
  }

  synchronized List<Endpoint> endpoints() {
    return served.keySet().stream()
        .map(
            key ->
                new Endpoint(
                    key.service(),
                    key.pod(),
                    key.node(),
                    ready.getOrDefault(key, Observation.NEVER),
                    withdrawn.getOrDefault(key, Observation.NEVER),
                    left.getOrDefault(key, Observation.NEVER),
                    ended.getOrDefault(key.pod(), Observation.NEVER)))
        .toList();
  }

  @Override
  public void close() {
    watches.close();
  }
}
