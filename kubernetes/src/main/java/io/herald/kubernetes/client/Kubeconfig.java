package io.herald.kubernetes.client;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Specifies which kubeconfig file and which of its contexts to use.
 *
 * @param file if empty, the credentials come from {@code $KUBECONFIG}, or else from {@code
 *     ~/.kube/config}, or else from the pod's service account
 * @param context if empty, the file's current context is used
 * @param onlyKubectl whether a command must connect through kubectl even if it could connect itself
 */
public record Kubeconfig(Optional<Path> file, Optional<String> context, boolean onlyKubectl) {

  /** Selects the file and the context that kubectl uses when it is given no options. */
  public static final Kubeconfig DEFAULT = new Kubeconfig(Optional.empty(), Optional.empty());

  public Kubeconfig(Optional<Path> file, Optional<String> context) {
    this(file, context, false);
  }

  /**
   * Returns a selection that reaches the same cluster as kubectl does. The kubectl of k3s and
   * microk8s finds its file in a place that only it knows.
   */
  public Kubeconfig throughKubectl() {
    return new Kubeconfig(file, context, true);
  }

  public static Kubeconfig at(Path file) {
    return new Kubeconfig(Optional.of(file), Optional.empty());
  }
}
