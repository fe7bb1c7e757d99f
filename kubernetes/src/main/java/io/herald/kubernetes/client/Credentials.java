package io.herald.kubernetes.client;

import static java.util.stream.Collectors.joining;

import io.kubernetes.client.openapi.ApiClient;
import io.kubernetes.client.util.ClientBuilder;
import io.kubernetes.client.util.Config;
import io.kubernetes.client.util.KubeConfig;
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
import okhttp3.OkHttpClient;

/**
 * Configures the Kubernetes client library from a kubeconfig file or from the pod's service
 * account.
 */
final class Credentials {
  /**
   * How often the service account's token file is read again. This limits how long a pod keeps
   * using a token that the kubelet has rotated.
   */
  private static final Duration TOKEN_RELOAD_INTERVAL = Duration.ofSeconds(10);

  private Credentials() {}

  static ApiClient client(Kubeconfig kubeconfig, Duration pingInterval) throws IOException {
    List<Path> files = KubeconfigFiles.of(kubeconfig, System.getenv());
    return files.isEmpty()
        ? build(inCluster(), pingInterval)
        : client(files, KubeconfigFiles.read(files, kubeconfig.context()), pingInterval);
  }

  /**
   * Returns the client for a command. It connects directly if the kubeconfig is self-contained or
   * kubectl is missing, and otherwise through kubectl.
   */
  static ApiClient commandClient(KubectlProgram kubectl, Duration pingInterval) throws IOException {
    Kubeconfig kubeconfig = kubectl.kubeconfig();
    if (!kubectl.isInstalled()) {
      return client(kubeconfig, pingInterval);
    }
    List<Path> files;
    KubeconfigContext context;
    try {
      files = KubeconfigFiles.of(kubeconfig, kubectl.environment());
      if (files.isEmpty()) {
        return build(inCluster(), pingInterval);
      }
      context = KubeconfigFiles.read(files, kubeconfig.context());
      // kubectl cannot read a pipe again.
      if (!files.stream().allMatch(Files::isRegularFile)
          || (!kubeconfig.onlyKubectl()
              && context.isSelfContained()
              && !hasProxy(context, kubectl.environment()))) {
        return client(files, context, pingInterval);
      }
    } catch (IOException unusable) {
      // kubectl may find a kubeconfig elsewhere, or understand more of this one.
      try {
        return KubectlProxy.client(kubectl);
      } catch (KubectlProxy.StartException e) {
        throw kubeconfig.onlyKubectl() ? e : unusable;
      }
    }
    try {
      return KubectlProxy.client(kubectl);
    } catch (KubectlProxy.StartException e) {
      if (kubeconfig.onlyKubectl()) {
        throw e;
      }
      // Do without a kubectl that cannot be a proxy, such as one in a sandbox with its own /tmp.
      try {
        return client(files, context, pingInterval);
      } catch (IOException unusable) {
        throw e;
      }
    }
  }

  private static boolean hasProxy(KubeconfigContext context, Map<String, String> environment) {
    try {
      return ServerProxy.to(
              KubeconfigContext.text(context.cluster(), "server"),
              KubeconfigContext.text(context.cluster(), "proxy-url"),
              environment)
          .isPresent();
    } catch (IOException | IllegalArgumentException e) {
      // Leave a URL that Java cannot use, such as that of an HTTPS proxy, to kubectl.
      return true;
    }
  }

  private static ApiClient build(ClientBuilder builder, Duration pingInterval) throws IOException {
    try {
      return builder.setPingInterval(pingInterval).build();
    } catch (IllegalArgumentException | IllegalStateException | UncheckedIOException e) {
      throw new IOException("credentials of the Kubernetes API are unusable: " + e.getMessage(), e);
    }
  }

  private static ApiClient client(
      List<Path> files, KubeconfigContext context, Duration pingInterval) throws IOException {
    Optional<ExecPlugin> login = ExecPlugin.of(context);
    ApiClient client = build(from(files, context.config(), login), pingInterval);
    OkHttpClient.Builder http = client.getHttpClient().newBuilder();
    ServerProxy.to(
            client.getBasePath(),
            KubeconfigContext.text(context.cluster(), "proxy-url"),
            System.getenv())
        .ifPresent(proxy -> proxy.applyTo(http));
    login.ifPresent(http::addInterceptor);
    Impersonation.of(context.user()).ifPresent(http::addInterceptor);
    client.setHttpClient(http.build());
    return client;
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

  private static ClientBuilder from(List<Path> files, KubeConfig config, Optional<ExecPlugin> login)
      throws IOException {
    try {
      ClientBuilder builder = ClientBuilder.kubeconfig(config);
      Optional<ClientCertificate> certificate = certificate(config);
      if (certificate.isEmpty() && login.isPresent()) {
        certificate = login.get().login().certificate();
      }
      certificate.ifPresent(
          found -> builder.setAuthentication(client -> client.setKeyManagers(found.keyManagers())));
      return builder;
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
