package io.herald.lab.apiserver.custom;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.apiserver.kinds.ApiException;
import io.herald.lab.apiserver.kinds.Strategy;
import org.jspecify.annotations.Nullable;

/**
 * The defaults and the conversion of one version of a custom resource, as its definition specifies
 * them.
 *
 * @param apiVersion this version, with the group
 * @param storedApiVersion the version that objects are stored in
 * @param schema the definition's {@code openAPIV3Schema}
 * @param asksWebhook whether the definition requires a conversion webhook, which the lab does not
 *     serve
 */
record CustomStrategy(
    String apiVersion, String storedApiVersion, JsonNode schema, boolean asksWebhook)
    implements Strategy {
  @Override
  public void complete(ObjectNode object, @Nullable ObjectNode old) {
    applyDefaults(object, schema);
  }

  private static void applyDefaults(JsonNode value, JsonNode schema) {
    if (value instanceof ObjectNode object) {
      for (var property : Json.fields(schema.path("properties"))) {
        if (!object.has(property.getKey()) && property.getValue().has("default")) {
          object.set(property.getKey(), property.getValue().get("default").deepCopy());
        }
        applyDefaults(object.path(property.getKey()), property.getValue());
      }
    } else if (value.isArray()) {
      value.forEach(element -> applyDefaults(element, schema.path("items")));
    }
  }

  @Override
  public ObjectNode toWire(ObjectNode stored) {
    return versioned(stored, apiVersion);
  }

  @Override
  public ObjectNode fromWire(ObjectNode wire) {
    return versioned(wire, storedApiVersion);
  }

  private ObjectNode versioned(ObjectNode object, String version) {
    if (Json.text(object, "apiVersion").equals(version)) {
      return object;
    }
    if (asksWebhook) {
      throw ApiException.internal(
          "conversion webhook for "
              + Json.text(object, "apiVersion")
              + ", Kind="
              + Json.text(object, "kind")
              + " failed: nobody answers for it");
    }
    ObjectNode copy = Json.object();
    copy.setAll(object);
    return copy.put("apiVersion", version);
  }
}
