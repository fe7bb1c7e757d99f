package io.herald.lab.router;

import io.herald.lab.network.Namespace;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/**
 * Reports changes to a kernel's routes, so that callers do not have to poll. Each poll would start
 * a process and slow down the programs that install the routes.
 */
final class RouteEvents {

  private long count;

  /** Monitors a namespace for as long as it exists. */
  RouteEvents(Namespace namespace) {
    try {
      var command = namespace.inside(List.of("ip", "monitor", "route", "nexthop"));
      var process = new ProcessBuilder(command).redirectErrorStream(true).start();
      var thread = new Thread(() -> read(process.inputReader(StandardCharsets.UTF_8)), "routes");
      thread.setDaemon(true);
      thread.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void read(BufferedReader lines) {
    try (lines) {
      while (lines.readLine() != null) {
        synchronized (this) {
          count++;
          notifyAll();
        }
      }
    } catch (IOException e) {
      // The namespace was removed.
    }
  }

  /** The number of changes so far. */
  synchronized long count() {
    return count;
  }

  /** Waits until there are more than {@code known} changes, but no longer than {@code limit}. */
  synchronized void await(long known, Duration limit) {
    long deadline = System.nanoTime() + limit.toNanos();
    try {
      for (long left; count == known && (left = deadline - System.nanoTime()) > 0; ) {
        wait(Math.max(1, left / 1_000_000));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
