package io.herald.commands.access;

import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.Credentials;
import io.herald.kubernetes.client.Kubeconfig;
import io.herald.kubernetes.client.KubeconfigContext;
import io.herald.kubernetes.client.KubeconfigFiles;
import io.kubernetes.client.openapi.ApiClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Chooses how a command connects: directly with a static credential, and otherwise through {@link
 * KubectlProxy}.
 */
final class CommandCredentials {

  private CommandCredentials() {}

  static ApiClient client(KubectlProgram kubectl) throws IOException {
    Kubeconfig kubeconfig = kubectl.kubeconfig();
    List<Path> files;
    Optional<String> reason;
    try {
      files = KubeconfigFiles.of(kubeconfig, kubectl.environment());
      if (files.isEmpty()) {
        return Credentials.serviceAccountClient(ApiConnection.CLI_PING_INTERVAL);
      }
      KubeconfigContext context = KubeconfigFiles.read(files, kubeconfig.context());
      reason = context.reasonForKubectl(kubectl.environment());
      // Java's certificate authorities can differ from the system's, which kubectl uses.
      boolean prefersKubectl = kubeconfig.onlyKubectl() || context.usesSystemAuthorities();
      if (reason.isEmpty() && !(prefersKubectl && obstacle(kubectl, files).isEmpty())) {
        return Credentials.directClient(files, context, ApiConnection.CLI_PING_INTERVAL);
      }
    } catch (IOException unusable) {
      if (!kubectl.isInstalled()) {
        throw unusable;
      }
      // kubectl may find a kubeconfig elsewhere, or understand more of this one.
      try {
        return KubectlProxy.client(kubectl);
      } catch (KubectlProxy.StartException e) {
        throw kubeconfig.onlyKubectl() ? e : unusable;
      }
    }
    Optional<String> obstacle = obstacle(kubectl, files);
    if (reason.isPresent() && obstacle.isPresent()) {
      throw Credentials.refusal(files, reason.get(), obstacle.get());
    }
    return KubectlProxy.client(kubectl);
  }

  /** Says what the user has to do before kubectl can use these files, if anything. */
  private static Optional<String> obstacle(KubectlProgram kubectl, List<Path> files) {
    if (!kubectl.isInstalled()) {
      return Optional.of("install kubectl");
    }
    return files.stream().allMatch(Files::isRegularFile)
        ? Optional.empty()
        : Optional.of("kubectl cannot read a pipe again, so save it in a file");
  }
}
