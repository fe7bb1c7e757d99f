package io.herald.kubernetes.access;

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

  /** Returns the cause without the request. */
  public String reason() {
    return reason;
  }

  /** Returns whether the object or its kind does not exist. */
  public boolean isNotFound() {
    return kind == ApiProblem.Kind.NOT_FOUND;
  }

  /**
   * Returns whether the status is 403. Unlike {@link #isForbidden}, this excludes a failed login.
   */
  public boolean isDenied() {
    return getCause() instanceof ApiException response
        && response.getCode() == HttpURLConnection.HTTP_FORBIDDEN;
  }

  /** Returns whether the user lacks the permission. */
  public boolean isForbidden() {
    return kind == ApiProblem.Kind.FORBIDDEN;
  }
}
