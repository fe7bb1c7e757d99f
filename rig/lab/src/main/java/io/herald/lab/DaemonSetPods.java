package io.herald.lab;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.ApiServer;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.Host;
import io.herald.lab.node.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Simulates what Kubernetes creates from the DaemonSet in {@code manifests/base}: a speaker Pod on
 * each node, and the environment variables of its container.
 */
public final class DaemonSetPods {
  private final JsonNode template;

  /** Reads the DaemonSet. */
  public DaemonSetPods() {
    try {
      var daemonSet = Files.readString(Checkout.file("manifests/base/daemonset.yaml"));
      template = Json.at(Json.read(daemonSet), "spec", "template");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Creates the Pod of each node; the node's kubelet reports that it is ready. */
  public void create(ApiServer api, List<Node> nodes) {
    for (var node : nodes) {
      var pod = Json.object().put("apiVersion", "v1").put("kind", "Pod");
      ObjectNode metadata = template.path("metadata").deepCopy();
      pod.set("metadata", metadata);
      metadata.put("name", name(node.host())).put("namespace", Speakers.NAMESPACE);
      pod.set("spec", template.path("spec").deepCopy());
      Json.child(pod, "spec").put("nodeName", node.name());
      api.apply(pod);
    }
  }

  /** All environment variables of the container on a host. */
  public Map<String, String> environment(Host host) {
    var environment = new HashMap<>(fields(host));
    for (var variable : variables()) {
      if (variable.has("value")) {
        environment.put(Json.text(variable, "name"), Json.text(variable, "value"));
      }
    }
    return environment;
  }

  /** The environment variables that identify the Pod and its location. */
  Map<String, String> fields(Host host) {
    var values =
        Map.of(
            "metadata.name", name(host),
            "metadata.namespace", Speakers.NAMESPACE,
            "spec.nodeName", host.name(),
            "status.hostIP", host.clusterAddresses().ipv4(),
            "status.podIP", host.clusterAddresses().ipv4());
    var fields = new HashMap<String, String>();
    for (var variable : variables()) {
      var path = Json.text(variable, "valueFrom", "fieldRef", "fieldPath");
      if (!path.isEmpty()) {
        fields.put(Json.text(variable, "name"), Objects.requireNonNull(values.get(path), path));
      }
    }
    return fields;
  }

  private JsonNode variables() {
    return Json.at(template, "spec", "containers").path(0).path("env");
  }

  private static String name(Host host) {
    return "speaker-" + host.name();
  }
}
