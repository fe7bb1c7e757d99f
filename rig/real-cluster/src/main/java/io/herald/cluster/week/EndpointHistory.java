package io.herald.cluster.week;

import com.fasterxml.jackson.databind.JsonNode;
import io.herald.cluster.week.Observation.Endpoint;
import io.herald.kubernetes.client.Selection;
import io.herald.lab.ClusterApi;
import io.herald.lab.Opened;
import io.herald.lab.apiserver.json.Json;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Records the {@link Endpoint}s of all Services. Thread-safe. */
final class EndpointHistory implements AutoCloseable {
  private static final String SLICES =
      "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices";

  private static final String HERALDS_MARK = "HeraldNodeIsSilent";

  private record Key(String service, String pod, String node) {
    Endpoint between(Instant ready, Instant withdrawn) {
      return new Endpoint(service, pod, node, ready, withdrawn);
    }
  }

  private final Opened watches = new Opened();
  private final Map<String, JsonNode> slices = new HashMap<>();
  private final Set<String> readyPods = new HashSet<>();

  /** The pods that Kubernetes' node controller, and not Herald, has last marked as not ready. */
  private final Set<String> markedByKubernetes = new HashSet<>();

  private final Map<Key, Instant> readySince = new HashMap<>();
  private final List<Endpoint> past = new ArrayList<>();

  EndpointHistory(ClusterApi api) {
    api.list(Applications.PODS).forEach(pod -> onPod("ADDED", pod));
    api.list(SLICES).forEach(slice -> onSlice("ADDED", slice));
    // These pods have been ready since before the step.
    readySince.replaceAll((key, now) -> Instant.EPOCH);
    watches.add(api.watch(SLICES, Selection.ALL, this::onSlice));
    var fields = Selection.of("metadata name", "status containerStatuses", "status conditions");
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
    update();
  }

  /** Reads the container's readiness, because Herald's mark changes the pod's. */
  private synchronized void onPod(String change, JsonNode pod) {
    var name = Json.text(pod, "metadata", "name");
    if (!change.equals("DELETED") && pod.at("/status/containerStatuses/0/ready").asBoolean()) {
      readyPods.add(name);
      pod.at("/status/conditions").forEach(condition -> recordMark(name, condition));
    } else {
      readyPods.remove(name);
    }
    update();
  }

  private void recordMark(String pod, JsonNode condition) {
    if (Json.text(condition, "type").equals("Ready")
        && Json.text(condition, "status").equals("False")) {
      if (Json.text(condition, "reason").equals(HERALDS_MARK)) {
        markedByKubernetes.remove(pod);
      } else {
        markedByKubernetes.add(pod);
      }
    }
  }

  private void update() {
    var now = Instant.now();
    var ready = ready();
    ready.forEach(key -> readySince.putIfAbsent(key, now));
    for (var key : List.copyOf(readySince.keySet())) {
      if (!ready.contains(key)) {
        past.add(key.between(readySince.remove(key), now));
      }
    }
  }

  private Set<Key> ready() {
    var keys = new HashSet<Key>();
    for (var slice : slices.values()) {
      var service = Json.text(slice, "metadata", "labels", "kubernetes.io/service-name");
      for (var endpoint : slice.path("endpoints")) {
        var pod = Json.text(endpoint, "targetRef", "name");
        boolean withdrawn =
            endpoint.at("/conditions/terminating").asBoolean()
                || (markedByKubernetes.contains(pod)
                    && !endpoint.at("/conditions/ready").asBoolean());
        if (readyPods.contains(pod) && !withdrawn) {
          keys.add(new Key(service, pod, Json.text(endpoint, "nodeName")));
        }
      }
    }
    return keys;
  }

  synchronized List<Endpoint> endpoints() {
    var all = new ArrayList<>(past);
    readySince.forEach((key, since) -> all.add(key.between(since, Observation.NEVER)));
    return all;
  }

  @Override
  public void close() {
    watches.close();
  }
}
