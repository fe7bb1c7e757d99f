package io.herald.kubernetes.client;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Specifies which kubeconfig file and which of its contexts to use.
 *
 * @param file if empty, the credentials come from {@code $KUBECONFIG}, or else from {@code
 *     ~/.kube/config}, or else from the pod's service account
 * @param context if empty, the file's current context is used
 */
public record Kubeconfig(Optional<Path> file, Optional<String> context) {

  /** Selects the file and the context that kubectl uses when it is given no options. */
  public static final Kubeconfig DEFAULT = new Kubeconfig(Optional.empty(), Optional.empty());

  public static Kubeconfig at(Path file) {
    return new Kubeconfig(Optional.of(file), Optional.empty());
  }
}
