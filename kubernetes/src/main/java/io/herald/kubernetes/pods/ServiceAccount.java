package io.herald.kubernetes.pods;

import io.herald.actors.net.Hosts;
import io.herald.kubernetes.client.ApiProblem;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * A minimal API client that uses the pod's service account. The token and certificates are read for
 * each request, because the kubelet rotates the token.
 *
 * @param folder the mounted directory with {@code token} and {@code ca.crt}
 */
public record ServiceAccount(URI server, Path folder) {
  private static final Path MOUNTED = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);

  /**
   * A response of the API server.
   *
   * @param body empty unless the request succeeded
   * @param date the server's time, to the second
   */
  record Answer(int status, String body, Optional<Instant> date) {}

  /**
   * Returns the service account of this process's pod.
   *
   * @throws IOException if the process does not run in a pod
   */
  public static ServiceAccount ofPod(Map<String, String> environment) throws IOException {
    String host = environment.getOrDefault("KUBERNETES_SERVICE_HOST", "");
    String port = environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443");
    if (host.isEmpty()) {
      throw new IOException(
          "not in a pod: KUBERNETES_SERVICE_HOST is not set; run Herald as a pod, or set"
              + " herald.discovery.method to \"list\"");
    }
    try {
      return new ServiceAccount(URI.create("https://" + Hosts.inUrl(host) + ":" + port), MOUNTED);
    } catch (IllegalArgumentException e) {
      throw new IOException("KUBERNETES_SERVICE_HOST and _PORT are not an address: " + host, e);
    }
  }

  Answer get(String pathAndQuery) throws IOException {
    return send("GET", pathAndQuery, "");
  }

  /** Sends one request and blocks for a few seconds at most. The JSON content may be empty. */
  Answer send(String method, String pathAndQuery, String content) throws IOException {
    URL url = server.resolve(pathAndQuery).toURL();
    HttpsURLConnection connection = (HttpsURLConnection) url.openConnection(Proxy.NO_PROXY);
    try {
      connection.setSSLSocketFactory(trusting(folder.resolve("ca.crt")));
      connection.setInstanceFollowRedirects(false);
      connection.setConnectTimeout((int) CONNECT_TIMEOUT.toMillis());
      connection.setReadTimeout((int) READ_TIMEOUT.toMillis());
      connection.setRequestProperty(
          "Authorization", "Bearer " + Files.readString(folder.resolve("token")).strip());
      connection.setRequestProperty("Accept", "application/json");
      connection.setRequestProperty("User-Agent", "herald");
      connection.setRequestMethod(method);
      if (!content.isEmpty()) {
        connection.setRequestProperty("Content-Type", "application/json");
        connection.setDoOutput(true);
        try (OutputStream out = connection.getOutputStream()) {
          out.write(content.getBytes(StandardCharsets.UTF_8));
        }
      }
      int status = connection.getResponseCode();
      long date = connection.getDate();
      return new Answer(
          status,
          status / 100 == 2 ? body(connection) : "",
          date == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(date)));
    } catch (SSLException e) {
      throw new IOException(server + ": " + ApiProblem.unreachable(e).message(), e);
    } catch (GeneralSecurityException e) {
      throw new IOException(folder.resolve("ca.crt") + " is unusable: " + e.getMessage(), e);
    } finally {
      connection.disconnect();
    }
  }

  private static String body(HttpsURLConnection connection) throws IOException {
    try (InputStream in = connection.getInputStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static SSLSocketFactory trusting(Path authorities)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    try (InputStream in = Files.newInputStream(authorities)) {
      int number = 0;
      for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
        store.setCertificateEntry("authority-" + number++, each);
      }
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context.getSocketFactory();
  }
}
