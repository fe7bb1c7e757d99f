package io.herald.lab;

import io.herald.lab.apiserver.ApiServer;
import io.herald.lab.apiserver.json.Json;

/** The Service {@code default/kubernetes}, which a real API server creates for itself. */
final class ApiServerService {

  private static final String SERVICE =
      """
      {"apiVersion": "v1", "kind": "Service",
       "metadata": {"name": "kubernetes", "namespace": "default"},
       "spec": {"ports": [{"name": "https", "port": 443, "targetPort": %d}]}}
      """;

  private static final String SLICE =
      """
      {"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice",
       "metadata": {"name": "kubernetes", "namespace": "default",
                    "labels": {"kubernetes.io/service-name": "kubernetes"}},
       "addressType": "IPv4",
       "endpoints": [{"addresses": ["%s"]}],
       "ports": [{"name": "https", "port": %d}]}
      """;

  private ApiServerService() {}

  static void create(ApiServer api, String address, int port) {
    api.apply(Json.read(SERVICE.formatted(port)));
    api.apply(Json.read(SLICE.formatted(address, port)));
  }
}
