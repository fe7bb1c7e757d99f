package io.herald.lab.bench.cluster;

import io.herald.lab.ClusterApi;
import io.herald.lab.apiserver.json.Json;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Thousands of Services that cost a cluster little: kube-proxy leaves them alone, they take no node
 * ports, and no controller looks for their endpoints, which are written by hand.
 */
public final class LightServices {
  private static final int AT_ONCE = 8;

  private final ClusterApi api;
  private final String namespace;
  private final String endpoint;

  /**
   * @param namespace where they are made
   * @param endpoint an address that they lead to, as a pod's
   */
  public LightServices(ClusterApi api, String namespace, String endpoint) {
    this.api = api;
    this.namespace = namespace;
    this.endpoint = endpoint;
  }

  /** Their names: {@code many-1}, {@code many-2} and so on. */
  public static List<String> names(int number) {
    return IntStream.rangeClosed(1, number).mapToObj(i -> "many-" + i).toList();
  }

  /** Makes each of them, several at a time. */
  public void create(List<String> names) {
    forEach(names, this::create);
  }

  /** Does something for each name, several at a time. */
  public static void forEach(List<String> names, Consumer<String> action) {
    var workers = Executors.newFixedThreadPool(AT_ONCE);
    try {
      var done =
          names.stream()
              .map(name -> workers.submit(() -> action.accept(name)))
              .collect(Collectors.toList());
      for (Future<?> each : done) {
        each.get();
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException why ? why : new IllegalStateException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      workers.shutdownNow();
    }
  }

  private void create(String name) {
    api.create(
        "/apis/discovery.k8s.io/v1/namespaces/" + namespace + "/endpointslices",
        Endpoints.slice(name, List.of(endpoint)));
    var service =
        Json.read(
            """
            {"apiVersion": "v1", "kind": "Service",
             "metadata": {"labels": {"service.kubernetes.io/service-proxy-name": "none"}},
             "spec": {"type": "LoadBalancer", "allocateLoadBalancerNodePorts": false,
                      "ports": [{"port": 80}]}}
            """);
    Json.child(service, "metadata").put("name", name);
    api.create("/api/v1/namespaces/" + namespace + "/services", service);
  }
}
