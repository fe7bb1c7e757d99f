package io.herald.commands.access;

import io.herald.kubernetes.client.ApiProblem;
import io.kubernetes.client.openapi.ApiException;
import java.io.IOException;
import java.net.HttpURLConnection;

/** Reports a failed request to the API server. The message names the request and the cause. */
public final class AccessException extends IOException {
  private static final long serialVersionUID = 1;

  private final ApiProblem.Kind kind;
  private final String reason;

  AccessException(String what, ApiProblem problem, Throwable cause) {
    super(what + ": " + problem.message(), cause);
    kind = problem.kind();
    reason = problem.message();
  }

  /**
   * Returns why the request failed, such as "no answer in time". Unlike the exception's message,
   * the text does not name the request.
   */
  public String reason() {
    return reason;
  }

  /**
   * Returns whether the server answered 404, because the requested object or its kind does not
   * exist.
   */
  public boolean isNotFound() {
    return kind == ApiProblem.Kind.NOT_FOUND;
  }

  /**
   * Returns whether the server answered 403, which means that the user is authenticated but lacks
   * the permission. Unlike {@link #isUnauthorizedOrForbidden}, it returns false for invalid
   * credentials (401).
   */
  public boolean isDenied() {
    return getCause() instanceof ApiException response
        && response.getCode() == HttpURLConnection.HTTP_FORBIDDEN;
  }

  /**
   * Returns whether the server rejected the user's credentials (401) or denied the permission
   * (403).
   */
  public boolean isUnauthorizedOrForbidden() {
    return kind == ApiProblem.Kind.FORBIDDEN;
  }
}
