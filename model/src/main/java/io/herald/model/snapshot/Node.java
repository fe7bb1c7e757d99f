package io.herald.model.snapshot;

import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A Node.
 *
 * @param networkUnavailable whether its condition {@code NetworkUnavailable} is true
 * @param leaving whether it has the out-of-service taint or a shutdown taint
 * @param addresses the addresses at which other nodes reach it
 * @param readyUnknown whether its condition {@code Ready} is {@code Unknown}: its kubelet has
 *     stopped reporting
 * @param unschedulable whether it is cordoned
 * @param failure the check that it fails; from the speakers, not from the API
 * @param links the interfaces that its speaker last reported, even if that speaker is gone
 * @param frozenRules present while its kube-proxy is down: the addresses that it has rules for
 * @param cordon present while it is cordoned and its connections can survive a move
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
    Optional<Set<IpAddress>> frozenRules,
    Optional<Cordon> cordon) {

  public static final String EXCLUDE_LABEL =
      "node.kubernetes.io/exclude-from-external-load-balancers";

  /** A node with this label, whatever its value, keeps its clients but gets no new ones. */
  public static final String RETIRING_LABEL = "herald.io/retiring";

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
        Optional.empty());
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
        cordon);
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
        cordon);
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
        Optional.of(next));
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
        cordon);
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
        cordon);
  }

  /** Returns a copy with the data from the speakers. */
  public Node observed(
      Optional<NodeFailure> newFailure,
      List<Link> newLinks,
      Optional<Set<IpAddress>> newFrozenRules) {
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
        cordon);
  }

  public boolean isExcluded() {
    return labels.containsKey(EXCLUDE_LABEL);
  }

  public boolean isRetiring() {
    return labels.containsKey(RETIRING_LABEL);
  }
}
