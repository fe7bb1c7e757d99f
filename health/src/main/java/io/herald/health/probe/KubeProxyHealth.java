package io.herald.health.probe;

import io.herald.health.forwarding.ProxyAnswer;
import io.herald.model.report.CiliumAgent;
import io.herald.model.report.ServiceProxies.Proxy;
import io.herald.runtime.threads.Threads;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Asks this node's kube-proxy and Cilium agent for their health, and detects the eBPF data planes
 * of Cilium and Calico by their interfaces.
 */
public final class KubeProxyHealth {

  /** The result of one check. */
  public record Answers(ProxyAnswer kubeProxy, CiliumAgent cilium) {
    public static final Answers NONE = new Answers(ProxyAnswer.NONE, CiliumAgent.UNKNOWN);
  }

  /**
   * The addresses to try.
   *
   * @param health those of kube-proxy's health port
   * @param metrics those of kube-proxy's metrics port
   * @param agent those of the Cilium agent's health port
   */
  record Ports(
      List<InetSocketAddress> health,
      List<InetSocketAddress> metrics,
      List<InetSocketAddress> agent) {}

  private static final int METRICS_PORT = 10249;
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final String CILIUM_INTERFACE = "cilium_host";

  /** The name of an interface that Calico creates only when it uses its eBPF data plane. */
  private static final String CALICO_INTERFACE = "bpfin.cali";

  private final Ports ports;
  private final Predicate<String> hasInterface;
  private final Duration timeout;

  KubeProxyHealth(Ports ports, Predicate<String> hasInterface, Duration timeout) {
    this.ports = ports;
    this.hasInterface = hasInterface;
    this.timeout = timeout;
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
    int agentPort = Proxy.CILIUM.healthPort();
    return new KubeProxyHealth(
        new Ports(
            endpoints(node, Proxy.KUBE_PROXY.healthPort()),
            endpoints(node, METRICS_PORT),
            List.of(
                new InetSocketAddress("127.0.0.1", agentPort),
                new InetSocketAddress("::1", agentPort))),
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

  /** Asks the proxies whether their forwarding rules are up to date. The call does not block. */
  public CompletionStage<Answers> check() {
    return CompletableFuture.supplyAsync(
        () -> new Answers(askKubeProxy(), askCilium()),
        task -> Threads.start("herald-kube-proxy", task));
  }

  private CiliumAgent askCilium() {
    if (!hasInterface.test(CILIUM_INTERFACE)) {
      return CiliumAgent.UNKNOWN;
    }
    return isHealthy(ports.agent()) ? CiliumAgent.HEALTHY : CiliumAgent.DOWN;
  }

  private boolean isHealthy(List<InetSocketAddress> endpoints) {
    return endpoints.stream().anyMatch(endpoint -> KubeProxyClient.answersOk(endpoint, timeout));
  }

  private ProxyAnswer askKubeProxy() {
    boolean calico = hasInterface.test(CALICO_INTERFACE);
    boolean cilium = !calico && hasInterface.test(CILIUM_INTERFACE);
    if (cilium && ports.metrics().stream().noneMatch(this::isOpen)) {
      // Cilium can serve kube-proxy's health port, but has neither its metrics port nor /livez.
      return askWithoutMetricsPort();
    }
    if (ports.health().stream().anyMatch(port -> KubeProxyClient.isLive(port, timeout))) {
      ProxyAnswer withoutCalico = cilium ? ProxyAnswer.CILIUM_HEALTHY : ProxyAnswer.HEALTHY;
      return calico ? ProxyAnswer.CALICO_HEALTHY : withoutCalico;
    }
    if (!cilium) {
      // Without Cilium, a failed health check means that kube-proxy is unhealthy, and not that it
      // has been replaced. Calico's eBPF data plane does not count as a replacement, because most
      // of Herald's nftables rules work with it.
      return calico ? ProxyAnswer.CALICO_NOT_HEALTHY : ProxyAnswer.NONE;
    }
    // The metrics port reveals a kube-proxy whose health port was moved or turned off.
    return ProxyAnswer.RUNS;
  }

  private ProxyAnswer askWithoutMetricsPort() {
    for (InetSocketAddress port : ports.health()) {
      String status = KubeProxyClient.status(port, "/livez", timeout);
      if (status.endsWith(" 200")) {
        return ProxyAnswer.CILIUM_HEALTHY;
      }
      if (status.endsWith(" 404")) {
        return ProxyAnswer.CILIUM_ALONE;
      }
    }
    return ports.health().stream().anyMatch(this::isOpen)
        ? ProxyAnswer.RUNS
        : ProxyAnswer.ONLY_EBPF;
  }

  private boolean isOpen(InetSocketAddress port) {
    return KubeProxyClient.accepts(port, timeout);
  }
}
