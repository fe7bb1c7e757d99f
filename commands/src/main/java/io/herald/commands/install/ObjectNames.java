package io.herald.commands.install;

import io.herald.kubernetes.access.Tree;
import java.util.Locale;

/** Derives an object's API path and its name in messages from its manifest. */
final class ObjectNames {

  private ObjectNames() {}

  /**
   * Returns the path of the object's collection. It is right for every kind in Herald's manifests.
   */
  static String collection(Tree object) {
    String version = object.text("apiVersion");
    String namespace = object.at("metadata").text("namespace");
    return (version.contains("/") ? "/apis/" : "/api/")
        + version
        + (namespace.isEmpty() ? "" : "/namespaces/" + namespace)
        + "/"
        + object.text("kind").toLowerCase(Locale.ROOT).replaceFirst("y$", "ie")
        + "s";
  }

  static String path(Tree object) {
    return collection(object) + "/" + object.at("metadata").text("name");
  }

  /** Returns a name such as "Role herald-speaker". */
  static String describe(Tree object) {
    return object.text("kind") + " " + object.at("metadata").text("name");
  }
}
