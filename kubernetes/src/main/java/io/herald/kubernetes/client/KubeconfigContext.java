package io.herald.kubernetes.client;

import io.kubernetes.client.util.KubeConfig;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The context that was selected from the kubeconfig files.
 *
 * @param config the input for the Kubernetes client library. It contains only this context, and
 *     nothing that would make the library run a program or redeem a refresh token
 * @param cluster the cluster's fields, including those that the client library ignores
 * @param user the user's fields; empty if the context has no user
 */
record KubeconfigContext(KubeConfig config, Map<?, ?> cluster, Map<?, ?> user) {

  private static final Set<String> STATIC_FIELDS =
      Set.of(
          "token",
          "client-certificate",
          "client-certificate-data",
          "client-key",
          "client-key-data",
          "as",
          "as-uid",
          "as-groups",
          "as-user-extra",
          "extensions");

  /**
   * Returns whether the context has at most one credential, which never changes, and does not rely
   * on the system's certificate authorities, which can differ from Java's.
   */
  boolean isSelfContained() {
    boolean certificate = user.containsKey("client-key") || user.containsKey("client-key-data");
    return STATIC_FIELDS.containsAll(user.keySet())
        && !(certificate && user.containsKey("token"))
        && (text(cluster, "server").startsWith("http://")
            || cluster.containsKey("certificate-authority")
            || cluster.containsKey("certificate-authority-data")
            || Boolean.TRUE.equals(cluster.get("insecure-skip-tls-verify")));
  }

  /** Returns the field if it is a string, or else an empty string. */
  static String text(Map<?, ?> fields, String name) {
    return fields.get(name) instanceof String text ? text : "";
  }

  static List<String> texts(Map<?, ?> fields, String name) {
    return fields.get(name) instanceof List<?> list
        ? list.stream().map(String::valueOf).toList()
        : List.of();
  }

  static Map<?, ?> map(Map<?, ?> fields, String name) {
    return fields.get(name) instanceof Map<?, ?> map ? map : Map.of();
  }
}
