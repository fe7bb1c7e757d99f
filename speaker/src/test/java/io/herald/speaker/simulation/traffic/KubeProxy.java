package io.herald.speaker.simulation.traffic;

import io.herald.model.net.Flow;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Ports;
import io.herald.speaker.simulation.kubernetes.ClusterNode;
import io.herald.speaker.simulation.kubernetes.Endpoint;
import io.herald.speaker.simulation.kubernetes.LoadBalancer;
import io.herald.speaker.simulation.kubernetes.ProxyWatch.Rules;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What the rules that one node's kube-proxy has written do with packets and with conntrack. */
final class KubeProxy {
  /**
   * The rules of one Service.
   *
   * @param usable the addresses of the pods that get new connections from outside the cluster
   */
  record Chain(Rules rules, List<IpAddress> usable) {}

  private record Client(LoadBalancer service, ServicePort port, IpAddress address) {}

  private final ClusterNode node;
  private final ConnectionTable conntrack;
  private final Map<LoadBalancer, Chain> chains = new LinkedHashMap<>();
  private final Map<Client, IpAddress> affinity = new HashMap<>();

  KubeProxy(ClusterNode node, ConnectionTable conntrack) {
    this.node = node;
    this.conntrack = conntrack;
    node.proxy.onChange(this::write);
  }

  private void write(Rules rules) {
    LoadBalancer service = rules.service();
    List<IpAddress> usable = rules.usableOn(node).stream().map(Endpoint::address).toList();
    chains.put(service, new Chain(rules, usable));
    affinity
        .entrySet()
        .removeIf(each -> each.getKey().service() == service && !usable.contains(each.getValue()));
    deleteStaleFlows(rules);
  }

  /** Deletes the UDP entries that lead to no serving pod, unless the Service has none left. */
  private void deleteStaleFlows(Rules rules) {
    List<IpAddress> serving =
        rules.endpoints().stream().filter(Endpoint::serving).map(Endpoint::address).toList();
    for (ServicePort port : rules.ports()) {
      if (port.protocol().equals(Ports.UDP) && !serving.isEmpty()) {
        conntrack.deleteIf(entry -> !serving.contains(entry.pod) && isFlowOf(entry, rules, port));
      }
    }
  }

  private static boolean isFlowOf(ConnectionTable.Entry entry, Rules rules, ServicePort port) {
    Flow flow = entry.flow();
    return flow.isUdp()
        && flow.port() == port.port()
        && (entry.twinOf == rules.service() || flow.destination().equals(rules.address()));
  }

  /** Returns the rules that match a packet. */
  @Nullable Chain match(Packet packet) {
    for (Chain chain : chains.values()) {
      if (packet.address().equals(chain.rules().address())) {
        for (ServicePort port : chain.rules().ports()) {
          if (packet.goesTo(port)) {
            return chain;
          }
        }
      }
    }
    return null;
  }

  /** Returns the pods to which this node sends a Service's new connections. */
  List<IpAddress> usable(LoadBalancer service) {
    Chain chain = chains.get(service);
    return chain == null ? List.of() : chain.usable();
  }

  /** Chooses the pod for a new connection. The chain must have a usable one. */
  IpAddress choose(Chain chain, Packet packet) {
    IpAddress any = chain.usable().get(node.machine.world.random.nextInt(chain.usable().size()));
    if (!chain.rules().affinity()) {
      return any;
    }
    ServicePort port =
        chain.rules().ports().stream().filter(packet::goesTo).findFirst().orElseThrow();
    return affinity.computeIfAbsent(
        new Client(chain.rules().service(), port, packet.tuple().source()), unused -> any);
  }

  /** Ties a twin to a pod, as if kube-proxy had chosen that pod for it. */
  void remember(LoadBalancer service, ServicePort port, IpAddress client, IpAddress pod) {
    if (usable(service).contains(pod)) {
      affinity.put(new Client(service, port, client), pod);
    }
  }

  /** Returns the pod to which a client is tied, if any. */
  @Nullable IpAddress podOf(LoadBalancer service, ServicePort port, IpAddress client) {
    return affinity.get(new Client(service, port, client));
  }

  /** Returns whether kube-proxy has written its rules since the node booted. */
  boolean hasRules() {
    return node.proxy.hasRules();
  }

  void clear() {
    chains.clear();
    affinity.clear();
  }
}
