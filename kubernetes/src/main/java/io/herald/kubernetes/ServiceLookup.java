package io.herald.kubernetes;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.KubernetesSettings;
import io.herald.kubernetes.watch.StoredCluster;
import io.herald.model.json.Json;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.snapshot.TestedService;
import io.herald.model.spread.Ports;
import io.kubernetes.client.openapi.ApiException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads a single Service for a speaker, which does not watch the Services. */
public final class ServiceLookup {

  private static final Logger log = LoggerFactory.getLogger(ServiceLookup.class);

  /** The timeout is short, because an operator is waiting. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final KubernetesSettings settings;

  public ServiceLookup(KubernetesSettings settings) {
    this.settings = settings;
  }

  /** Returns the Service, or empty if it does not exist or cannot be read. The call blocks. */
  public Optional<TestedService> read(ServiceKey key) {
    try (ApiConnection connection = ApiConnection.open(settings.kubeconfig())) {
      // The request is a list, because the speakers lack the permission to get a Service.
      JsonObject list =
          connection.get(
              "/api/v1/namespaces/" + key.namespace() + "/services",
              Map.of("fieldSelector", "metadata.name=" + key.name()),
              TIMEOUT);
      return Json.objects(list, "items").stream()
          .map(ServiceLookup::parse)
          .filter(service -> service.key().equals(key))
          .findFirst();
    } catch (IOException | ApiException | JsonParseException e) {
      log.atDebug().setCause(e).addKeyValue("service", key).log("could not read a Service");
      return Optional.empty();
    }
  }

  static TestedService parse(JsonObject object) {
    Map<Integer, Integer> nodePorts = new HashMap<>();
    for (JsonObject port : Json.objects(object, "spec", "ports")) {
      String protocol = Json.text(port, "protocol");
      if (protocol.isEmpty() || protocol.equals(Ports.TCP)) {
        nodePorts.put(Json.number(port, "port"), Json.number(port, "nodePort"));
      }
    }
    Service service = StoredCluster.service(object);
    return new TestedService(service.key(), service.exposure(), nodePorts);
  }
}
