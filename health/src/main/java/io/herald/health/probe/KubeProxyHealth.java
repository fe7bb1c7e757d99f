package io.herald.health.probe;

import io.herald.health.forwarding.ProxyAnswer;
import io.herald.model.report.CiliumReport;
import io.herald.model.report.CiliumReport.Agent;
import io.herald.model.report.CiliumReport.Mode;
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
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Asks this node's kube-proxy and Cilium agent for their health, and detects the eBPF data planes
 * of Cilium and Calico by their interfaces.
 */
public final class KubeProxyHealth {

  /** The result of one check. */
  public record Answers(ProxyAnswer kubeProxy, CiliumReport cilium) {
    public static final Answers NONE = new Answers(ProxyAnswer.NONE, CiliumReport.NONE);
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
  private final Supplier<Mode> ciliumMode;
  private final Duration timeout;

  KubeProxyHealth(
      Ports ports, Predicate<String> hasInterface, Supplier<Mode> ciliumMode, Duration timeout) {
    this.ports = ports;
    this.hasInterface = hasInterface;
    this.ciliumMode = ciliumMode;
    this.timeout = timeout;
  }

  /**
   * Creates the health check for kube-proxy on the node with this address. It tries kube-proxy's
   * ports on both loopback addresses and on the node's address, because Kubernetes distributions
   * bind them differently.
   *
   * @param assumeKubeProxy whether to ignore Cilium, because the operator has said that kube-proxy
   *     forwards the Services
   * @param ciliumMode supplies Cilium's configuration. It is called only on a node with Cilium
   */
  public static KubeProxyHealth onNode(
      InetAddress node, boolean assumeKubeProxy, Supplier<Mode> ciliumMode) {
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
        ciliumMode,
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

  private CiliumReport askCilium() {
    return hasInterface.test(CILIUM_INTERFACE)
        ? new CiliumReport(ciliumMode.get(), isHealthy(ports.agent()) ? Agent.HEALTHY : Agent.DOWN)
        : CiliumReport.NONE;
  }

  private boolean isHealthy(List<InetSocketAddress> endpoints) {
    return endpoints.stream().anyMatch(endpoint -> KubeProxyClient.answersOk(endpoint, timeout));
  }

  private ProxyAnswer askKubeProxy() {
    boolean calico = hasInterface.test(CALICO_INTERFACE);
    if (ports.health().stream().anyMatch(port -> KubeProxyClient.isLive(port, timeout))) {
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
    return Stream.concat(ports.health().stream(), ports.metrics().stream())
            .anyMatch(port -> KubeProxyClient.accepts(port, timeout))
        ? ProxyAnswer.RUNS
        : ProxyAnswer.ONLY_EBPF;
  }
}
