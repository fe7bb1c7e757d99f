package io.herald.kubernetes.pods;

import io.herald.kubernetes.client.ApiProblem;
import io.herald.kubernetes.client.Deadline;
import io.herald.kubernetes.client.Timeouts;
import io.herald.model.net.Hosts;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Proxy;
import java.net.SocketTimeoutException;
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
 * A minimal HTTPS client for the Kubernetes API that authenticates as the pod's service account.
 * Each request uses a new connection, and reads the token and the CA certificates again, because
 * the kubelet rotates the token.
 *
 * @param folder the mounted directory with {@code token} and {@code ca.crt}
 * @param timeout the time limit for the retries that follow the short first attempt of a request
 */
public record ServiceAccountClient(URI server, Path folder, Duration timeout) {
  private static final Path MOUNTED = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
  private static final Duration FIRST_CONNECT_TIMEOUT = Duration.ofSeconds(2);
  private static final int TOO_MANY_REQUESTS = 429;

  public ServiceAccountClient(URI server, Path folder) {
    this(server, folder, Timeouts.REQUEST);
  }

  /**
   * A response of the API server.
   *
   * @param body empty unless the request succeeded
   * @param date the server's time, to the second
   * @param retryAfter the pause that a 429 asks for
   */
  record Answer(int status, String body, Optional<Instant> date, Optional<Duration> retryAfter) {}

  /**
   * Returns a client that uses the service account of this process's pod.
   *
   * @throws IOException if the process does not run in a pod
   */
  public static ServiceAccountClient ofPod(Map<String, String> environment) throws IOException {
    String host = environment.getOrDefault("KUBERNETES_SERVICE_HOST", "");
    String port = environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443");
    if (host.isEmpty()) {
      throw new IOException(
          "not in a pod: KUBERNETES_SERVICE_HOST is not set; run Herald as a pod, or set"
              + " herald.discovery.method to \"list\"");
    }
    try {
      return new ServiceAccountClient(
          URI.create("https://" + Hosts.inUrl(host) + ":" + port), MOUNTED);
    } catch (IllegalArgumentException e) {
      throw new IOException("KUBERNETES_SERVICE_HOST and _PORT are not an address: " + host, e);
    }
  }

  Answer get(String pathAndQuery) throws IOException {
    return send("GET", pathAndQuery, "");
  }

  /**
   * Sends a GET request once, with {@link #FIRST_CONNECT_TIMEOUT} to connect and {@code
   * Timeouts.FIRST_ATTEMPT} for each read. Unlike {@link #get}, it does not retry after a timeout
   * or a 429, so it blocks for only a few seconds.
   */
  Answer getQuickly(String pathAndQuery) throws IOException {
    return attempt(
        "GET", pathAndQuery, "", FIRST_CONNECT_TIMEOUT, Timeouts.FIRST_ATTEMPT.toMillis());
  }

  /**
   * Sends a request that is safe to repeat. The first attempt has short timeouts, because it may
   * have gone to a dead API server, and a new connection may reach a live one. After a timeout, or
   * a 429 with Retry-After, the request is sent again with longer timeouts.
   *
   * @param content the JSON body, or an empty string for none
   */
  Answer send(String method, String pathAndQuery, String content) throws IOException {
    Optional<Answer> answer;
    try {
      long millis = Timeouts.FIRST_ATTEMPT.toMillis();
      answer = Optional.of(attempt(method, pathAndQuery, content, FIRST_CONNECT_TIMEOUT, millis));
    } catch (SocketTimeoutException e) {
      answer = Optional.empty();
    }
    Deadline deadline = new Deadline(timeout);
    while (answer.isEmpty() || answer.get().retryAfter().map(deadline::awaitRetry).orElse(false)) {
      answer =
          Optional.of(
              attempt(method, pathAndQuery, content, Timeouts.CONNECT, deadline.millisLeft()));
    }
    return answer.get();
  }

  /**
   * Sends the request once over a new connection. {@code readMillis} limits each read, including
   * those of the TLS handshake. Writing needs no timeout, because the body fits into the socket's
   * send buffer.
   */
  private Answer attempt(
      String method, String pathAndQuery, String content, Duration connectTimeout, long readMillis)
      throws IOException {
    URL url = server.resolve(pathAndQuery).toURL();
    HttpsURLConnection connection = (HttpsURLConnection) url.openConnection(Proxy.NO_PROXY);
    try {
      connection.setSSLSocketFactory(trusting(folder.resolve("ca.crt")));
      connection.setInstanceFollowRedirects(false);
      connection.setConnectTimeout((int) connectTimeout.toMillis());
      connection.setReadTimeout((int) readMillis);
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
      int pause =
          status == TOO_MANY_REQUESTS ? connection.getHeaderFieldInt("Retry-After", -1) : -1;
      return new Answer(
          status,
          status / 100 == 2 ? body(connection) : "",
          date == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(date)),
          pause < 0 ? Optional.empty() : Optional.of(Duration.ofSeconds(pause)));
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
