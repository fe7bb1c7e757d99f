package io.herald.model.report;

import io.herald.model.report.CheckReport.KubeProxy;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The health of each node's service proxy, which is the program that keeps the node's forwarding
 * rules up to date: kube-proxy, or the agent of an eBPF data plane.
 *
 * @param healthy the nodes whose proxy is healthy
 * @param starting those of the healthy nodes whose proxy may not forward Services yet
 * @param down the nodes whose proxy is down, each with the proxy's name. It is empty if no proxy is
 *     healthy, because the cluster may then use one that Herald does not know
 */
public record ServiceProxies(
    Set<String> healthy, Set<String> starting, SortedMap<String, ServiceProxies.Proxy> down) {

  /** A service proxy, and the port on which it reports its health. */
  public enum Proxy {
    KUBE_PROXY("kube-proxy", 10256),
    CALICO("calico-node", 10256),
    CILIUM("Cilium agent", 9879);

    private final String title;
    private final int healthPort;

    Proxy(String title, int healthPort) {
      this.title = title;
      this.healthPort = healthPort;
    }

    static Proxy of(DataPlane plane) {
      return switch (plane) {
        case KUBE_PROXY, CILIUM_AND_KUBE_PROXY -> KUBE_PROXY;
        case CALICO_EBPF -> CALICO;
        case CILIUM -> CILIUM;
      };
    }

    public String title() {
      return title;
    }

    public int healthPort() {
      return healthPort;
    }
  }

  public static ServiceProxies of(Collection<SpeakerReport> speakers) {
    Map<String, CheckReport> reports = new HashMap<>();
    speakers.forEach(speaker -> reports.put(speaker.node(), speaker.checks()));
    return of(reports);
  }

  /** Evaluates the speakers' reports, which are given by node name. */
  public static ServiceProxies of(Map<String, CheckReport> reports) {
    Map<String, Proxy> healthy = new HashMap<>();
    Set<String> starting = new HashSet<>();
    SortedMap<String, Proxy> down = new TreeMap<>();
    // If no agent answers, they may use another port.
    boolean someAgentAnswers =
        reports.values().stream().anyMatch(report -> report.cilium() == CiliumAgent.HEALTHY);
    reports.forEach(
        (node, report) -> {
          DataPlane plane = DataPlane.of(report, reports.values());
          CiliumAgent agent = report.cilium();
          // An unused kube-proxy can run beside Cilium. Unless it is known to forward, the agent
          // must be healthy too.
          boolean agentMayMatter =
              plane == DataPlane.CILIUM_AND_KUBE_PROXY
                  && report.kubeProxy() == KubeProxy.HEALTHY
                  && !report.provesKubeProxy()
                  && (agent == CiliumAgent.STARTING
                      || (agent == CiliumAgent.DOWN && someAgentAnswers));
          Proxy proxy = agentMayMatter ? Proxy.CILIUM : Proxy.of(plane);
          boolean cilium = proxy == Proxy.CILIUM;
          if (cilium && agent == CiliumAgent.STARTING) {
            healthy.put(node, proxy);
            starting.add(node);
          } else if (cilium
              ? agent == CiliumAgent.HEALTHY
              : report.kubeProxy() == KubeProxy.HEALTHY) {
            healthy.put(node, proxy);
          } else if (cilium ? agent == CiliumAgent.DOWN : report.kubeProxy().isMissing()) {
            down.put(node, proxy);
          }
        });
    if (healthy.isEmpty()) {
      down.clear();
    } else if (healthy.values().stream().allMatch(Proxy.CILIUM::equals)) {
      // A node whose agent has not run since it booted shows no sign of Cilium.
      down.replaceAll((node, proxy) -> Proxy.CILIUM);
    }
    return new ServiceProxies(Set.copyOf(healthy.keySet()), Set.copyOf(starting), down);
  }
}
