package io.herald.kubernetes.client;

import io.kubernetes.client.util.KubeConfig;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The context that was selected from the kubeconfig files.
 *
 * @param config the input for the Kubernetes client library, which contains only this context
 * @param cluster the cluster's fields, including those that the client library ignores
 * @param user the user's fields; empty if the context has no user
 */
public record KubeconfigContext(KubeConfig config, Map<?, ?> cluster, Map<?, ?> user) {

  /** The fields of a user who has only static credentials, which need no login. */
  private static final Set<String> STATIC_FIELDS =
      Set.of(
          "token",
          "tokenFile",
          "client-certificate",
          "client-certificate-data",
          "client-key",
          "client-key-data",
          "extensions");

  /** Matches the URLs for which kubectl ignores the proxy variables. */
  private static final Pattern LOOPBACK =
      Pattern.compile("https?://(localhost|127(\\.\\d+){3}|\\[::1])([:/].*)?");

  /**
   * Names the field or variable that only kubectl can follow, or returns empty if Herald can
   * connect directly.
   */
  public Optional<String> reasonForKubectl(Map<String, String> environment) {
    Stream<String> login =
        user.keySet().stream().map(String::valueOf).filter(name -> !STATIC_FIELDS.contains(name));
    Stream<String> proxy = Stream.of("proxy-url").filter(name -> !text(cluster, name).isEmpty());
    return Stream.concat(login, proxy)
        .map(name -> "its field " + name)
        .findFirst()
        .or(() -> proxyVariable(environment).map(name -> "the variable " + name));
  }

  /** Returns the variable that may name a proxy for the server. kubectl then applies NO_PROXY. */
  private Optional<String> proxyVariable(Map<String, String> environment) {
    String upper = isPlainHttp() ? "HTTP_PROXY" : "HTTPS_PROXY";
    return LOOPBACK.matcher(text(cluster, "server")).matches()
        ? Optional.empty()
        : Stream.of(upper, upper.toLowerCase(Locale.ROOT))
            .filter(name -> !environment.getOrDefault(name, "").isEmpty())
            .findFirst();
  }

  /** Returns whether the server is verified with the system's certificate authorities. */
  public boolean usesSystemAuthorities() {
    return !isPlainHttp()
        && !cluster.containsKey("certificate-authority")
        && !cluster.containsKey("certificate-authority-data")
        && !Boolean.TRUE.equals(cluster.get("insecure-skip-tls-verify"));
  }

  private boolean isPlainHttp() {
    return text(cluster, "server").startsWith("http://");
  }

  /** Returns the field if it is a string, or else an empty string. */
  static String text(Map<?, ?> fields, String name) {
    return fields.get(name) instanceof String text ? text : "";
  }
}
