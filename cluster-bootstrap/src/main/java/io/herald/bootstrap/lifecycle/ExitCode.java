package io.herald.bootstrap.lifecycle;

/** Exit statuses of {@code herald}; numbers above 2 are those of sysexits.h. */
public enum ExitCode {
  /** The process stopped on request. */
  OK(0),
  /** The command line is invalid. */
  USAGE(2),
  /** A port is in use, or a capability or a network interface is missing. */
  UNAVAILABLE(69),
  /** An internal error occurred. */
  SOFTWARE(70),
  /** The settings are invalid. */
  CONFIG(78);

  private final int status;

  ExitCode(int status) {
    this.status = status;
  }

  public int status() {
    return status;
  }
}
