package io.herald.cluster;

import java.util.List;
import java.util.Locale;

/** The network plugin of a cluster, and the program that forwards its Services. */
public enum Network {
  /** A bridge on each node, routes between the nodes, and kube-proxy. */
  PLAIN,
  /** Cilium without kube-proxy, with the chart's defaults: VXLAN and SNAT. */
  CILIUM,
  /** Cilium without kube-proxy, with native routing, direct server return and Maglev. */
  CILIUM_DSR,
  /** Cilium for the pods, and kube-proxy for the Services. */
  CILIUM_KUBE_PROXY;

  public boolean hasCilium() {
    return this != PLAIN;
  }

  public boolean hasKubeProxy() {
    return this == PLAIN || this == CILIUM_KUBE_PROXY;
  }

  /** Returns the values of Cilium's chart that choose this mode, as Helm's --set takes them. */
  List<String> chartValues() {
    return switch (this) {
      case PLAIN -> List.of();
      case CILIUM -> List.of("kubeProxyReplacement=true");
      case CILIUM_DSR ->
          List.of(
              "kubeProxyReplacement=true",
              "routingMode=native",
              "autoDirectNodeRoutes=true",
              "ipv4NativeRoutingCIDR=10.244.0.0/16",
              "ipv6NativeRoutingCIDR=fd00:10:244::/48",
              "loadBalancer.mode=dsr",
              "loadBalancer.algorithm=maglev");
      case CILIUM_KUBE_PROXY -> List.of("kubeProxyReplacement=false");
    };
  }

  /** Returns the name that {@code --network} takes, such as {@code cilium-dsr}. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
