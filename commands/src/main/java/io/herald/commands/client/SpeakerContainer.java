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

  /** Resolves a variable like the kubelet: {@code env} first, then the last {@code envFrom}. */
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
      // The ConfigMap is optional, and the default name may still be right.
      return Tree.EMPTY;
    }
  }

  static Optional<Tree> named(List<Tree> objects, String name) {
    return objects.stream().filter(one -> one.text("name").equals(name)).findFirst();
  }
}
