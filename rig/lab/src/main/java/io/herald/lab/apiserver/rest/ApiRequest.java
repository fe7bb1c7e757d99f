package io.herald.lab.apiserver.rest;

import java.util.List;
import java.util.Map;

/**
 * A request, read in full.
 *
 * @param method for example {@code GET}
 * @param uri the path and the query as they were sent
 * @param path the segments of the path, decoded
 * @param query the first value of each parameter
 * @param headers the first value of each header, by its name in lower case
 * @param contentType the body's media type in lower case without parameters
 */
public record ApiRequest(
    String method,
    String uri,
    List<String> path,
    Map<String, String> query,
    Map<String, String> headers,
    String contentType,
    byte[] body) {

  /** A header's value, empty if it is absent. */
  String header(String name) {
    return headers.getOrDefault(name, "");
  }

  String accept() {
    return header("accept");
  }

  String userAgent() {
    return header("user-agent");
  }

  /** A parameter's value, empty if it is absent. */
  String parameter(String name) {
    return query.getOrDefault(name, "");
  }

  /** Whether a boolean parameter is true. */
  boolean flag(String name) {
    String value = parameter(name);
    return value.equals("true") || value.equals("1");
  }
}
