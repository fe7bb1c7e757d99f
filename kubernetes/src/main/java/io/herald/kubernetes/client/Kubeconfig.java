package io.herald.kubernetes.client;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Selects a kubeconfig and its context.
 *
 * @param file if empty, the first that exists of {@code $KUBECONFIG}, {@code ~/.kube/config} and
 *     the pod's service account
 * @param context if empty, the current context
 */
public record Kubeconfig(Optional<Path> file, Optional<String> context) {

  /** The defaults of kubectl. */
  public static final Kubeconfig DEFAULT = new Kubeconfig(Optional.empty(), Optional.empty());

  public static Kubeconfig at(Path file) {
    return new Kubeconfig(Optional.of(file), Optional.empty());
  }
}
