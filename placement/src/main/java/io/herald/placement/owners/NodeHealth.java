package io.herald.placement.owners;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.snapshot.FrozenRules;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.NodeFailure;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tells which nodes of one cluster snapshot are unhealthy, for the choice of nodes both on layer 2
 * and over BGP. There are three kinds of trouble:
 *
 * <ul>
 *   <li>A node fails a health check for an IP family: the forwarding check, which tests whether it
 *       forwards the traffic of Services, or the kubelet check. While another node passes, the
 *       failing node is not eligible for addresses of that family, even if it has taken one over.
 *       It is never a standby. If no node passes, the owner stays as a last resort, and the
 *       Service's condition {@code Announced} becomes {@code False}.
 *   <li>A Node's condition {@code Ready} is {@code Unknown}. The node then ranks lower on layer 2.
 *       That is only a suspicion, because the node may still forward.
 *   <li>A node's service proxy is down. The node keeps an address while its rules for it are
 *       correct, and ranks lower for all others.
 * </ul>
 */
public final class NodeHealth {

  private final Map<String, Node> nodes;
  private final boolean trustsReady;
  private final Map<String, FrozenRules> frozenRules = new HashMap<>();

  public NodeHealth(Map<String, Node> nodes) {
    this.nodes = nodes;
    nodes.forEach(
        (name, node) -> node.frozenRules().ifPresent(rules -> frozenRules.put(name, rules)));
    // Ignore the Ready condition if it is Unknown on half or more of the Nodes. It is then more
    // likely that the control plane is cut off than that all these nodes have failed.
    trustsReady = 2 * nodes.values().stream().filter(Node::readyUnknown).count() < nodes.size();
  }

  /** Returns the health check that the node fails for this IP family, or empty if it fails none. */
  public Optional<NodeFailure> failure(String node, IpFamily family) {
    return Optional.ofNullable(nodes.get(node))
        .flatMap(Node::failure)
        .filter(failure -> failure.families().contains(family));
  }

  public boolean fails(String node, IpFamily family) {
    return failure(node, family).isPresent();
  }

  /**
   * Returns whether the node ranks lower because its condition {@code Ready} is {@code Unknown},
   * which means that its kubelet has stopped reporting. The result is false for all nodes while
   * half or more of them are in that state.
   */
  public boolean isNotReady(String node) {
    Node known = nodes.get(node);
    return trustsReady && known != null && known.readyUnknown();
  }

  /**
   * Returns the nodes whose service proxy is down. The rules that it has written there still
   * forward traffic, but are not updated when Services or endpoints change.
   */
  public Set<String> withFrozenRules() {
    return Collections.unmodifiableSet(frozenRules.keySet());
  }

  /** Returns whether the node's rules for the address count as correct. */
  boolean hasCurrentRules(String node, IpAddress address) {
    FrozenRules rules = frozenRules.get(node);
    return rules == null || rules.current().contains(address);
  }

  /**
   * Returns the nodes that count as unable to forward the address. Their service proxy went down
   * before a Service got the address, or their rules for it have been broken for too long.
   */
  public Set<String> withoutRulesFor(IpAddress address) {
    return frozenRules.keySet().stream()
        .filter(node -> !frozenRules.get(node).mayServe(address))
        .collect(Collectors.toSet());
  }

  /**
   * Returns the reason to report for an address that stays on a node which fails a health check,
   * because no other node can take over. Returns empty if the node passes its checks for this IP
   * family.
   */
  public Optional<Unannounced> lastResort(String node, IpFamily family) {
    return failure(node, family)
        .map(
            failure ->
                new Unannounced(
                    Unannounced.Cause.NODE_CHECK_FAILED,
                    "no other node can take over from " + node + ", which " + failure.describe()));
  }
}
