package io.herald.commands.client;

import io.herald.kubernetes.access.AccessException;
import io.herald.kubernetes.access.ClusterAccess;
import io.herald.kubernetes.access.Tree;
import java.util.List;
import java.util.Optional;

/** Reads a speaker's settings from the spec of its pod, without asking the speaker. */
record SpeakerContainer(ClusterAccess cluster, Tree pod) {

  Tree spec() {
    return named(pod.at("spec").objects("containers"), "speaker").orElse(Tree.EMPTY);
  }

  /**
   * Returns the value of an environment variable of the speaker's container, or an empty string. As
   * in the kubelet, {@code env} takes precedence over the ConfigMaps in {@code envFrom}, and the
   * last of those wins.
   */
  String variable(String name) {
    Optional<Tree> own = named(spec().objects("env"), name);
    if (own.isPresent()) {
      return own.get().text("value");
    }
    return spec().objects("envFrom").stream()
        .map(source -> source.at("configMapRef").text("name"))
        .filter(configMap -> !configMap.isEmpty())
        .map(configMap -> data(configMap).text(name))
        .filter(value -> !value.isEmpty())
        .reduce((first, last) -> last)
        .orElse("");
  }

  private Tree data(String configMap) {
    String namespace = pod.at("metadata").text("namespace");
    try {
      return cluster.get("/api/v1/namespaces/" + namespace + "/configmaps/" + configMap).at("data");
    } catch (AccessException e) {
      // Treat a missing or unreadable ConfigMap as empty. It is optional, and callers fall back to
      // the default of the variable that they look up.
      return Tree.EMPTY;
    }
  }

  static Optional<Tree> named(List<Tree> objects, String name) {
    return objects.stream().filter(object -> object.text("name").equals(name)).findFirst();
  }
}
