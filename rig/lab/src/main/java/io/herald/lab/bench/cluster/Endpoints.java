package io.herald.lab.bench.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.json.Json;
import java.util.Collection;

/** EndpointSlices written by hand, for ports that Kubernetes finds no endpoints for. */
final class Endpoints {
  private Endpoints() {}

  /** Returns a slice that routes a Service's port 80 to the given pods. */
  static ObjectNode slice(String service, Collection<String> addresses) {
    var slice =
        Json.read(
            """
            {"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": "IPv4",
             "ports": [{"port": 80}]}
            """);
    var metadata = Json.child(slice, "metadata").put("name", service);
    Json.child(metadata, "labels").put("kubernetes.io/service-name", service);
    var endpoints = slice.putArray("endpoints");
    for (var address : addresses) {
      var endpoint = endpoints.addObject();
      endpoint.putArray("addresses").add(address);
      Json.child(endpoint, "conditions").put("ready", true);
    }
    return slice;
  }
}
