package io.herald.lab.bench.allocator;

import io.herald.lab.apiserver.ApiServer;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.apiserver.rest.CallRecord.Call;
import io.herald.lab.apiserver.store.Change;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The allocator's activity as seen by the API server. Thread-safe. */
final class Observed {
  private final ApiServer api;
  private final Map<String, Long> created = new ConcurrentHashMap<>();
  private final Map<String, Long> assigned = new ConcurrentHashMap<>();
  private final AtomicLong allocationEvents = new AtomicLong();
  private final AtomicLong otherEvents = new AtomicLong();
  private volatile long held;

  Observed(ApiServer api) {
    this.api = api;
    api.watch("v1", "Service", this::seen);
    api.watch("v1", "Event", this::event);
    api.watch("coordination.k8s.io/v1", "Lease", this::lease);
  }

  /** Runs inside the API server's write. */
  private void seen(Change change) {
    long now = System.nanoTime();
    var name = Json.text(change.object(), "metadata", "name");
    if (change.type() == Change.Type.ADDED) {
      created.put(name, now);
    }
    if (change.type() != Change.Type.DELETED && !Population.address(change.object()).isEmpty()) {
      assigned.putIfAbsent(name, now);
    }
  }

  private void event(Change change) {
    if (change.type() != Change.Type.DELETED) {
      boolean allocation = Json.text(change.object(), "reason").equals("IPAllocated");
      (allocation ? allocationEvents : otherEvents).incrementAndGet();
    }
  }

  private void lease(Change change) {
    if (held == 0 && !Json.text(change.object(), "spec", "holderIdentity").isEmpty()) {
      held = System.nanoTime();
    }
  }

  /** Clears the recorded requests, events and Lease holder. */
  void clear() {
    api.calls().clear();
    allocationEvents.set(0);
    otherEvents.set(0);
    held = 0;
  }

  /** When the Lease was acquired, as {@link System#nanoTime()}; 0 until then. */
  long held() {
    return held;
  }

  /** When a Service got its address; null while it has none. */
  @Nullable Long assignedAt(String service) {
    return assigned.get(service);
  }

  /** The time from the creation of a Service to its address assignment, in milliseconds. */
  double millis(String service) {
    var from = created.get(service);
    var to = assigned.get(service);
    if (from == null || to == null) {
      throw new IllegalStateException("Service " + service + " has no address");
    }
    return (to - from) / 1e6;
  }

  long statusWrites() {
    return calls(call -> call.resource().equals("services") && call.subresource().equals("status"));
  }

  /** The number of writes of events that report which address a Service got. */
  long allocationEvents() {
    return allocationEvents.get();
  }

  /** The number of writes of other events, such as which node announces an address. */
  long otherEvents() {
    return otherEvents.get();
  }

  /** The number of requests from the speaker, excluding Lease renewals. */
  long requests() {
    return calls(call -> !call.resource().equals("leases"));
  }

  private long calls(Predicate<Call> which) {
    return api.calls().counts().entrySet().stream()
        .filter(entry -> entry.getKey().userAgent().startsWith("herald"))
        .filter(entry -> which.test(entry.getKey()))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }
}
