package io.herald.lab.apiserver.rest;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts requests by client and type, so that a test can compare them with the RBAC roles.
 * Thread-safe.
 */
public final class CallRecord {
  private final Map<Call, LongAdder> counts = new ConcurrentHashMap<>();

  /**
   * One type of request.
   *
   * @param userAgent the client that sent it
   * @param verb the RBAC verb
   * @param group empty for the core group
   * @param resource the plural name, or the path of a non-resource URL
   * @param subresource empty for the object itself
   * @param namespace empty for all namespaces, or cluster-wide objects
   * @param name the object's name, from the path or a field selector, as RBAC sees it; empty for a
   *     whole collection
   */
  public record Call(
      String userAgent,
      String verb,
      String group,
      String resource,
      String subresource,
      String namespace,
      String name) {}

  void add(Call call) {
    counts.computeIfAbsent(call, c -> new LongAdder()).increment();
  }

  /** All requests so far, with their counts. */
  public Map<Call, Long> counts() {
    Map<Call, Long> result = new ConcurrentHashMap<>();
    counts.forEach((call, count) -> result.put(call, count.sum()));
    return result;
  }

  public void clear() {
    counts.clear();
  }

  ArrayNode toJson() {
    ArrayNode array = Json.array();
    List<Map.Entry<Call, Long>> entries = new ArrayList<>(counts().entrySet());
    entries.sort(Map.Entry.comparingByKey(Comparator.comparing(Call::toString)));
    for (Map.Entry<Call, Long> entry : entries) {
      ObjectNode call = Json.MAPPER.valueToTree(entry.getKey());
      array.add(call.put("count", entry.getValue()));
    }
    return array;
  }
}
