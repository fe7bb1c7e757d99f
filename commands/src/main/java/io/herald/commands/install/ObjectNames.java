package io.herald.commands.install;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import java.util.Locale;

/** Derives an object's API path and its name in messages from its manifest. */
final class ObjectNames {

  private ObjectNames() {}

  /**
   * Returns the path of the object's collection. It is right for every kind in Herald's manifests.
   */
  static String collection(JsonObject object) {
    String version = Json.text(object, "apiVersion");
    String namespace = Json.text(object, "metadata", "namespace");
    return (version.contains("/") ? "/apis/" : "/api/")
        + version
        + (namespace.isEmpty() ? "" : "/namespaces/" + namespace)
        + "/"
        + Json.text(object, "kind").toLowerCase(Locale.ROOT).replaceFirst("y$", "ie")
        + "s";
  }

  static String path(JsonObject object) {
    return collection(object) + "/" + Json.text(object, "metadata", "name");
  }

  /** Returns a name such as "Role herald-speaker". */
  static String describe(JsonObject object) {
    return Json.text(object, "kind") + " " + Json.text(object, "metadata", "name");
  }
}
