package io.herald.lab.fault;

import static io.herald.lab.fault.NodeSoftware.KUBELET;
import static io.herald.lab.fault.NodeSoftware.KUBE_PROXY;

import io.herald.lab.network.LabException;
import io.herald.lab.node.Node;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A condition of a node that lasts until it is undone. With any of the first five, the node cannot
 * serve its addresses. With the others, it still can, although a probe may fail.
 */
public enum Fault {
  STOPPED("Kubernetes is stopped: all processes killed, kube-proxy's rules removed"),
  HUNG("all processes hang"),
  NO_RULES("kube-proxy is stuck and its rules are gone"),
  DEAD_PORT("the LAN port keeps its carrier but passes nothing"),
  CLUSTER_UNPLUGGED("the cluster network is unplugged"),
  NO_AGENTS("kubelet and kube-proxy are gone while containers run"),
  FIREWALL("a firewall drops the other nodes' probes of Service addresses"),
  STRICT_FIREWALL("a firewall drops the probes of Service addresses, kubelet and kube-proxy"),
  DEAF_PODS("the pods stay ready, but new connections through a Service get no answer"),
  BROKEN_TUNNEL(
      "the switch drops the traffic between this node and the pods of other nodes, and between other nodes and its pods"),
  OUTPUT_FILTER("a firewall drops the TCP packets that the node sends to a Service's port"),
  SATURATED("bulk traffic saturates the LAN link"),
  SPEAKER_PAUSES("the speaker is paused for 200 ms in every 350");

  private final String description;

  Fault(String description) {
    this.description = description;
  }

  /**
   * Returns the fault with the given command-line name, such as {@code no-rules}.
   *
   * @throws LabException if there is no such fault
   */
  public static Fault named(String name) {
    return Stream.of(values())
        .filter(fault -> fault.toString().equals(name))
        .findFirst()
        .orElseThrow(
            () -> new LabException("no fault " + name + "; there are " + List.of(values())));
  }

  public String description() {
    return description;
  }

  /**
   * Injects the fault into a node.
   *
   * @return an action that undoes the fault
   */
  public Runnable inject(Rig rig, Node node) {
    var software = rig.software(node);
    var host = node.host();
    return switch (this) {
      case STOPPED -> apply(software::stopAll, software::startAll);
      case HUNG -> apply(software::freezeAll, software::thawAll);
      case NO_RULES -> apply(software::breakProxy, () -> software.restart(KUBE_PROXY));
      case DEAD_PORT -> apply(host::isolate, host::join);
      case CLUSTER_UNPLUGGED -> apply(host::unplugClusterNetwork, host::plugInClusterNetwork);
      case NO_AGENTS -> {
        var agents = List.of(KUBELET, software.proxy());
        yield apply(() -> agents.forEach(software::stop), () -> agents.forEach(software::start));
      }
      case FIREWALL -> Firewall.dropServiceProbes(node, rig.nodes());
      case STRICT_FIREWALL -> Firewall.dropAllProbes(node, rig.nodes());
      case DEAF_PODS -> Firewall.dropConnectionsToPods(node);
      case BROKEN_TUNNEL -> Firewall.dropPodTraffic(rig.lan(), node);
      case OUTPUT_FILTER -> Firewall.dropOutputToServices(node);
      case SATURATED -> Saturation.start(rig.lan(), node);
      case SPEAKER_PAUSES -> SpeakerPauses.start(rig, node);
    };
  }

  /**
   * Injects the fault into several nodes at once.
   *
   * @return an action that undoes the fault on all of them
   */
  public Runnable inject(Rig rig, List<Node> nodes) {
    var undo = nodes.parallelStream().map(node -> inject(rig, node)).toList();
    return () -> undo.parallelStream().forEach(Runnable::run);
  }

  private static Runnable apply(Runnable action, Runnable undo) {
    action.run();
    return undo;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
