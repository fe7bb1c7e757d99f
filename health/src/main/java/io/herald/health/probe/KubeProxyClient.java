package io.herald.health.probe;

import io.herald.actors.watchdog.Threads;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Queries the healthCheckNodePort of a Service with {@code externalTrafficPolicy: Local}. */
public final class KubeProxyClient {
  private static final Duration TIMEOUT = Duration.ofMillis(500);
  private static final int THREADS = 8;

  /** The queue cannot grow for long, because a request that times out in it is never sent. */
  private final Executor pool = Threads.pool("herald-proxy-check", THREADS, Integer.MAX_VALUE);

  /** Whether it sends the Service's traffic to a ready pod on its node. */
  public CompletionStage<Boolean> serves(String host, int port) {
    return CompletableFuture.supplyAsync(
            () -> Healthz.answersOk(new InetSocketAddress(host, port), TIMEOUT), pool)
        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }
}
