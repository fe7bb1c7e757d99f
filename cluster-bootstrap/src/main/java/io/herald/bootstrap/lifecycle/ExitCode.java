package io.herald.bootstrap.lifecycle;

/** The exit statuses of the {@code herald} command. The numbers above 2 are those of sysexits.h. */
public enum ExitCode {
  /** The process stopped on request. */
  OK(0),
  /** The command line is invalid. */
  USAGE(2),
  /**
   * Something that the speaker needs is unavailable: a port is in use, or a Linux capability, a
   * network interface or the speakers' key is missing.
   */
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
