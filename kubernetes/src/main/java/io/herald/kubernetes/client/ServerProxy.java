package io.herald.kubernetes.client;

import io.herald.model.net.Cidr;
import io.herald.model.net.Hosts;
import io.herald.model.net.IpAddress;
import java.io.IOException;
import java.net.Authenticator;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import okhttp3.Credentials;
import okhttp3.OkHttpClient;
import org.jspecify.annotations.Nullable;

/**
 * The proxy through which a server is reached, chosen as {@code kubectl} does: the kubeconfig's
 * {@code proxy-url}, else the variables {@code HTTPS_PROXY}, {@code HTTP_PROXY} and {@code
 * NO_PROXY}.
 *
 * @param login the user and password from the proxy's URL, or an empty string
 */
record ServerProxy(Proxy.Type type, InetSocketAddress address, String login) {

  /**
   * Returns the proxy for the URL {@code server}, or empty for a direct connection. A non-empty
   * {@code proxyUrl} from the kubeconfig takes precedence over the environment.
   */
  static Optional<ServerProxy> to(String server, String proxyUrl, Map<String, String> environment)
      throws IOException {
    if (!proxyUrl.isEmpty()) {
      return Optional.of(parse(proxyUrl));
    }
    URI url = URI.create(server);
    String name = "https".equals(url.getScheme()) ? "HTTPS_PROXY" : "HTTP_PROXY";
    String proxy = variable(environment, name);
    if (proxy.isEmpty() || url.getHost() == null) {
      return Optional.empty();
    }
    int port = url.getPort() < 0 ? (name.equals("HTTPS_PROXY") ? 443 : 80) : url.getPort();
    return isDirect(url.getHost(), port, variable(environment, "NO_PROXY"))
        ? Optional.empty()
        : Optional.of(parse(proxy.contains("://") ? proxy : "http://" + proxy));
  }

  private static String variable(Map<String, String> environment, String name) {
    String upper = environment.getOrDefault(name, "");
    return upper.isEmpty() ? environment.getOrDefault(name.toLowerCase(Locale.ROOT), "") : upper;
  }

  /**
   * Returns whether the host is reached without the proxy. As in Go, that applies to loopback hosts
   * and to hosts that match {@code exceptions}, the value of {@code NO_PROXY}.
   */
  private static boolean isDirect(String urlHost, int port, String exceptions) {
    String host = Hosts.bare(urlHost).toLowerCase(Locale.ROOT);
    Optional<IpAddress> address = IpAddress.tryParse(host);
    return host.equals("localhost")
        || address.filter(ServerProxy::isLoopback).isPresent()
        || Arrays.stream(exceptions.toLowerCase(Locale.ROOT).split(","))
            .map(String::strip)
            .filter(entry -> !entry.isEmpty())
            .anyMatch(entry -> covers(entry, host, port, address));
  }

  private static boolean isLoopback(IpAddress address) {
    return Cidr.parse("127.0.0.0/8").contains(address) || address.toString().equals("::1");
  }

  private static boolean covers(
      String exception, String host, int port, Optional<IpAddress> address) {
    if (exception.equals("*")) {
      return true;
    }
    if (exception.contains("/")) {
      try {
        Cidr network = Cidr.parse(exception);
        return address.filter(network::contains).isPresent();
      } catch (IllegalArgumentException e) {
        return false;
      }
    }
    String name = exception;
    if (exception.matches("[^:]+:\\d+|\\[.+]:\\d+")) {
      int colon = exception.lastIndexOf(':');
      if (!exception.substring(colon + 1).equals(String.valueOf(port))) {
        return false;
      }
      name = exception.substring(0, colon);
    }
    name = Hosts.bare(name).replaceFirst("^\\*(?=\\.)", "");
    if (address.isPresent()) {
      return IpAddress.tryParse(name).equals(address);
    }
    return name.startsWith(".")
        ? host.endsWith(name)
        : host.equals(name) || host.endsWith("." + name);
  }

  private static ServerProxy parse(String text) throws IOException {
    try {
      URI url = URI.create(text);
      String scheme = String.valueOf(url.getScheme()).toLowerCase(Locale.ROOT);
      boolean speaksSocks = scheme.startsWith("socks5");
      if (url.getHost() == null || !(speaksSocks || scheme.equals("http"))) {
        throw new IOException(
            "cannot use the proxy "
                + withoutLogin(text)
                + ": use http:// or socks5://HOST:PORT, or install kubectl");
      }
      int port = url.getPort() < 0 ? (speaksSocks ? 1080 : 80) : url.getPort();
      return new ServerProxy(
          speaksSocks ? Proxy.Type.SOCKS : Proxy.Type.HTTP,
          InetSocketAddress.createUnresolved(url.getHost(), port),
          url.getUserInfo() == null ? "" : url.getUserInfo());
    } catch (IllegalArgumentException e) {
      throw new IOException("the proxy " + withoutLogin(text) + " is not a URL", e);
    }
  }

  private static String withoutLogin(String url) {
    return url.replaceFirst("//[^/@]*@", "//");
  }

  OkHttpClient.Builder applyTo(OkHttpClient.Builder client) {
    client.proxy(new Proxy(type, address));
    if (!login.isEmpty()) {
      int colon = login.indexOf(':');
      String user = colon < 0 ? login : login.substring(0, colon);
      String password = colon < 0 ? "" : login.substring(colon + 1);
      if (type == Proxy.Type.SOCKS) {
        Authenticator.setDefault(socksLogin(user, password));
        return client;
      }
      String basic = Credentials.basic(user, password);
      client.proxyAuthenticator(
          (route, response) ->
              basic.equals(response.request().header("Proxy-Authorization"))
                  ? null
                  : response.request().newBuilder().header("Proxy-Authorization", basic).build());
    }
    return client;
  }

  /**
   * Returns an authenticator that gives the credentials only to this SOCKS proxy. It must check who
   * is asking, because Java's SOCKS client uses only the JVM-wide default authenticator.
   */
  private Authenticator socksLogin(String user, String password) {
    return new Authenticator() {
      @Override
      protected @Nullable PasswordAuthentication getPasswordAuthentication() {
        boolean isThisProxy =
            "SOCKS5".equals(getRequestingProtocol())
                && address.getHostString().equals(getRequestingHost())
                && address.getPort() == getRequestingPort();
        return isThisProxy ? new PasswordAuthentication(user, password.toCharArray()) : null;
      }
    };
  }
}
