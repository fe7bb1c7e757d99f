package io.herald.kubernetes.objects;

import io.herald.kubernetes.client.ApiProblem;
import io.herald.kubernetes.client.BackOff;
import io.herald.kubernetes.client.FenceClosedException;
import io.herald.kubernetes.client.PacedRequests;
import io.herald.kubernetes.client.RejectedWrites;
import io.herald.model.threads.Loop;
import io.herald.model.threads.Progress;
import io.kubernetes.client.openapi.ApiException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Updates informational objects on one thread, one request at a time, so that they do not compete
 * with the status of Services. A failed pass is retried with backoff. Thread-safe.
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
  private final BackOff backOff = new BackOff(Duration.ofSeconds(1), Duration.ofSeconds(30));

  private final RejectedWrites refusals = new RejectedWrites();
  private final PacedRequests requests = new PacedRequests();
  private boolean started;
  private volatile boolean closed;
  private String lastProblem = "";

  /**
   * The thread starts with the first {@link #wake}.
   *
   * @param debounce the debounce delay before a pass
   * @param pass writes everything that differs
   * @param onProblem called once for each problem that prevents a write
   */
  WriterLoop(String name, Duration debounce, Writes pass, Consumer<ApiProblem> onProblem) {
    this.debounce = debounce;
    this.pass = pass;
    this.onProblem = onProblem;
    this.loop = new Loop(name, this::round);
  }

  /** Schedules a pass and returns at once. */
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
      // If the Lease is lost for good, this writer is about to be closed.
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
   * Writes a change unless the server recently rejected it, so that it does not block the others.
   *
   * @param refused called for the first rejection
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
