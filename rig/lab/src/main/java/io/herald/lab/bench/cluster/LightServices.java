package io.herald.lab.bench.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.ClusterApi;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.kubeproxy.KubeProxy;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Thousands of Services that put little load on a cluster: kube-proxy ignores them, they use no
 * node ports, and their endpoints are written directly instead of by a controller.
 */
public final class LightServices {
  private static final int AT_ONCE = 8;

  private final ClusterApi api;
  private final String namespace;
  private final String endpoint;

  /**
   * @param namespace the namespace to create the Services in
   * @param endpoint the address that they route to, such as a pod's
   */
  public LightServices(ClusterApi api, String namespace, String endpoint) {
    this.api = api;
    this.namespace = namespace;
    this.endpoint = endpoint;
  }

  /** The Service names: {@code many-1}, {@code many-2} and so on. */
  public static List<String> names(int number) {
    return IntStream.rangeClosed(1, number).mapToObj(i -> "many-" + i).toList();
  }

  /** Creates the Services, several at a time. */
  public void create(List<String> names) {
    forEach(names, this::create);
  }

  /** Runs an action for each name, several at a time. */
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
    api.create(slices(namespace), slice(name, List.of(endpoint)));
    api.create(services(namespace), service(name));
  }

  /** The API path of a namespace's Services. */
  public static String services(String namespace) {
    return "/api/v1/namespaces/" + namespace + "/services";
  }

  /** The API path of a namespace's EndpointSlices. */
  public static String slices(String namespace) {
    return "/apis/discovery.k8s.io/v1/namespaces/" + namespace + "/endpointslices";
  }

  /** Returns a Service of type LoadBalancer. */
  public static ObjectNode service(String name) {
    var service =
        Json.read(
            """
            {"apiVersion": "v1", "kind": "Service",
             "spec": {"type": "LoadBalancer", "allocateLoadBalancerNodePorts": false,
                      "ports": [{"port": 80}]}}
            """);
    Json.child(service, "metadata").put("name", name);
    return hidden(service);
  }

  /** Returns the slice of a Service, which has the same name. */
  public static ObjectNode slice(String name, List<String> endpoints) {
    return hidden(Endpoints.slice(name, endpoints));
  }

  private static ObjectNode hidden(ObjectNode object) {
    Json.child(object, "metadata", "labels").put(KubeProxy.OTHER_PROXY, "none");
    return object;
  }
}
