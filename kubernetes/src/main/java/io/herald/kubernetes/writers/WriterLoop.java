package io.herald.kubernetes.writers;

import io.herald.kubernetes.client.ApiProblem;
import io.herald.kubernetes.client.FenceClosedException;
import io.herald.kubernetes.client.PacedRequests;
import io.herald.kubernetes.client.RejectedWrites;
import io.herald.runtime.threads.BackOff;
import io.herald.runtime.threads.Loop;
import io.herald.runtime.threads.Progress;
import io.kubernetes.client.openapi.ApiException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs the writes of informational objects, such as ServiceL2Status or ConfigurationState, on one
 * thread. It sends one request at a time, so that they do not compete with the more urgent writes
 * of Service statuses. Each {@link #wake} runs a function that writes whatever is out of date, and
 * that function is retried with backoff if it fails. Thread-safe.
 */
final class WriterLoop implements AutoCloseable {

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  @FunctionalInterface
  interface Writes {
    void run() throws ApiException, FenceClosedException, InterruptedException;
  }

  private final Duration debounce;
  private final Writes pass;
  private final Consumer<ApiProblem> onProblem;
  private final Loop loop;
  private final Semaphore wake = new Semaphore(0);
  private final BackOff backOff = BackOff.withJitter(Duration.ofSeconds(1), Duration.ofSeconds(30));

  private final RejectedWrites refusals = new RejectedWrites();
  private final PacedRequests requests = new PacedRequests();
  private boolean started;
  private volatile boolean closed;
  private String lastProblem = "";

  /**
   * Creates the loop. Its thread starts with the first {@link #wake}.
   *
   * @param name the thread's name
   * @param debounce how long to wait after {@link #wake}, so that further calls are handled
   *     together
   * @param pass writes all objects that differ from their desired state
   * @param onProblem called when {@code pass} fails with a different error than before, unless the
   *     server is unreachable
   */
  WriterLoop(String name, Duration debounce, Writes pass, Consumer<ApiProblem> onProblem) {
    this.debounce = debounce;
    this.pass = pass;
    this.onProblem = onProblem;
    this.loop = new Loop(name, this::round);
  }

  /** Makes the loop's thread write all objects that are out of date, and returns at once. */
  synchronized void wake() {
    wake.release();
    if (!started && !closed) {
      started = true;
      loop.start();
    }
  }

  boolean isClosed() {
    return closed;
  }

  private void round(Progress progress) throws InterruptedException {
    progress.markIdle();
    wake.acquire();
    TimeUnit.NANOSECONDS.sleep(debounce.toNanos());
    wake.drainPermits();
    try {
      pass.run();
      backOff.reset();
      lastProblem = "";
    } catch (FenceClosedException e) {
      // The Lease does not permit writing at the moment, so retry later, when it may have been
      // renewed. If it is lost permanently, this writer is about to be closed anyway.
      tryLater();
    } catch (ApiException e) {
      onProblem(ApiProblem.of(e));
      tryLater();
    } catch (RuntimeException | Error e) {
      wake.release();
      throw e;
    }
  }

  private void tryLater() throws InterruptedException {
    Thread.sleep(backOff.next().toMillis());
    wake.release();
  }

  private void onProblem(ApiProblem problem) {
    if (!lastProblem.equals(problem.message()) && problem.kind() != ApiProblem.Kind.UNREACHABLE) {
      lastProblem = problem.message();
      onProblem.accept(problem);
    }
  }

  /**
   * Runs {@code write} within the rate limit, unless the server rejected the same change within
   * {@code RejectedWrites.RETRY}. A rejection, such as a validation error, is not thrown, so that
   * one bad object does not block the writes of other objects.
   *
   * @param change identifies the write, and is compared with earlier ones by {@code equals}
   * @param refused called when the server rejects this change for the first time
   */
  void unlessRefused(Object change, Writes write, Consumer<ApiProblem> refused)
      throws ApiException, FenceClosedException, InterruptedException {
    if (!refusals.isDue(change, System.nanoTime())) {
      return;
    }
    long begun = requests.next();
    try {
      write.run();
    } catch (ApiException e) {
      ApiProblem problem = ApiProblem.of(e);
      if (problem.kind() != ApiProblem.Kind.REFUSED) {
        throw e;
      }
      if (refusals.add(change, System.nanoTime())) {
        refused.accept(problem);
      }
    } finally {
      requests.answered(begun);
    }
  }

  /** Stops writing, and waits briefly for a request in flight. */
  @Override
  public void close() {
    boolean running;
    synchronized (this) {
      closed = true;
      running = started;
    }
    if (running) {
      loop.close();
      loop.join(CLOSE_TIMEOUT);
    }
  }
}
