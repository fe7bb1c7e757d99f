package io.herald.commands.client;

import com.google.gson.JsonObject;
import io.herald.commands.access.AccessException;
import io.herald.commands.access.ClusterAccess;
import io.herald.model.json.Json;
import java.util.List;
import java.util.Optional;

/** Reads a speaker's settings from the spec of its pod, without asking the speaker. */
record SpeakerContainer(ClusterAccess cluster, JsonObject pod) {

  JsonObject spec() {
    return named(Json.objects(pod, "spec", "containers"), "speaker").orElse(new JsonObject());
  }

  /**
   * Returns the value of an environment variable of the speaker's container, or an empty string. As
   * in the kubelet, {@code env} takes precedence over the ConfigMaps in {@code envFrom}, and the
   * last of those wins.
   */
  String variable(String name) {
    Optional<JsonObject> own = named(Json.objects(spec(), "env"), name);
    if (own.isPresent()) {
      return Json.text(own.get(), "value");
    }
    return Json.objects(spec(), "envFrom").stream()
        .map(source -> Json.text(source, "configMapRef", "name"))
        .filter(configMap -> !configMap.isEmpty())
        .map(configMap -> Json.text(data(configMap), name))
        .filter(value -> !value.isEmpty())
        .reduce((first, last) -> last)
        .orElse("");
  }

  private JsonObject data(String configMap) {
    String namespace = Json.text(pod, "metadata", "namespace");
    try {
      return Json.child(
          cluster.get("/api/v1/namespaces/" + namespace + "/configmaps/" + configMap), "data");
    } catch (AccessException e) {
      // Treat a missing or unreadable ConfigMap as empty. It is optional, and callers fall back to
      // the default of the variable that they look up.
      return new JsonObject();
    }
  }

  static Optional<JsonObject> named(List<JsonObject> objects, String name) {
    return objects.stream().filter(object -> Json.text(object, "name").equals(name)).findFirst();
  }
}
