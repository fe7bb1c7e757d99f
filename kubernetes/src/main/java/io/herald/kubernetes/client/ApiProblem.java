package io.herald.kubernetes.client;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import io.herald.model.json.Json;
import io.kubernetes.client.openapi.ApiException;
import java.io.EOFException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * The classified cause of a failed request to the Kubernetes API, with a message for operators and
 * the server's Retry-After time if it sent one.
 */
public record ApiProblem(Kind kind, String message, Optional<Duration> retryAfter) {

  static final String UNKNOWN_AUTHORITY =
      "its certificate is signed by an unknown authority; set certificate-authority in the kubeconfig";

  public enum Kind {
    /**
     * There was no response, or the status was 502, 503 or 504, as when a proxy cannot reach the
     * server.
     */
    UNREACHABLE,
    /** The server is overloaded (429) or had an internal error (500). A retry may succeed. */
    BUSY,
    /** The object, or its whole kind, does not exist (404). */
    NOT_FOUND,
    /** Another client wrote or created the object first (409). */
    CONFLICT,
    /** The requested resource version is too old (410). */
    EXPIRED,
    /** Authentication (401) or authorization (403) failed. */
    FORBIDDEN,
    /**
     * The server rejected the request with any other status, such as 422 for an invalid object. An
     * immediate retry would fail too.
     */
    REFUSED
  }

  public boolean isTransient() {
    return kind == Kind.UNREACHABLE || kind == Kind.BUSY;
  }

  public static ApiProblem of(ApiException exception) {
    int code = exception.getCode();
    if (code == 0) {
      return unreachable(exception.getCause() == null ? exception : exception.getCause());
    }
    return ofStatus(code, serverMessage(exception), exception.getResponseHeaders());
  }

  public static ApiProblem unreachable(Throwable cause) {
    return new ApiProblem(Kind.UNREACHABLE, describe(cause), Optional.empty());
  }

  /** Describes a network error for operators, without Java's class names. */
  private static String describe(Throwable cause) {
    String text = String.valueOf(cause.getMessage());
    if (cause instanceof UnknownHostException) {
      return "no address is known for " + text.replaceFirst(": .*", "");
    }
    if (cause instanceof NoRouteToHostException) {
      return "there is no route to it";
    }
    if (cause instanceof ConnectException) {
      // Tell a connect timeout from a refused connection by the message, because the JDK throws
      // ConnectException for both.
      return text.contains("timed out") ? "no answer" : text.replaceFirst("^F(.* )/", "f$1");
    }
    if (cause instanceof InterruptedIOException) {
      return "no answer in time";
    }
    if (cause instanceof SSLPeerUnverifiedException) {
      return "its certificate is for another name; set tls-server-name in the kubeconfig";
    }
    if (cause instanceof SSLException) {
      return describeTls(cause, text);
    }
    if (cause instanceof EOFException || cause.getCause() instanceof EOFException) {
      return "it closed the connection";
    }
    return cause.getMessage() == null ? cause.getClass().getSimpleName() : text;
  }

  private static String describeTls(Throwable cause, String text) {
    if (isCausedBy(cause, CertificateExpiredException.class)) {
      return "its certificate has expired, or this machine's clock is ahead";
    }
    if (isCausedBy(cause, CertificateNotYetValidException.class)) {
      return "its certificate is not valid yet: this machine's clock is behind";
    }
    if (isCausedBy(cause, CertPathBuilderException.class)) {
      return UNKNOWN_AUTHORITY;
    }
    // Recognize a server that does not use TLS by the message, because the JDK reports that case as
    // a plain SSLException without a cause.
    return text.contains("Unsupported or unrecognized SSL message")
        ? "it does not speak TLS"
        : "no TLS connection: " + text;
  }

  static boolean isCausedBy(Throwable thrown, Class<? extends Throwable> type) {
    for (Throwable current = thrown; current != null; current = current.getCause()) {
      if (type.isInstance(current)) {
        return true;
      }
    }
    return false;
  }

  /** An API request that {@link #ifFound} sends. */
  @FunctionalInterface
  public interface Request<T> {
    T send() throws ApiException;
  }

  /**
   * Sends the request and returns its result, or empty if the server answers 404 because the object
   * or its kind does not exist.
   */
  public static <T> Optional<T> ifFound(Request<T> request) throws ApiException {
    try {
      return Optional.of(request.send());
    } catch (ApiException e) {
      if (of(e).kind() == Kind.NOT_FOUND) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Converts the Status object in a watch's {@code ERROR} event into a problem. */
  public static ApiProblem ofStatus(JsonObject status) {
    int code = Json.number(status, "code");
    int seconds = Json.number(status, "details", "retryAfterSeconds");
    ApiProblem problem = ofStatus(code == 0 ? 500 : code, Json.text(status, "message"), Map.of());
    return seconds <= 0
        ? problem
        : new ApiProblem(problem.kind, problem.message, Optional.of(Duration.ofSeconds(seconds)));
  }

  public static ApiProblem ofStatus(
      int code, String message, @Nullable Map<String, List<String>> headers) {
    Kind kind =
        switch (code) {
          case 401, 403 -> Kind.FORBIDDEN;
          case 404 -> Kind.NOT_FOUND;
          case 409 -> Kind.CONFLICT;
          case 410 -> Kind.EXPIRED;
          case 429, 500 -> Kind.BUSY;
          case 502, 503, 504 -> Kind.UNREACHABLE;
          default -> Kind.REFUSED;
        };
    String text =
        code == 401 && message.equals("Unauthorized")
            ? "401 Unauthorized: the token or certificate is wrong or has expired"
            : code + " " + message;
    return new ApiProblem(kind, text, retryAfter(headers));
  }

  private static Optional<Duration> retryAfter(@Nullable Map<String, List<String>> headers) {
    if (headers == null) {
      return Optional.empty();
    }
    return headers.entrySet().stream()
        .filter(header -> header.getKey().toLowerCase(Locale.ROOT).equals("retry-after"))
        .flatMap(header -> header.getValue().stream())
        .filter(value -> value.matches("\\d{1,4}"))
        .findFirst()
        .map(value -> Duration.ofSeconds(Long.parseLong(value)));
  }

  /**
   * Returns the message of the Status object in an error response. If the body has none, returns
   * the body's first 200 characters.
   */
  private static String serverMessage(ApiException exception) {
    String body = exception.getResponseBody();
    if (body == null || body.isBlank()) {
      return String.valueOf(exception.getMessage());
    }
    try {
      String message = Json.text(Json.parse(body), "message");
      if (!message.isEmpty()) {
        return message;
      }
    } catch (JsonParseException e) {
      // Fall back to the raw body. A body that is not JSON is probably the error page of a proxy.
    }
    return body.length() > 200 ? body.substring(0, 200) + "…" : body;
  }
}
