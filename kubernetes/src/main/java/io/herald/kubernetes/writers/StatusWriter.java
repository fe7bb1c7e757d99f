package io.herald.kubernetes.writers;

import com.google.gson.JsonObject;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.ApiProblem;
import io.herald.kubernetes.client.Fence;
import io.herald.kubernetes.client.FenceClosedException;
import io.herald.kubernetes.client.FencedWrites;
import io.herald.model.api.StatusResult;
import io.herald.model.api.StatusUpdate;
import io.herald.model.snapshot.ServiceKey;
import io.herald.runtime.threads.Threads;
import io.kubernetes.client.openapi.ApiException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the status of Services, up to eight at a time. Each attempt first checks that this process
 * still holds the allocator's Lease, because an update may wait in the queue until after the Lease
 * is lost. Thread-safe.
 */
public final class StatusWriter implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(StatusWriter.class);

  /**
   * The number of status writes that run in parallel. Thousands may be queued, and each spends most
   * of its time waiting for the server.
   */
  private static final int MAX_IN_FLIGHT = 8;

  private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(500);

  private final ApiConnection connection;
  private final FencedWrites fencedWrites;
  private final ThreadPoolExecutor threads =
      Threads.pool("herald-status", MAX_IN_FLIGHT, Integer.MAX_VALUE);

  private volatile boolean interruptedWrite;

  public StatusWriter(ApiConnection connection, Fence fence) {
    this.connection = connection;
    this.fencedWrites = new FencedWrites(connection, fence);
  }

  /**
   * Queues the update of a Service's status. The returned stage completes on one of this writer's
   * threads.
   */
  public CompletionStage<StatusResult> write(StatusUpdate update) {
    CompletableFuture<StatusResult> result = new CompletableFuture<>();
    try {
      threads.execute(() -> result.complete(writeNow(update)));
    } catch (RejectedExecutionException e) {
      result.complete(new StatusResult.Failed("shutting down"));
    }
    return result;
  }

  private StatusResult writeNow(StatusUpdate update) {
    if (threads.isShutdown()) {
      return new StatusResult.Failed("shutting down");
    }
    if (StatusPatch.changesNothing(update)) {
      return new StatusResult.Written(update.service().resourceVersion());
    }
    if (!connection.reachability().isReachable()) {
      return new StatusResult.Failed("the Kubernetes API does not answer");
    }
    try {
      JsonObject patch = StatusPatch.of(update, Instant.now());
      return Retries.send(connection, () -> send(update.service().key(), patch));
    } catch (ApiException e) {
      return refused(update.service().key(), ApiProblem.of(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new StatusResult.Failed("shutting down");
    } catch (RuntimeException | Error e) {
      // Turn an unexpected exception into a failed result. If it were rethrown, the future that
      // write() returned would never complete.
      log.atError()
          .addKeyValue("service", update.service().key())
          .setCause(e)
          .log("writing the status of a Service failed");
      return new StatusResult.Failed(e.toString());
    }
  }

  private StatusResult send(ServiceKey service, JsonObject patch) throws ApiException {
    String path =
        "/api/v1/namespaces/" + service.namespace() + "/services/" + service.name() + "/status";
    try {
      JsonObject written =
          connection
              .writeHealth()
              .track(
                  "Service " + service,
                  () -> fencedWrites.send("PATCH", path, patch, ApiConnection.STRATEGIC_PATCH));
      return new StatusResult.Written(
          written.getAsJsonObject("metadata").get("resourceVersion").getAsString());
    } catch (FenceClosedException e) {
      return new StatusResult.Failed(e.getMessage());
    }
  }

  private static StatusResult refused(ServiceKey service, ApiProblem problem) {
    return switch (problem.kind()) {
      case CONFLICT -> new StatusResult.Conflict();
      case NOT_FOUND -> new StatusResult.Gone();
      case FORBIDDEN ->
          new StatusResult.Failed(
              problem.message() + "; grant patch on services/status to Herald's service account",
              true);
      default ->
          new StatusResult.Failed(
              "Service " + service + ": " + problem.message(),
              problem.kind() != ApiProblem.Kind.UNREACHABLE);
    };
  }

  /**
   * Fails the queued updates, waits up to {@code StatusWriter.CLOSE_TIMEOUT} for those in flight,
   * and then interrupts them.
   */
  @Override
  public void close() {
    threads.shutdown();
    List<Runnable> waiting = new ArrayList<>();
    threads.getQueue().drainTo(waiting);
    waiting.forEach(Runnable::run);
    try {
      interruptedWrite = !threads.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      interruptedWrite = true;
      Thread.currentThread().interrupt();
    }
    if (interruptedWrite) {
      threads.shutdownNow();
    }
  }

  /** Returns whether {@link #close} interrupted a write that the server may still apply. */
  public boolean hasInterruptedWrite() {
    return interruptedWrite;
  }
}
