package io.herald.datapath.pods.ledger;

import io.herald.datapath.pods.ledger.PodDecisions.Deletion;
import io.herald.model.net.Flow;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Ports;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * One pass over the whole conntrack table. It selects the entries to delete, and collects the
 * connections to pods that may have ended.
 *
 * <p>Besides the {@link Deletion}s, it deletes every unanswered TCP entry that leads to no listed
 * pod. A node that has rebooted creates such an entry if a retransmission arrives before kube-proxy
 * runs, or while kube-proxy still lists an old pod. Each further retransmission would renew it.
 *
 * <p>Not thread-safe: one thread runs the pass, and another reads the results afterwards.
 */
public final class Sweep {

  /**
   * The most pods whose connections are collected. As many again are collected if they have a
   * stalled connection, so that running pods cannot hide one that has ended.
   */
  static final int MAX_PODS = 1024;

  /**
   * The most connections that are collected for one pod. If any is stalled, one of those is
   * included.
   */
  static final int MAX_CONNECTIONS_PER_POD = 64;

  private final Set<Deletion> deletions;
  private final Map<IpAddress, Set<IpAddress>> listedPods;
  private final BiPredicate<IpAddress, IpAddress> mayHaveCompleted;
  private final Map<ServicePod, List<Flow>> found = new HashMap<>();
  private final Set<IpAddress> addressesInUse = new HashSet<>();
  private int unlistedDeleted;

  /**
   * Creates a sweep that has seen no entry yet.
   *
   * @param listedPods the pods of each address for which the table lists them all
   * @param mayHaveCompleted takes an address and a listed pod, and returns whether the pod may have
   *     ended
   */
  Sweep(
      Set<Deletion> deletions,
      Map<IpAddress, Set<IpAddress>> listedPods,
      BiPredicate<IpAddress, IpAddress> mayHaveCompleted) {
    this.mayHaveCompleted = mayHaveCompleted;
    this.deletions = deletions;
    this.listedPods = listedPods;
  }

  /** Records a conntrack entry, and returns whether it must be deleted. */
  public boolean visit(Flow flow) {
    if (!flow.isTcp() && !flow.isUdp()) {
      return false;
    }
    Set<IpAddress> listed = listedPods.get(flow.destination());
    boolean unlisted = flow.isTcp() && listed != null && !listed.contains(flow.pod());
    if (isSelected(flow) || (unlisted && !flow.answered())) {
      unlistedDeleted += unlisted && flow.isEstablished() ? 1 : 0;
      return true;
    }
    if (listed != null && flow.isEstablished()) {
      addressesInUse.add(flow.destination());
      // An entry that is not translated belongs to a server on the node's own address.
      if (unlisted
          ? !flow.pod().equals(flow.destination())
          : mayHaveCompleted.test(flow.destination(), flow.pod())) {
        collect(flow);
      }
    }
    return false;
  }

  private boolean isSelected(Flow flow) {
    if (deletions.isEmpty()) {
      return false;
    }
    var pod = new ServicePod(flow.destination(), flow.pod());
    var port = new ServicePort(flow.isTcp() ? Ports.TCP : Ports.UDP, flow.port());
    return deletions.contains(new Deletion(pod, port, true))
        || ((flow.isUdp() || !flow.answered())
            && deletions.contains(new Deletion(pod, port, false)));
  }

  private void collect(Flow flow) {
    var pod = new ServicePod(flow.destination(), flow.pod());
    if (found.size() < (flow.isStalled() ? 2 * MAX_PODS : MAX_PODS) || found.containsKey(pod)) {
      List<Flow> flows = found.computeIfAbsent(pod, unused -> new ArrayList<>());
      if (flows.size() < MAX_CONNECTIONS_PER_POD) {
        flows.add(flow);
      } else if (flow.isStalled()) {
        flows.set(0, flow);
      }
    }
  }

  Set<Deletion> deletions() {
    return deletions;
  }

  Map<ServicePod, List<Flow>> collected() {
    return found;
  }

  /** Returns the Service addresses to which this node has an established connection. */
  Set<IpAddress> addressesInUse() {
    return addressesInUse;
  }

  /** Returns whether the sweep has deleted an established connection to an unlisted pod. */
  boolean hasResetUnlistedPods() {
    return unlistedDeleted > 0;
  }
}
