package io.herald.lab.cli;

import io.herald.lab.network.Patience;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Function;

/** Runs a resource until Ctrl-C, and closes it before the process exits. */
public final class UntilInterrupted {
  private UntilInterrupted() {}

  /**
   * Starts a resource, waits for Ctrl-C, and closes the resource.
   *
   * @param start starts the resource
   * @param server starts the server that accepts commands for it
   * @param introduce tells the user that it is running
   */
  public static <T extends AutoCloseable> void run(
      Callable<T> start, Function<T, ? extends AutoCloseable> server, Consumer<T> introduce)
      throws Exception {
    var done = new CountDownLatch(1);
    var closed = new CountDownLatch(1);
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> awaitQuietly(done, closed), "lab-take-down"));
    try (var running = start.call();
        var orders = server.apply(running)) {
      introduce.accept(running);
      done.await();
    } finally {
      closed.countDown();
    }
  }

  /**
   * Handles Ctrl-C: lets {@link #run} close the resource, and delays the JVM's exit until that is
   * done.
   */
  private static void awaitQuietly(CountDownLatch done, CountDownLatch closed) {
    done.countDown();
    // If this wait times out, the watchdog removes what is left.
    Patience.await(closed);
  }
}
