package io.herald.commands.access;

import static java.util.stream.Collectors.joining;

import io.herald.kubernetes.client.Timeouts;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One run of {@code kubectl proxy}. It listens on a Unix domain socket in a directory that only
 * this user can enter, and it ends when this process ends. Not thread-safe.
 */
final class ProxyProcess {

  /** The longest parent directory that keeps the socket's path within the 103 bytes of macOS. */
  private static final int MAX_PARENT_BYTES = 64;

  /** Matches kubectl's log, which repeats the errors of requests, including cancelled ones. */
  private static final Pattern LOG =
      Pattern.compile("([IWE]\\d{4}|\\d{4}/\\d\\d/\\d\\d) \\d\\d:\\d\\d:\\d\\d");

  /**
   * The script that cleans up after a signal. Its input ends when this process ends, even by
   * SIGKILL, which no shutdown hook would notice.
   */
  private static final String WATCHDOG =
      "trap '' HUP INT QUIT TERM; while read -r line; do pids=$line; done; kill $pids; rm -rf \"$0\"";

  private final Path folder;
  private final Optional<Process> watchdog;
  private final List<ProcessHandle> processes = new ArrayList<>();
  private final StringBuilder startErrors = new StringBuilder();
  private final Process kubectl;
  private final Thread errorReader;
  private volatile boolean listening;

  /** Starts kubectl, without waiting until it listens. */
  ProxyProcess(KubectlProgram program) throws IOException {
    String temporary = System.getProperty("java.io.tmpdir");
    boolean fits = temporary.getBytes(StandardCharsets.UTF_8).length <= MAX_PARENT_BYTES;
    folder = Files.createTempDirectory(Path.of(fits ? temporary : "/tmp"), "herald-");
    watchdog = startWatchdog(folder);
    try {
      // Turn off the filters, which protect a TCP port from browsers. They would reject the
      // server's host name, and some paths below a pod.
      kubectl =
          program
              .command(
                  folder,
                  "proxy",
                  "--unix-socket=" + socket(),
                  "--accept-hosts=.*",
                  "--reject-paths=^$")
              .start();
    } catch (IOException e) {
      cleanUp();
      throw e;
    }
    errorReader = KubectlProgram.readErrors(kubectl, this::onError);
    watch(Stream.of(kubectl.toHandle()));
  }

  private static Optional<Process> startWatchdog(Path folder) {
    try {
      return Optional.of(
          new ProcessBuilder("/bin/sh", "-c", WATCHDOG, folder.toString())
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start());
    } catch (IOException e) {
      // On a system without a shell, only stop() ends kubectl.
      return Optional.empty();
    }
  }

  private void watch(Stream<ProcessHandle> more) {
    more.forEach(processes::add);
    String pids = processes.stream().map(each -> "" + each.pid()).collect(joining(" ", "", "\n"));
    try {
      if (watchdog.isPresent()) {
        watchdog.get().getOutputStream().write(pids.getBytes(StandardCharsets.US_ASCII));
        watchdog.get().getOutputStream().flush();
      }
    } catch (IOException expected) {
      // Someone has killed the watchdog, so only stop() ends kubectl.
    }
  }

  /** Shows the user what a login program prints. That program runs only for a request. */
  private void onError(String line) {
    if (!listening) {
      startErrors.append(line);
    } else if (!LOG.matcher(line).lookingAt()) {
      System.err.print(line);
      System.err.flush();
    }
  }

  /**
   * Waits until kubectl listens, which it reports on standard output.
   *
   * @throws IOException with kubectl's message if it exits instead
   */
  void awaitListening() throws IOException {
    long end = System.nanoTime() + Timeouts.REQUEST.toNanos();
    try {
      while (kubectl.getInputStream().available() == 0 || !Files.exists(socket())) {
        if (!kubectl.isAlive()) {
          errorReader.join(1000);
          throw new IOException("kubectl proxy has failed: " + startErrors.toString().strip());
        }
        if (System.nanoTime() - end > 0) {
          throw new IOException(
              "kubectl proxy has not opened %s in time; if kubectl runs in a sandbox, install one that does not"
                  .formatted(socket()));
        }
        Thread.sleep(2);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while kubectl started");
    }
    listening = true;
    // Watch the descendants too, because kubectl may be a script that starts the real program.
    watch(kubectl.descendants());
  }

  Path folder() {
    return folder;
  }

  Path socket() {
    return folder.resolve("api");
  }

  boolean isAlive() {
    return kubectl.isAlive();
  }

  /**
   * Waits for a moment if kubectl has ended. Ctrl-C ends kubectl sooner than this process, and a
   * command must not react to that, for example by undoing an upgrade.
   */
  void pauseIfEnded() {
    try {
      if (kubectl.waitFor(200, TimeUnit.MILLISECONDS)) {
        Thread.sleep(2000);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Ends kubectl and any login program that still runs, and deletes the socket. */
  void stop() {
    kubectl.descendants().forEach(ProcessHandle::destroy);
    processes.forEach(ProcessHandle::destroy);
    cleanUp();
    try {
      kubectl.waitFor(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void cleanUp() {
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.toList()) {
        Files.deleteIfExists(file);
      }
      Files.delete(folder);
    } catch (IOException expected) {
      // The directory is already gone, or stays behind without any credentials in it.
    }
    watchdog.ifPresent(Process::destroyForcibly);
  }
}
