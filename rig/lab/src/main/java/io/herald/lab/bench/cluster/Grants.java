package io.herald.lab.bench.cluster;

import io.herald.kubernetes.client.Selection;
import io.herald.lab.ClusterApi;
import io.herald.lab.Lab;
import io.herald.lab.apiserver.json.Json;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Records the first address that each Service of a namespace gets. Thread-safe. */
public final class Grants implements AutoCloseable {
  private final Map<String, Grant> grants = new ConcurrentHashMap<>();
  private final AutoCloseable watch;

  /**
   * An address that was assigned to a Service.
   *
   * @param at when the client observed it, as {@link System#nanoTime()}
   */
  public record Grant(String address, long at) {}

  /** Starts to watch the Services. */
  public Grants(ClusterApi api, String namespace) {
    watch =
        api.watch(
            "/api/v1/namespaces/" + namespace + "/services",
            Selection.of("metadata name", "status loadBalancer ingress ip"),
            (change, service) ->
                Workbench.address(service)
                    .ifPresent(
                        address ->
                            grants.putIfAbsent(
                                Json.text(service, "metadata", "name"),
                                new Grant(address, System.nanoTime()))));
  }

  /** Waits until each of these Services has an address. */
  public Map<String, Grant> await(List<String> services, Duration limit) {
    return Lab.poll(
        "addresses for " + services.size() + " Services; has the load balancer as many to give?",
        limit,
        () ->
            grants.keySet().containsAll(services)
                ? Optional.of(
                    services.stream().collect(Collectors.toMap(name -> name, grants::get)))
                : Optional.empty());
  }

  @Override
  public void close() throws Exception {
    watch.close();
  }
}
