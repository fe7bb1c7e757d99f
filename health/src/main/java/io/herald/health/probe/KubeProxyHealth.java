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

/**
 * Asks this node's kube-proxy for its health, and detects the eBPF data planes of Cilium and Calico
 * by their interfaces.
 */
public final class KubeProxyHealth {

  private static final int PORT = 10256;
  private static final int METRICS_PORT = 10249;
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final String CILIUM_INTERFACE = "cilium_host";

  /** The name of an interface that Calico creates only when it uses its eBPF data plane. */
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

  /**
   * Creates the health check for kube-proxy on the node with this address. It tries kube-proxy's
   * ports on both loopback addresses and on the node's address, because Kubernetes distributions
   * bind them differently.
   *
   * @param assumeKubeProxy whether to ignore Cilium, because the operator has said that kube-proxy
   *     forwards the Services
   */
  public static KubeProxyHealth onNode(InetAddress node, boolean assumeKubeProxy) {
    return new KubeProxyHealth(
        endpoints(node, PORT),
        endpoints(node, METRICS_PORT),
        name ->
            !(assumeKubeProxy && name.equals(CILIUM_INTERFACE))
                && Files.exists(Path.of("/sys/class/net", name)),
        TIMEOUT);
  }

  private static List<InetSocketAddress> endpoints(InetAddress node, int port) {
    return List.of(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
        new InetSocketAddress(node, port),
        new InetSocketAddress("::1", port));
  }

  /**
   * Asks kube-proxy's health port whether its forwarding rules are up to date. The call does not
   * block.
   */
  public CompletionStage<ProxyAnswer> check() {
    return CompletableFuture.supplyAsync(
        this::ask, task -> Threads.start("herald-kube-proxy", task));
  }

  private ProxyAnswer ask() {
    boolean calico = hasInterface.test(CALICO_INTERFACE);
    if (endpoints.stream().anyMatch(endpoint -> KubeProxyClient.answersOk(endpoint, timeout))) {
      ProxyAnswer withoutCalico =
          hasInterface.test(CILIUM_INTERFACE) ? ProxyAnswer.CILIUM_HEALTHY : ProxyAnswer.HEALTHY;
      return calico ? ProxyAnswer.CALICO_HEALTHY : withoutCalico;
    }
    if (!hasInterface.test(CILIUM_INTERFACE)) {
      // Without Cilium, a failed health check means that kube-proxy is unhealthy, and not that it
      // has been replaced. Calico's eBPF data plane does not count as a replacement, because most
      // of Herald's nftables rules work with it.
      return calico ? ProxyAnswer.CALICO_NOT_HEALTHY : ProxyAnswer.NONE;
    }
    // Find out whether kube-proxy runs beside Cilium by trying both its health port and its metrics
    // port. The metrics port reveals a kube-proxy whose health port was moved or turned off.
    var ports = Stream.concat(endpoints.stream(), metricsEndpoints.stream()).toList();
    return ports.stream().anyMatch(port -> KubeProxyClient.accepts(port, timeout))
        ? ProxyAnswer.RUNS
        : ProxyAnswer.ONLY_EBPF;
  }
}
