package io.herald.kubernetes.client;

import io.kubernetes.client.util.KubeConfig;
import java.util.List;
import java.util.Map;

/**
 * The context that was selected from the kubeconfig files.
 *
 * @param config the input for the Kubernetes client library. It contains only this context, and
 *     omits the exec plugin, which {@link ExecPlugin} runs instead
 * @param cluster the cluster's fields, including those that the client library ignores
 * @param user the user's fields; empty if the context has no user
 */
record KubeconfigContext(KubeConfig config, Map<?, ?> cluster, Map<?, ?> user) {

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
