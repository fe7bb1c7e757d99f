package io.herald.commands.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.TimeUnit;

/**
 * Shows what a command is doing in a single line on standard error, which each update overwrites.
 * The line appears only on a terminal, and only after the command has run for {@code
 * ProgressLine.DISPLAY_DELAY_MILLIS}.
 */
public final class ProgressLine implements AutoCloseable {
  private static final long DISPLAY_DELAY_MILLIS = 1000;
  private static final long MIN_POLL_MILLIS = 300;
  private static final long MAX_POLL_MILLIS = 5000;
  private static final String CLEAR_LINE = "\r\033[K";

  private final Subcommand command;
  private final Timer timer = new Timer("progress", true);
  private String text = "";
  private boolean visible;

  /** A condition that {@link #await} polls. */
  @FunctionalInterface
  public interface Condition {
    boolean holds() throws IOException;
  }

  public ProgressLine(Subcommand command) {
    this.command = command;
    if (isTerminal()) {
      timer.schedule(
          new TimerTask() {
            @Override
            public void run() {
              show();
            }
          },
          DISPLAY_DELAY_MILLIS);
    }
  }

  /**
   * Returns whether standard error is a terminal. On a system without /proc, it uses {@link
   * System#console} instead, which tests standard input and output.
   */
  @SuppressWarnings("SystemConsoleNull") // System.console() is a valid test before Java 22.
  private static boolean isTerminal() {
    Path self = Path.of("/proc/self/fd/2");
    try {
      return Files.exists(self)
          ? Files.readSymbolicLink(self).toString().matches("/dev/(pts/.*|tty.*|console)")
          : System.console() != null;
    } catch (IOException e) {
      return false;
    }
  }

  /** Sets the text of the progress line, for example "reading the log of speaker-x". */
  public synchronized void update(String newText) {
    text = newText;
    if (visible) {
      print(text + " …");
    }
  }

  private synchronized void show() {
    visible = true;
    update(text);
  }

  private void print(String line) {
    command.err().print(CLEAR_LINE + Terminal.line(line));
    command.err().flush();
  }

  /**
   * Polls a condition, and returns whether it became true within {@code seconds}.
   *
   * @param what the words that follow "waiting for" in the progress line
   */
  public boolean await(String what, int seconds, Condition condition) throws IOException {
    update("waiting for " + what);
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    // Poll less often if the timeout is long, with a pause between MIN_POLL_MILLIS and
    // MAX_POLL_MILLIS.
    long pauseMillis = Math.max(MIN_POLL_MILLIS, Math.min(MAX_POLL_MILLIS, seconds * 3L));
    while (!condition.holds()) {
      if (System.nanoTime() - end > 0) {
        return false;
      }
      try {
        Thread.sleep(pauseMillis);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted while waiting for " + what, e);
      }
    }
    return true;
  }

  /** Clears the progress line and prints a note on standard error. */
  public synchronized void note(String text) {
    if (visible) {
      print("");
    }
    command.printNote(text);
  }

  /** Erases the progress line and stops showing it, so that the command can print its result. */
  @Override
  public synchronized void close() {
    timer.cancel();
    if (visible) {
      print("");
      visible = false;
    }
  }
}
