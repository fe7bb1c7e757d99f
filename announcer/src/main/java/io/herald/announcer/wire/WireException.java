package io.herald.announcer.wire;

/**
 * Thrown if the packet I/O ({@link Wire}) cannot start at all, because CAP_NET_RAW or libpcap is
 * missing.
 */
public final class WireException extends RuntimeException {

  private static final long serialVersionUID = 1;

  private final transient WireProblem problem;

  WireException(WireProblem problem, Throwable cause) {
    super(problem.toString(), cause);
    this.problem = problem;
  }

  WireException(WireProblem problem) {
    super(problem.toString());
    this.problem = problem;
  }

  public WireProblem problem() {
    return problem;
  }
}
