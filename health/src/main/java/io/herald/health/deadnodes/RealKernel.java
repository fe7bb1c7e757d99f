package io.herald.health.deadnodes;

import io.herald.health.probe.TcpProbe;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Gives a {@link KernelProber} the system's clock, and runs its TCP probes on other threads.
 *
 * @param executor runs the blocking TCP probes
 */
record RealKernel(Tcp tcp, Executor executor) implements KernelProber.Kernel {
  /**
   * Connects to several TCP ports at once, and blocks until one accepts or refuses the connection
   * or the timeout expires.
   */
  interface Tcp {
    TcpProbe.Result connect(List<InetSocketAddress> ports, Duration timeout) throws IOException;
  }

  @Override
  public CompletionStage<TcpProbe.Result> connect(List<InetSocketAddress> ports, Duration timeout) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return tcp.connect(ports, timeout);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        executor);
  }

  @Override
  public void after(Duration delay, Runnable action) {
    CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
        .execute(action);
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }
}
