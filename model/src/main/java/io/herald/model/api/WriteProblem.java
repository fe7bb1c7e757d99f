package io.herald.model.api;

import io.herald.model.problem.Problem;

/**
 * Why the allocator's writes to the API server do not work normally.
 *
 * @param detail the object, and the server's own message if it sent one
 */
public record WriteProblem(Kind kind, String detail) {
  /** Whether the writes fail or only take long. */
  public enum Kind {
    REFUSED,
    SLOW
  }

  /** Returns what is wrong, for operators. */
  public String message() {
    return "writes to the API server are %s: %s"
        .formatted(kind == Kind.REFUSED ? "refused" : "slow", detail);
  }

  /** Returns the consequence and what to do. */
  public String fix() {
    return kind == Kind.REFUSED
        ? "existing addresses stay announced, but new Services may get none; check the admission"
            + " webhooks and policies, and Herald's permissions"
        : "existing addresses stay announced, but new Services wait; check the latency of etcd"
            + " and of the admission webhooks";
  }

  public Problem on(String node) {
    return problem(kind == Kind.REFUSED, node, message(), fix());
  }

  /** Creates the problem from its texts, as an earlier release reports them. */
  public static Problem problem(boolean refused, String node, String message, String fix) {
    return refused
        ? Problem.error("WritesRefused", node, message, fix)
        : Problem.degraded("WritesSlow", node, message, fix);
  }
}
