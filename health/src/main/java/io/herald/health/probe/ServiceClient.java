package io.herald.health.probe;

import io.herald.model.plan.ProbeTarget;
import io.herald.runtime.threads.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Connects to Services through this node's own kernel, and thus through kube-proxy's rules. */
public final class ServiceClient {
  private static final Duration TIMEOUT = Duration.ofMillis(300);

  private ServiceClient() {}

  /** Returns whether any of the Services accepts a connection. The call does not block. */
  public static CompletionStage<Boolean> anyAccepts(List<ProbeTarget> services) {
    List<InetSocketAddress> ports =
        services.stream()
            .map(service -> new InetSocketAddress(service.address().toString(), service.port()))
            .toList();
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return TcpProbe.anyAccepts(ports, TIMEOUT);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        task -> Threads.start("herald-services", task));
  }
}
