package io.herald.model.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Runs a program for a test. Standard error is part of the output, unless {@link #errorsTo}
 * redirects it.
 */
public final class TestProcess {
  /** How a program has ended. */
  public record Result(List<String> command, int exit, String output) {
    /** Returns the output, and fails with it if the exit status is not 0. */
    public String orThrow() {
      if (exit != 0) {
        throw new IllegalStateException(
            "%s exited with %d: %s".formatted(String.join(" ", command), exit, output));
      }
      return output;
    }
  }

  private final ProcessBuilder builder;
  private Duration timeout = DefaultTimeouts.TIMEOUT;

  private TestProcess(List<String> command) {
    builder = new ProcessBuilder(command).redirectErrorStream(true);
  }

  public static TestProcess of(String... command) {
    return of(List.of(command));
  }

  public static TestProcess of(List<String> command) {
    return new TestProcess(command);
  }

  public TestProcess in(Path directory) {
    builder.directory(directory.toFile());
    return this;
  }

  public TestProcess with(String variable, String value) {
    environment().put(variable, value);
    return this;
  }

  /** Returns the program's environment, which the caller may change. */
  public Map<String, String> environment() {
    return builder.environment();
  }

  public TestProcess timeout(Duration limit) {
    timeout = limit;
    return this;
  }

  public TestProcess errorsTo(Path file) {
    builder.redirectErrorStream(false).redirectError(file.toFile());
    return this;
  }

  public TestProcess errorsToConsole() {
    builder.redirectErrorStream(false).redirectError(Redirect.INHERIT);
    return this;
  }

  /** Starts the program with pipes for its input and output. The caller must end it. */
  public Process start() {
    try {
      return builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts the program, and appends its output to a file. The caller must end it. */
  public Process start(Path log) {
    builder.redirectOutput(Redirect.appendTo(log.toFile()));
    return start();
  }

  /**
   * Runs the program without input. If it exceeds its timeout, it is killed with its children, and
   * the test fails.
   */
  public Result run() {
    try {
      // The output goes to a file, because a child that outlives the program would keep a pipe
      // open.
      Path log = Files.createTempFile("herald-test", ".log");
      try {
        Process process = start(log);
        process.getOutputStream().close();
        boolean ended = awaitOrKill(process);
        String output = new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
        if (!ended) {
          throw new AssertionError(
              "%s was killed before it ended: %s".formatted(builder.command(), output));
        }
        return new Result(builder.command(), process.exitValue(), output);
      } finally {
        Files.delete(log);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean awaitOrKill(Process process) {
    try {
      if (process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        return true;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
    return false;
  }
}
