package io.herald.allocator.report;

import io.herald.model.api.Event;
import io.herald.model.api.EventReason;
import io.herald.model.meta.ObjectRef;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.NodeFailure;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes an event on a Node when it has no usable interface, its kube-proxy is down, or it fails
 * a health check. Each failure is reported once. Not thread-safe.
 */
public final class NodeReports {

  private static final Logger log = LoggerFactory.getLogger(NodeReports.class);

  private static final EventReason REASON = EventReason.NO_USABLE_INTERFACE;

  private static final String MESSAGE =
      "no network interface of this node can be used, so nothing is announced from it; bring one up,"
          + " or correct herald.network.excluded-interfaces (the log of its speaker says what was"
          + " left out and why)";

  private static final String KUBE_PROXY_DOWN =
      "kube-proxy, or the Cilium agent in its place, is not healthy on this node, although it is on"
          + " other nodes; until it is back, the node gets no new addresses, and can lose those whose Services or pods change";

  private final Consumer<Event> publish;
  private Set<String> reported = Set.of();
  private Set<String> withoutKubeProxy = Set.of();
  private final Map<String, NodeFailure> failures = new TreeMap<>();

  public NodeReports(Consumer<Event> publish) {
    this.publish = publish;
  }

  public void report(Collection<SpeakerReport> speakers) {
    Set<String> withoutLinks =
        speakers.stream()
            .filter(speaker -> speaker.links().isEmpty() && !speaker.leaving())
            .map(SpeakerReport::node)
            .collect(Collectors.toSet());
    withoutLinks.stream()
        .filter(node -> !reported.contains(node))
        .sorted()
        .forEach(node -> report(node, Event.Type.WARNING, REASON, MESSAGE));
    reported = withoutLinks;
  }

  /**
   * Publishes an event on each Node that has begun to fail a health check, or passes it again. The
   * checks test whether the node forwards Service traffic and whether its kubelet works.
   *
   * @param nodes the names of all Nodes
   * @param speakers the nodes with a live speaker
   */
  public void reportChecks(NodeView view, Set<String> nodes, Set<String> speakers) {
    failures.keySet().retainAll(nodes);
    view.failures()
        .forEach(
            (node, failure) -> {
              if (nodes.contains(node) && !failure.equals(failures.put(node, failure))) {
                report(
                    node,
                    Event.Type.WARNING,
                    EventReason.NODE_CHECK_FAILED,
                    node + " " + failure.describe() + "; " + advice(failure));
              }
            });
    for (String node : List.copyOf(failures.keySet())) {
      // Report that a node passes its health check again only if the node is alive, because a
      // failure also disappears from the speakers' view when the node dies.
      NodeStatus status = view.status(node);
      boolean alive =
          status == NodeStatus.UNKNOWN ? speakers.contains(node) : status != NodeStatus.NODE_DOWN;
      if (alive && !view.failures().containsKey(node)) {
        String check = failures.remove(node).check().label();
        report(
            node,
            Event.Type.NORMAL,
            EventReason.NODE_CHECK_PASSED,
            node + " no longer fails the " + check + " check, and may announce addresses again");
      }
    }
  }

  /** Publishes an event on each Node whose kube-proxy has gone down since the last call. */
  public void reportKubeProxies(Collection<Node> nodes) {
    Set<String> down =
        nodes.stream()
            .filter(node -> node.frozenRules().isPresent())
            .map(Node::name)
            .collect(Collectors.toSet());
    down.stream()
        .filter(node -> !withoutKubeProxy.contains(node))
        .sorted()
        .forEach(
            node -> report(node, Event.Type.WARNING, EventReason.KUBE_PROXY_DOWN, KUBE_PROXY_DOWN));
    withoutKubeProxy = down;
  }

  private static String advice(NodeFailure failure) {
    return switch (failure.check()) {
      case FORWARDING ->
          "check its kube-proxy, its firewall rules, and its links to the LAN and the cluster";
      case KUBELET -> "check whether Kubernetes was stopped there, or the node hangs";
    };
  }

  /**
   * Logs and publishes an event on a Node. As in the kubelet's events, the node's name serves as
   * its UID, which lets {@code kubectl describe node} find the event.
   */
  private void report(String node, Event.Type type, EventReason reason, String message) {
    (type == Event.Type.WARNING ? log.atWarn() : log.atInfo())
        .addKeyValue("node", node)
        .log(reason.label());
    ObjectRef object = new ObjectRef("v1", "Node", "", node, node);
    publish.accept(new Event(object, type, reason, message, Event.SPEAKER, node));
  }
}
