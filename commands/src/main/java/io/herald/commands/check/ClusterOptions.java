package io.herald.commands.check;

import io.herald.commands.cli.KubeconfigOptions;
import io.herald.commands.documents.Documents;
import io.herald.commands.documents.LiveCluster;
import io.herald.commands.preview.PreviewSettings;
import io.herald.kubernetes.client.Kubeconfig;
import io.herald.speaker.settings.PodNamespace;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options that {@code check}, {@code plan} and {@code convert} share. They select the cluster
 * and Herald's namespace, and state the speakers' settings that affect which address and node a
 * Service gets.
 */
final class ClusterOptions {

  private static final String DEFAULT_NAMESPACE = "herald-system";

  @Mixin private KubeconfigOptions cluster = new KubeconfigOptions();

  @Option(
      names = {"-n", "--namespace"},
      paramLabel = "NAME",
      description =
          "Namespace of Herald's configuration. Default: inside a pod, the pod's namespace; otherwise"
              + " the one that the files name or, for check without files, the one in which the speakers"
              + " run; otherwise herald-system.")
  private @Nullable String namespace;

  @Option(
      names = "--config",
      paramLabel = "NAME",
      defaultValue = "config",
      description = "Name of the ConfigMap in MetalLB's old format (default: ${DEFAULT-VALUE}).")
  private String configMap = "config";

  @Option(
      names = "--lb-class",
      paramLabel = "CLASS",
      description = "The load balancer class that Herald serves.")
  private @Nullable String loadBalancerClass;

  @Option(
      names = "--ignore-exclude-lb",
      description = "Ignore the label that excludes nodes from external load balancers.")
  private boolean ignoreExcludeLabel;

  @Option(
      names = "--honour-exclude-lb-strictly",
      description =
          "Never announce from a node that is excluded from external load balancers, even if no other"
              + " node can (herald.services.honour-exclude-label-strictly).")
  private boolean honourExcludeLabelStrictly;

  /**
   * Returns the namespace in which Herald is assumed to read its configuration. That is the first
   * that is known of: {@code --namespace}, the namespace of the pod in which this command runs, the
   * one that the {@code files} name, and {@code herald-system}.
   */
  String namespace(Documents files) {
    if (namespace != null) {
      return namespace;
    }
    return PodNamespace.read().or(() -> files.namespace(configMap)).orElse(DEFAULT_NAMESPACE);
  }

  /**
   * Returns Herald's namespace in the running cluster. Without {@code --namespace}, and outside a
   * pod, it searches the cluster for the speakers.
   */
  String liveNamespace() throws IOException {
    Optional<String> known = givenNamespace().or(PodNamespace::read);
    return known.isPresent()
        ? known.get()
        : LiveCluster.speakerNamespace(kubeconfig()).orElse(DEFAULT_NAMESPACE);
  }

  /**
   * Returns a note that tells the user which namespace {@link #read} has assumed for Herald.
   * Returns empty if {@code --namespace} was given, if the files have no configuration, or if they
   * name the default namespace.
   */
  Optional<String> assumption(Documents files) {
    if (namespace != null || files.configuration().all().isEmpty()) {
      return Optional.empty();
    }
    String assumed = namespace(files);
    if (!files.namespace(configMap).equals(Optional.of(assumed))) {
      return Optional.of(
          "assumed that Herald runs in namespace %s, and that configuration without a namespace is applied there; otherwise give --namespace"
              .formatted(assumed));
    }
    return assumed.equals(PodNamespace.read().orElse(DEFAULT_NAMESPACE))
        ? Optional.empty()
        : Optional.of(
            ("assumed that Herald runs in namespace %s, as the files say. Herald reads only its own"
                    + " namespace, which is %s by default; give --namespace to be sure")
                .formatted(assumed, DEFAULT_NAMESPACE));
  }

  Optional<String> givenNamespace() {
    return Optional.ofNullable(namespace);
  }

  String configMap() {
    return configMap;
  }

  Kubeconfig kubeconfig() {
    return cluster.kubeconfig();
  }

  PreviewSettings preview() {
    return new PreviewSettings(
        Optional.ofNullable(loadBalancerClass), ignoreExcludeLabel, honourExcludeLabelStrictly);
  }
}
