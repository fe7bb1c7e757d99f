package io.herald.allocator.placement;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.NodeFailure;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the Nodes of one snapshot that fail a check or are not Ready, for layer 2 and BGP. */
public final class NodeHealth {

  private final Map<String, Node> nodes;
  private final boolean trustsReady;
  private final Map<String, Set<IpAddress>> frozenRules = new HashMap<>();

  public NodeHealth(Map<String, Node> nodes) {
    this.nodes = nodes;
    nodes.forEach(
        (name, node) -> node.frozenRules().ifPresent(rules -> frozenRules.put(name, rules)));
    // If half of the kubelets seem gone, the control plane is more likely cut off from them.
    trustsReady = 2 * nodes.values().stream().filter(Node::readyUnknown).count() < nodes.size();
  }

  /** The check that the node fails for this IP family. */
  public Optional<NodeFailure> failure(String node, IpFamily family) {
    return Optional.ofNullable(nodes.get(node))
        .flatMap(Node::failure)
        .filter(failure -> failure.families().contains(family));
  }

  public boolean fails(String node, IpFamily family) {
    return failure(node, family).isPresent();
  }

  /** Whether the node ranks below others because its kubelet has stopped reporting. */
  public boolean isNotReady(String node) {
    Node known = nodes.get(node);
    return trustsReady && known != null && known.readyUnknown();
  }

  /** The nodes whose kube-proxy is down. They serve what they have, but learn of no change. */
  public Set<String> withFrozenRules() {
    return Collections.unmodifiableSet(frozenRules.keySet());
  }

  /** The nodes whose kube-proxy went down before a Service had this address. */
  public Set<String> withoutRulesFor(IpAddress address) {
    return frozenRules.keySet().stream()
        .filter(node -> !frozenRules.get(node).contains(address))
        .collect(Collectors.toSet());
  }

  /** Explains why an address that stays on this node is not served, if the node fails a check. */
  public Optional<Unannounced> lastResort(String node, IpFamily family) {
    return failure(node, family)
        .map(
            failure ->
                new Unannounced(
                    Unannounced.Cause.NODE_CHECK_FAILED,
                    "no other node can take over from " + node + ", which " + failure.describe()));
  }
}
