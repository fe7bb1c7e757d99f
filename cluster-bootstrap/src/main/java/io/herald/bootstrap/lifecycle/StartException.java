package io.herald.bootstrap.lifecycle;

/**
 * Thrown when the speaker cannot start. The message names the problem and the fix, and the process
 * exits with {@link #exitCode}.
 */
public final class StartException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ExitCode exitCode;

  public StartException(ExitCode exitCode, String message, Throwable cause) {
    super(message, cause);
    this.exitCode = exitCode;
  }

  public ExitCode exitCode() {
    return exitCode;
  }
}
