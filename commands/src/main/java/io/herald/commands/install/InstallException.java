package io.herald.commands.install;

import io.herald.commands.cli.Subcommand;
import java.io.IOException;

/** Ends an installation with a message for the user and an exit status. */
final class InstallException extends IOException {

  static final int BAD_ARGUMENT = 64;
  static final int MISSING_INPUT = 66;
  static final int UNAVAILABLE = 69;

  private static final long serialVersionUID = 1;

  private final int status;

  InstallException(int status, String message) {
    super(message);
    this.status = status;
  }

  /** Creates an exception with the exit status 1. */
  InstallException(String message) {
    this(Subcommand.PROBLEMS, message);
  }

  int status() {
    return status;
  }
}
