package io.herald.health.peers;

import io.herald.health.hello.HelloService;
import io.herald.health.hello.PeerView;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * The peers as the heartbeat service sees them, for metrics and {@code /state}. Its thread usually
 * answers within a millisecond; if it does not, the last answer is returned after a short wait.
 * Thread-safe.
 */
public final class PeerViews implements Supplier<List<PeerView>> {
  private static final long QUERY_TIMEOUT_MILLIS = 100;

  private final HelloService hello;
  private volatile List<PeerView> lastViews = List.of();

  public PeerViews(HelloService hello) {
    this.hello = hello;
  }

  @Override
  public List<PeerView> get() {
    try {
      lastViews =
          hello.peers().toCompletableFuture().get(QUERY_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException | ExecutionException e) {
      return lastViews;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return lastViews;
  }
}
