package io.herald.commands.check;

import io.herald.bootstrap.settings.InCluster;
import io.herald.commands.cli.KubeconfigOptions;
import io.herald.commands.preview.PreviewSettings;
import io.herald.kubernetes.client.Kubeconfig;
import io.herald.kubernetes.documents.Documents;
import io.herald.kubernetes.documents.LiveCluster;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options for the cluster, and for the speakers' settings that affect allocation and placement. */
final class ClusterOptions {

  private static final String DEFAULT_NAMESPACE = "herald-system";

  @Mixin private KubeconfigOptions cluster = new KubeconfigOptions();

  @Option(
      names = {"-n", "--namespace"},
      paramLabel = "NAME",
      description =
          "Namespace of Herald's configuration. Default: the pod's own, else that of the"
              + " configuration in the files or, for check without files, of the speakers, else herald-system.")
  private @Nullable String namespace;

  @Option(
      names = "--config",
      paramLabel = "NAME",
      defaultValue = "config",
      description = "Name of the v0.9 ConfigMap (default: ${DEFAULT-VALUE}).")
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
          "Do not announce an address if only nodes with that label could"
              + " (herald.services.honour-exclude-label-strictly).")
  private boolean honourExcludeLabelStrictly;

  /** Returns the namespace of the configuration, which may be inferred from {@code files}. */
  String namespace(Documents files) {
    if (namespace != null) {
      return namespace;
    }
    return InCluster.namespace().or(() -> files.namespace(configMap)).orElse(DEFAULT_NAMESPACE);
  }

  /** Returns the namespace of the configuration in the running cluster. */
  String liveNamespace() throws IOException {
    Optional<String> known = givenNamespace().or(InCluster::namespace);
    return known.isPresent()
        ? known.get()
        : LiveCluster.speakerNamespace(kubeconfig()).orElse(DEFAULT_NAMESPACE);
  }

  /** Returns a note if {@link #namespace} had to guess. */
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
    return assumed.equals(InCluster.namespace().orElse(DEFAULT_NAMESPACE))
        ? Optional.empty()
        : Optional.of(
            ("assumed that Herald runs in namespace %s, as the files say. It reads only its own"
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
