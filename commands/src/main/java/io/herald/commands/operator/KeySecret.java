package io.herald.commands.operator;

import io.herald.kubernetes.access.AccessException;
import io.herald.kubernetes.access.ClusterAccess;
import io.herald.kubernetes.access.Tree;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Finds the Secret with the speakers' key from the spec of a speaker's pod. */
final class KeySecret {

  static final String DEFAULT = "herald-speakers";

  private final ClusterAccess cluster;
  private final Tree pod;
  private final Tree container;

  private KeySecret(ClusterAccess cluster, Tree pod) {
    this.cluster = cluster;
    this.pod = pod;
    container = named(pod.at("spec").objects("containers"), "speaker").orElse(Tree.EMPTY);
  }

  /**
   * Returns the Secret's name, or the default if the pod does not set one.
   *
   * @throws IOException if the key is in a folder that is not mounted from a Secret
   */
  static String name(ClusterAccess cluster, Tree pod) throws IOException {
    return new KeySecret(cluster, pod).name();
  }

  private String name() throws IOException {
    String secret = variable("HERALD_ENCRYPTION_SECRET");
    if (!secret.isEmpty()) {
      return secret;
    }
    String folder = variable("HERALD_ENCRYPTION_FOLDER");
    if (folder.isEmpty()) {
      return DEFAULT;
    }
    return container.objects("volumeMounts").stream()
        .filter(mount -> withSlash(mount.text("mountPath")).equals(withSlash(folder)))
        .flatMap(mount -> named(pod.at("spec").objects("volumes"), mount.text("name")).stream())
        .map(volume -> volume.at("secret").text("secretName"))
        .filter(name -> !name.isEmpty())
        .findFirst()
        .orElseThrow(
            () ->
                new IOException(
                    "the speakers' key is in HERALD_ENCRYPTION_FOLDER "
                        + folder
                        + ", which is not mounted from a Secret; set HERALD_ENCRYPTION_SECRET on the DaemonSet as well"));
  }

  private static String withSlash(String path) {
    return path.endsWith("/") ? path : path + "/";
  }

  /** Resolves a variable like the kubelet: {@code env} first, then the last {@code envFrom}. */
  private String variable(String name) {
    Optional<Tree> own = named(container.objects("env"), name);
    if (own.isPresent()) {
      return own.get().text("value");
    }
    return container.objects("envFrom").stream()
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

  private static Optional<Tree> named(List<Tree> objects, String name) {
    return objects.stream().filter(one -> one.text("name").equals(name)).findFirst();
  }
}
