package io.herald.health.probe;

import io.herald.actors.watchdog.Threads;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Asks this node's kube-proxy for its health. */
public final class KubeProxyHealth {

  private static final int PORT = 10256;
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final List<InetSocketAddress> endpoints;
  private final Duration timeout;

  KubeProxyHealth(List<InetSocketAddress> endpoints, Duration timeout) {
    this.timeout = timeout;
    this.endpoints = endpoints;
  }

  /** Distributions bind the port to all addresses, to the loopback address or to the node's. */
  public static KubeProxyHealth onNode(InetAddress node) {
    return new KubeProxyHealth(
        List.of(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), PORT),
            new InetSocketAddress(node, PORT)),
        TIMEOUT);
  }

  /** Whether kube-proxy says that its rules are current. It does not block. */
  public CompletionStage<Boolean> isHealthy() {
    return CompletableFuture.supplyAsync(
        () -> endpoints.stream().anyMatch(endpoint -> KubeProxyClient.answersOk(endpoint, timeout)),
        task -> Threads.start("herald-kube-proxy", task));
  }
}
