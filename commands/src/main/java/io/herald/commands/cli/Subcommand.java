package io.herald.commands.cli;

import io.herald.speaker.logs.Logs;
import io.herald.speaker.settings.LogLevel;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * The base class of the commands that users run, such as {@code status} and {@code check}. It turns
 * logging off, and reports an {@link IOException} as a one-line error with exit status 2.
 */
@Command(
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    sortOptions = false,
    exitCodeListHeading = "%nExit status:%n")
public abstract class Subcommand implements Callable<Integer> {

  /**
   * The exit status of a command that has succeeded, and has found no problems or pending changes.
   */
  public static final int SUCCESS = 0;

  /**
   * The exit status of a command that has found problems or pending changes, or could not finish.
   */
  public static final int PROBLEMS = 1;

  /** The exit status for bad arguments or files, or an unreachable cluster. */
  public static final int INVALID_INPUT = 2;

  /**
   * The exit status of a command that has found no problem, but could not reach some speakers and
   * so cannot rule one out.
   */
  public static final int UNKNOWN = INVALID_INPUT;

  public static final String INTERNAL_ERROR = "70:internal error";

  @Spec private CommandSpec spec;

  @Override
  public final Integer call() {
    Logs.start(LogLevel.NONE);
    try {
      return run();
    } catch (IOException e) {
      err(String.valueOf(e.getMessage()));
      return INVALID_INPUT;
    }
  }

  protected abstract int run() throws IOException;

  public PrintWriter out() {
    return spec.commandLine().getOut();
  }

  public PrintWriter err() {
    return spec.commandLine().getErr();
  }

  private void err(String line) {
    err().println(spec.qualifiedName() + ": " + Terminal.line(line));
  }

  /** Prints a note on standard error. */
  public void printNote(String text) {
    err("note: " + text);
  }

  public void printLine(String line) {
    out().println(Terminal.line(line));
    out().flush();
  }

  /** Formats a number with its noun, as in "2 addresses". */
  public static String count(int number, String noun) {
    String plural = noun.endsWith("s") ? noun + "es" : noun + "s";
    return number + " " + (number == 1 ? noun : plural);
  }

  /**
   * Returns the name by which the user runs the program, "herald" or "kubectl herald", for hints
   * that suggest another command.
   */
  public String program() {
    return spec.parent().qualifiedName();
  }
}
