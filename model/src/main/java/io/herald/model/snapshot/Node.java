package io.herald.model.snapshot;

import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The fields of a Kubernetes Node that the allocator uses, together with what the speakers report
 * about that node.
 *
 * @param leaving whether the Node has the out-of-service taint or a shutdown taint
 * @param addresses the IP addresses at which other nodes reach this one
 * @param readyUnknown whether the condition {@code Ready} is {@code Unknown}, which means that the
 *     kubelet has stopped reporting
 * @param failure the health check that the node fails, according to the speakers
 * @param links the interfaces that the node's speaker last reported, even if that speaker is gone
 * @param frozenRules present only while the node's service proxy is down
 * @param cordon present only while the Node is cordoned and its connections may survive a move of
 *     its addresses
 * @param drained whether the Node has the annotation {@link #DRAINED_ANNOTATION}
 */
public record Node(
    String name,
    Map<String, String> labels,
    boolean networkUnavailable,
    boolean leaving,
    Set<IpAddress> addresses,
    boolean readyUnknown,
    boolean unschedulable,
    Optional<NodeFailure> failure,
    List<Link> links,
    Optional<FrozenRules> frozenRules,
    Optional<Cordon> cordon,
    boolean drained) {

  public static final String EXCLUDE_LABEL =
      "node.kubernetes.io/exclude-from-external-load-balancers";

  private static final Set<String> FALSE_VALUES = Set.of("false", "False", "FALSE", "f", "F", "0");

  /**
   * The label that marks a node as being drained, whatever the label's value is. Such a node keeps
   * the clients that have cached its MAC address, while a standby answers the ARP and NDP requests
   * of new clients.
   */
  public static final String RETIRING_LABEL = "herald.io/retiring";

  /**
   * The annotation with which {@code herald drain} marks a node. It tells a drained node from one
   * that has {@link #EXCLUDE_LABEL} permanently, as control plane nodes often do.
   */
  public static final String DRAINED_ANNOTATION = "herald.io/drained";

  public Node {
    labels = Map.copyOf(labels);
    addresses = Set.copyOf(addresses);
    links = List.copyOf(links);
  }

  /** Creates a Node with a working kubelet and without any data from the speakers. */
  public Node(
      String name,
      Map<String, String> labels,
      boolean networkUnavailable,
      boolean leaving,
      Set<IpAddress> addresses) {
    this(
        name,
        labels,
        networkUnavailable,
        leaving,
        addresses,
        false,
        false,
        Optional.empty(),
        List.of(),
        Optional.empty(),
        Optional.empty(),
        false);
  }

  public Node withReadyUnknown(boolean unknown) {
    return new Node(
        name,
        labels,
        networkUnavailable,
        leaving,
        addresses,
        unknown,
        unschedulable,
        failure,
        links,
        frozenRules,
        cordon,
        drained);
  }

  public Node withUnschedulable(boolean cordoned) {
    return new Node(
        name,
        labels,
        networkUnavailable,
        leaving,
        addresses,
        readyUnknown,
        cordoned,
        failure,
        links,
        frozenRules,
        cordon,
        drained);
  }

  public Node withDrained(boolean isDrained) {
    return new Node(
        name,
        labels,
        networkUnavailable,
        leaving,
        addresses,
        readyUnknown,
        unschedulable,
        failure,
        links,
        frozenRules,
        cordon,
        isDrained);
  }

  public Node withCordon(Cordon next) {
    return new Node(
        name,
        labels,
        networkUnavailable,
        leaving,
        addresses,
        readyUnknown,
        unschedulable,
        failure,
        links,
        frozenRules,
        Optional.of(next),
        drained);
  }

  public Node withLabel(String label) {
    Map<String, String> all = new HashMap<>(labels);
    all.put(label, "");
    return new Node(
        name,
        all,
        networkUnavailable,
        leaving,
        addresses,
        readyUnknown,
        unschedulable,
        failure,
        links,
        frozenRules,
        cordon,
        drained);
  }

  public Node withNetworkAvailable() {
    return new Node(
        name,
        labels,
        false,
        leaving,
        addresses,
        readyUnknown,
        unschedulable,
        failure,
        links,
        frozenRules,
        cordon,
        drained);
  }

  /**
   * Returns a copy with what the speakers report about the node: its failed health check, its
   * interfaces and, while its kube-proxy is down, the state of its forwarding rules.
   */
  public Node observed(
      Optional<NodeFailure> newFailure, List<Link> newLinks, Optional<FrozenRules> newFrozenRules) {
    return new Node(
        name,
        labels,
        networkUnavailable,
        leaving,
        addresses,
        readyUnknown,
        unschedulable,
        newFailure,
        newLinks,
        newFrozenRules,
        cordon,
        drained);
  }

  public boolean isExcluded() {
    return labels.containsKey(EXCLUDE_LABEL) && excludes(labels.get(EXCLUDE_LABEL));
  }

  /**
   * Returns whether the node should announce nothing. If the label is ignored, it still counts on a
   * node that {@code herald drain} has drained, because the operator has asked for that.
   */
  public boolean isExcluded(boolean ignoreLabel) {
    return isExcluded() && (!ignoreLabel || (drained && !isRetiring()));
  }

  /**
   * Returns whether this value of {@link #EXCLUDE_LABEL} excludes a node. Every value does, except
   * those that Kubernetes reads as the boolean false.
   */
  public static boolean excludes(String value) {
    return !FALSE_VALUES.contains(value);
  }

  public boolean isRetiring() {
    return labels.containsKey(RETIRING_LABEL);
  }

  /**
   * Returns the name of the node for each address that is in a Node's status or on one of its
   * interfaces.
   */
  public static Map<IpAddress, String> addressesOf(Collection<Node> nodes) {
    Map<IpAddress, String> owners = new HashMap<>();
    for (Node node : nodes) {
      node.addresses.forEach(address -> owners.put(address, node.name));
      node.links.forEach(
          link -> link.subnets().forEach(subnet -> owners.put(subnet.address(), node.name)));
    }
    return owners;
  }
}
