package io.herald.commands;

import io.herald.bootstrap.lifecycle.ExitCode;

/** Entry point of {@code herald}. */
public final class Main {
  private Main() {}

  /** Runs the command line and exits with its status; see {@link ExitCode}. */
  public static void main(String[] arguments) {
    int status = ExitCode.SOFTWARE.status();
    try {
      status = HeraldCommand.commandLine(arguments).execute(arguments);
    } catch (OutOfMemoryError e) {
      System.err.println(
          "herald: out of memory; allow more, for example with HERALD_JAVA_OPTIONS=-Xmx4g, or read"
              + " fewer objects at once");
    } catch (Throwable e) {
      // Catch everything to reach System.exit below. Otherwise threads that are still running could
      // keep the process alive.
      e.printStackTrace();
    }
    System.exit(status);
  }
}
