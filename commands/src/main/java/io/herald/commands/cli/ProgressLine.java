package io.herald.commands.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.TimeUnit;

/** Shows a progress line on standard error after one second, if that is a terminal. */
public final class ProgressLine implements AutoCloseable {
  private static final long DISPLAY_DELAY_MILLIS = 1000;
  private static final long MIN_POLL_MILLIS = 300;
  private static final long MAX_POLL_MILLIS = 5000;
  private static final String CLEAR_LINE = "\r\033[K";

  private final Subcommand command;
  private final Timer timer = new Timer("progress", true);
  private String text = "";
  private boolean visible;

  /** A condition to poll. */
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

  /** Checks standard error, or standard output if there is no /proc. */
  @SuppressWarnings("SystemConsoleNull") // wrong only from Java 22 on, and only without /proc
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

  /** Sets the text, for example "reading the log of speaker-x". */
  public synchronized void update(String now) {
    text = now;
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
   * Polls the condition, and returns whether it became true in time.
   *
   * @param what completes "waiting for" in the progress line
   */
  public boolean await(String what, int seconds, Condition condition) throws IOException {
    update("waiting for " + what);
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    // A long wait polls less often.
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

  /** Clears the progress line and prints a note. */
  public synchronized void note(String text) {
    if (visible) {
      print("");
    }
    command.printNote(text);
  }

  /** Clears the line for the command's result. */
  @Override
  public synchronized void close() {
    timer.cancel();
    if (visible) {
      print("");
      visible = false;
    }
  }
}
