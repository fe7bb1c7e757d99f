package io.herald.kubernetes.endpoints;

import io.herald.kubernetes.client.ApiProblem;

/** Why the API server did not accept a write to a pod's status. */
enum Refusal {
  /** Herald's own admission policy, which also refuses a write that would change nothing. */
  BY_POLICY,
  /** The account may not patch pods/status. */
  NO_PERMISSION,
  /** The pod was deleted, or another pod has its name. */
  POD_IS_GONE,
  /** Anything else, such as another policy or a webhook. */
  OTHER;

  /** Webhooks and policies can answer with any status code, so the message decides. */
  static Refusal of(ApiProblem problem) {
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
