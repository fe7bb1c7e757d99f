package io.herald.health.probe;

import io.herald.health.forwarding.ProxyAnswer;
import io.herald.model.threads.Threads;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Asks this node's kube-proxy for its health. */
public final class KubeProxyHealth {

  private static final int PORT = 10256;
  private static final int METRICS_PORT = 10249;
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final String CILIUM_INTERFACE = "cilium_host";

  /** Calico creates this interface only for its eBPF data plane. */
  private static final String CALICO_INTERFACE = "bpfin.cali";

  private final List<InetSocketAddress> endpoints;
  private final List<InetSocketAddress> metricsEndpoints;
  private final Predicate<String> hasInterface;
  private final Duration timeout;

  KubeProxyHealth(
      List<InetSocketAddress> endpoints,
      List<InetSocketAddress> metricsEndpoints,
      Predicate<String> hasInterface,
      Duration timeout) {
    this.timeout = timeout;
    this.endpoints = endpoints;
    this.metricsEndpoints = metricsEndpoints;
    this.hasInterface = hasInterface;
  }

  /** Distributions bind the ports to all addresses, to a loopback address or to the node's. */
  public static KubeProxyHealth onNode(InetAddress node) {
    return new KubeProxyHealth(
        endpoints(node, PORT),
        endpoints(node, METRICS_PORT),
        name -> Files.exists(Path.of("/sys/class/net", name)),
        TIMEOUT);
  }

  private static List<InetSocketAddress> endpoints(InetAddress node, int port) {
    return List.of(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
        new InetSocketAddress(node, port),
        new InetSocketAddress("::1", port));
  }

  /** Asks kube-proxy whether its rules are current. It does not block. */
  public CompletionStage<ProxyAnswer> check() {
    return CompletableFuture.supplyAsync(
        this::ask, task -> Threads.start("herald-kube-proxy", task));
  }

  private ProxyAnswer ask() {
    boolean calico = hasInterface.test(CALICO_INTERFACE);
    if (endpoints.stream().anyMatch(endpoint -> KubeProxyClient.answersOk(endpoint, timeout))) {
      return calico ? ProxyAnswer.CALICO_HEALTHY : ProxyAnswer.HEALTHY;
    }
    if (!hasInterface.test(CILIUM_INTERFACE)) {
      // The node rules work with Calico's eBPF data plane, so it never counts as a replacement.
      return calico ? ProxyAnswer.CALICO_NOT_HEALTHY : ProxyAnswer.NONE;
    }
    // The metrics port reveals a kube-proxy whose health port was moved or turned off.
    var ports = Stream.concat(endpoints.stream(), metricsEndpoints.stream()).toList();
    return ports.stream().anyMatch(port -> KubeProxyClient.accepts(port, timeout))
        ? ProxyAnswer.RUNS
        : ProxyAnswer.ONLY_EBPF;
  }
}
