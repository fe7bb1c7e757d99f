package io.herald.cluster.nodefailures;

import com.fasterxml.jackson.databind.JsonNode;
import io.herald.kubernetes.client.Selection;
import io.herald.lab.ClusterApi;
import io.herald.lab.apiserver.json.Json;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Records when the workload's pods are marked not ready, and by which component. Thread-safe. */
final class PodWatch {
  private final Map<String, Mark> marks = new ConcurrentHashMap<>();
  private volatile long since = System.nanoTime();

  /**
   * A pod that was marked not ready.
   *
   * @param seconds since the fault
   * @param byHerald whether Herald marked it, rather than Kubernetes
   */
  record Mark(String node, double seconds, boolean byHerald) {}

  /** Returns a handle that stops the watch. */
  AutoCloseable start(ClusterApi api) {
    return api.watch("/api/v1/namespaces/default/pods", Selection.ALL, (change, pod) -> see(pod));
  }

  /** Clears the records, and measures time from this {@link System#nanoTime()}. */
  void reset(long now) {
    since = now;
    marks.clear();
  }

  /**
   * Returns each node's first mark by Herald and first mark by Kubernetes since the reset, in
   * order.
   */
  List<Mark> marks() {
    return marks.values().stream().sorted(Comparator.comparingDouble(Mark::seconds)).toList();
  }

  void see(JsonNode pod) {
    for (var condition : Json.at(pod, "status", "conditions")) {
      if (Json.text(condition, "type").equals("Ready")
          && !Json.text(condition, "status").equals("True")) {
        var node = Json.text(pod, "spec", "nodeName");
        boolean byHerald = Json.text(condition, "reason").startsWith("Herald");
        marks.putIfAbsent(
            node + byHerald, new Mark(node, (System.nanoTime() - since) / 1e9, byHerald));
      }
    }
  }
}
