package io.herald.lab.network;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;

/** Fetches pages over HTTP from within one of the lab's hosts, without a helper process. */
public final class Pages {
  private Pages() {}

  /**
   * Fetches a page on a new connection.
   *
   * @param from the namespace from which the request is sent
   * @param url the URL, with a literal address
   * @param limit the timeout for connecting and for each read
   * @return the page, or an empty string after a timeout or an unsuccessful status
   */
  public static String get(Namespace from, String url, Duration limit) {
    return get(from, url, Map.of(), limit);
  }

  /** Fetches a page with additional request headers. */
  public static String get(
      Namespace from, String url, Map<String, String> headers, Duration limit) {
    return from.call(() -> get(url, headers, Math.toIntExact(limit.toMillis())));
  }

  private static String get(String url, Map<String, String> headers, int limitMillis)
      throws IOException {
    var connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
    // A keep-alive connection could later be reused from another namespace.
    connection.setRequestProperty("Connection", "close");
    headers.forEach(connection::setRequestProperty);
    connection.setConnectTimeout(limitMillis);
    connection.setReadTimeout(limitMillis);
    try (var in = connection.getInputStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return "";
    } finally {
      connection.disconnect();
    }
  }
}
