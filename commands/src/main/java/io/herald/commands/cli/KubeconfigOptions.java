package io.herald.commands.cli;

import io.herald.kubernetes.client.Kubeconfig;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that choose a cluster, named as in kubectl. */
public final class KubeconfigOptions {

  @Option(
      names = "--kubeconfig",
      paramLabel = "FILE",
      description =
          "Kubeconfig of the cluster. Default: $KUBECONFIG, ~/.kube/config, or the pod's service"
              + " account.")
  private @Nullable Path file;

  @Option(
      names = "--context",
      paramLabel = "NAME",
      description = "Context of the kubeconfig. Default: the current one.")
  private @Nullable String context;

  public Kubeconfig kubeconfig() {
    return new Kubeconfig(Optional.ofNullable(file), Optional.ofNullable(context));
  }
}
