package io.herald.kubernetes.client;

import static java.util.stream.Collectors.joining;

import io.kubernetes.client.openapi.ApiClient;
import io.kubernetes.client.util.ClientBuilder;
import io.kubernetes.client.util.Config;
import io.kubernetes.client.util.KubeConfig;
import io.kubernetes.client.util.credentials.AccessTokenAuthentication;
import io.kubernetes.client.util.credentials.Authentication;
import io.kubernetes.client.util.credentials.TokenFileAuthentication;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Configures the Kubernetes client library from a kubeconfig file or from the pod's service
 * account. Only static credentials are supported.
 */
public final class Credentials {
  /**
   * How often a token file is read again. This limits how long a pod keeps using a token that the
   * kubelet has rotated.
   */
  private static final Duration TOKEN_RELOAD_INTERVAL = Duration.ofSeconds(10);

  private Credentials() {}

  /**
   * Returns the client for a speaker, which always connects directly. It ignores the proxy
   * variables, as it does with its service account.
   */
  public static ApiClient client(Kubeconfig kubeconfig, Duration pingInterval) throws IOException {
    List<Path> files = KubeconfigFiles.of(kubeconfig, System.getenv());
    if (files.isEmpty()) {
      return serviceAccountClient(pingInterval);
    }
    KubeconfigContext context = KubeconfigFiles.read(files, kubeconfig.context());
    Optional<String> reason = context.reasonForKubectl(Map.of());
    if (reason.isPresent()) {
      throw refusal(
          files, reason.get(), "a speaker has no kubectl, so use the pod's service account");
    }
    return directClient(files, context, pingInterval);
  }

  public static ApiClient serviceAccountClient(Duration pingInterval) throws IOException {
    return build(inCluster(), pingInterval);
  }

  /** Returns the client for a context that has no {@link KubeconfigContext#reasonForKubectl}. */
  public static ApiClient directClient(
      List<Path> files, KubeconfigContext context, Duration pingInterval) throws IOException {
    return build(direct(files, context), pingInterval);
  }

  /** Returns the error for a kubeconfig that needs kubectl where kubectl cannot be used. */
  public static IOException refusal(List<Path> files, String reason, String advice) {
    return new IOException(
        "kubeconfig %s needs kubectl because of %s; %s, or use only a token or a client certificate, without a proxy"
            .formatted(names(files), reason, advice));
  }

  private static ApiClient build(ClientBuilder builder, Duration pingInterval) throws IOException {
    try {
      return builder.setPingInterval(pingInterval).build();
    } catch (IllegalArgumentException | IllegalStateException | UncheckedIOException e) {
      throw new IOException("credentials of the Kubernetes API are unusable: " + e.getMessage(), e);
    }
  }

  static Optional<String> namespace(Kubeconfig kubeconfig) throws IOException {
    List<Path> files = KubeconfigFiles.of(kubeconfig, System.getenv());
    return files.isEmpty()
        ? Optional.empty()
        : Optional.ofNullable(
            KubeconfigFiles.read(files, kubeconfig.context()).config().getNamespace());
  }

  private static ClientBuilder inCluster() throws IOException {
    if (System.getenv("KUBERNETES_SERVICE_HOST") == null) {
      throw new IOException(
          "no Kubernetes API: not in a pod, and neither $KUBECONFIG nor ~/.kube/config exists");
    }
    return ClientBuilder.cluster()
        .setAuthentication(
            new TokenFileAuthentication(Config.SERVICEACCOUNT_TOKEN_PATH, TOKEN_RELOAD_INTERVAL));
  }

  /**
   * Prepares a direct connection. The context must have only static credentials, because the client
   * library would redeem a refresh token without saving its successor, and so log the user out of
   * kubectl.
   */
  private static ClientBuilder direct(List<Path> files, KubeconfigContext context)
      throws IOException {
    try {
      Optional<ClientCertificate> certificate = certificate(context.config());
      Optional<Authentication> token = token(context.user());
      return ClientBuilder.kubeconfig(context.config())
          .setAuthentication(
              client -> {
                certificate.ifPresent(found -> client.setKeyManagers(found.keyManagers()));
                token.ifPresent(found -> found.provide(client));
              });
    } catch (NoSuchFileException e) {
      throw new IOException(
          "kubeconfig %s names the file %s, which does not exist"
              .formatted(names(files), e.getMessage()),
          e);
    } catch (IOException | RuntimeException e) {
      throw new IOException("kubeconfig " + names(files) + " is unusable: " + e.getMessage(), e);
    }
  }

  private static String names(List<Path> files) {
    return files.stream().map(Path::toString).collect(joining(", "));
  }

  private static Optional<Authentication> token(Map<?, ?> user) throws IOException {
    String file = KubeconfigContext.text(user, "tokenFile");
    if (!file.isEmpty()) {
      // Open the file now, so that a missing one is reported before the first request.
      Files.newInputStream(Path.of(file)).close();
      return Optional.of(new TokenFileAuthentication(file, TOKEN_RELOAD_INTERVAL));
    }
    String token = KubeconfigContext.text(user, "token").strip();
    return token.isEmpty() ? Optional.empty() : Optional.of(new AccessTokenAuthentication(token));
  }

  private static Optional<ClientCertificate> certificate(KubeConfig config) throws IOException {
    byte[] chain =
        config.getDataOrFileRelative(
            config.getClientCertificateData(), config.getClientCertificateFile());
    byte[] key = config.getDataOrFileRelative(config.getClientKeyData(), config.getClientKeyFile());
    return chain == null || key == null
        ? Optional.empty()
        : Optional.of(ClientCertificate.parse(chain, key));
  }
}
