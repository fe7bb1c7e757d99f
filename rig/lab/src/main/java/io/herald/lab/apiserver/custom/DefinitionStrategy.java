package io.herald.lab.apiserver.custom;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.apiserver.kinds.Strategy;
import org.jspecify.annotations.Nullable;

/**
 * The strategy for CustomResourceDefinitions. They are served immediately, so they are always
 * Established.
 */
final class DefinitionStrategy implements Strategy {
  @Override
  public void complete(ObjectNode definition, @Nullable ObjectNode old) {
    var status = Json.child(definition, "status");
    var stored = status.putArray("storedVersions");
    for (var version : definition.path("spec").path("versions")) {
      if (version.path("storage").asBoolean()) {
        stored.add(Json.text(version, "name"));
      }
    }
    status
        .putArray("conditions")
        .addObject()
        .put("type", "Established")
        .put("status", "True")
        .put("reason", "InitialNamesAccepted");
  }
}
