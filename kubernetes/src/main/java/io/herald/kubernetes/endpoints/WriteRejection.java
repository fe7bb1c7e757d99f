package io.herald.kubernetes.endpoints;

import io.herald.kubernetes.client.ApiProblem;

/** The reason why the API server rejected a write to a pod's status. */
enum WriteRejection {
  /** Herald's admission policy denied the write. It also denies writes that change nothing. */
  BY_POLICY,
  /** Herald's service account lacks the RBAC permission to patch {@code pods/status}. */
  NO_PERMISSION,
  /** The pod was deleted, or another pod has its name. */
  POD_IS_GONE,
  /** The write failed for any other reason, such as another admission policy or a webhook. */
  OTHER;

  /**
   * Classifies a failed write to a pod's status. The server's message is examined as well as the
   * status code, because webhooks and admission policies can return any code.
   */
  static WriteRejection of(ApiProblem problem) {
    String message = problem.message();
    return switch (problem.kind()) {
      case NOT_FOUND, CONFLICT -> POD_IS_GONE;
      case FORBIDDEN -> message.contains("cannot patch resource") ? NO_PERMISSION : OTHER;
      case REFUSED -> {
        if (message.contains("ValidatingAdmissionPolicy 'herald-dead-endpoints'")
            && message.contains("denied request")) {
          yield BY_POLICY;
        }
        yield message.contains("metadata.uid") ? POD_IS_GONE : OTHER;
      }
      default -> OTHER;
    };
  }
}
