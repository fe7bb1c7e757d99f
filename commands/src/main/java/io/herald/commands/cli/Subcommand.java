package io.herald.commands.cli;

import io.herald.bootstrap.settings.LogLevel;
import io.herald.speaker.logs.Logs;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The base class of all commands except {@code speaker}. */
@Command(
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    sortOptions = false,
    exitCodeListHeading = "%nExit status:%n")
public abstract class Subcommand implements Callable<Integer> {

  /** The exit status if there are no problems or changes. */
  public static final int SUCCESS = 0;

  /** The exit status if there are problems or changes, or the command did not complete. */
  public static final int PROBLEMS = 1;

  /** The exit status for bad arguments or files, or an unreachable cluster. */
  public static final int INVALID_INPUT = 2;

  /** The exit status if no problem was found, but speakers could not be asked. */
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

  /** Runs the command and returns the exit status. */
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

  /** Returns the program's name, for hints that mention other commands. */
  public String program() {
    return spec.parent().qualifiedName();
  }
}
