package io.herald.model.api;

import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;

/**
 * A finding that the API server refuses the allocator's writes, or is slow to complete them.
 *
 * @param detail the object that was being written, and the server's own message if it sent one
 */
public record WriteProblem(Kind kind, String detail) {
  /** Distinguishes writes that fail from writes that only take long. */
  public enum Kind {
    REFUSED,
    SLOW
  }

  /**
   * Returns a sentence for operators that says whether the writes are refused or slow, and which
   * object is affected.
   */
  public String message() {
    return "writes to the API server are %s: %s"
        .formatted(kind == Kind.REFUSED ? "refused" : "slow", detail);
  }

  /** Returns a text for operators that says how Services are affected and what to check. */
  public String fix() {
    return kind == Kind.REFUSED
        ? "existing addresses stay announced, but new Services may get none; check the admission"
            + " webhooks and policies, and Herald's permissions"
        : "existing addresses stay announced, but new Services wait; check the latency of etcd"
            + " and of the admission webhooks";
  }

  public Problem on(String node) {
    return kind == Kind.REFUSED
        ? Problem.error(ProblemCode.WRITES_REFUSED, node, message(), fix())
        : Problem.degraded(ProblemCode.WRITES_SLOW, node, message(), fix());
  }
}
