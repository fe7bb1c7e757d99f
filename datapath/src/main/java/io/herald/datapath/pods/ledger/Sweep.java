package io.herald.datapath.pods.ledger;

import io.herald.datapath.pods.ledger.PodDecisions.Deletion;
import io.herald.model.net.Flow;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Ports;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One pass over conntrack. It selects the entries to delete, and collects the connections to pods
 * that may have ended. A <i>targeted</i> sweep sees the entries of a few pods, and a <i>full</i>
 * sweep sees all. No sweep deletes the entry of a working connection.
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
   * With more pods than this, reading the whole table once is faster than filtering it for each.
   */
  static final int MAX_FILTERED_PODS = 8;

  private record PodPort(ServicePod pod, ServicePort port) {}

  private final Set<IpAddress> targets;
  private final long startedAt;
  private final Map<PodPort, Evidence> deletions = new HashMap<>();
  private final Function<IpAddress, Optional<Set<IpAddress>>> listedPods;
  private final BiPredicate<IpAddress, IpAddress> mayHaveEnded;
  private final Map<ServicePod, Sample> found = new HashMap<>();
  private final Set<IpAddress> addressesInUse = new HashSet<>();
  private final Map<Reset, Integer> resets = new HashMap<>();
  private final Set<ServicePod> spared = new HashSet<>();
  private final Set<IpAddress> abandonedPods = new HashSet<>();

  /**
   * Creates a sweep that has seen no entry yet.
   *
   * @param targets the pods of a targeted sweep, or an empty set for a full one
   * @param deletions are applied only to the targets. A full sweep can take so long that the
   *     evidence would be outdated
   * @param listedPods returns the pods of an address, if the table lists them all
   * @param mayHaveEnded takes an address and a listed pod, and returns whether the pod may have
   *     ended
   */
  Sweep(
      Set<IpAddress> targets,
      Set<Deletion> deletions,
      Function<IpAddress, Optional<Set<IpAddress>>> listedPods,
      BiPredicate<IpAddress, IpAddress> mayHaveEnded,
      long now) {
    this.targets = targets;
    this.listedPods = listedPods;
    this.mayHaveEnded = mayHaveEnded;
    startedAt = now;
    for (Deletion deletion : deletions) {
      if (targets.contains(deletion.pod().pod())) {
        this.deletions.merge(
            new PodPort(deletion.pod(), deletion.port()),
            deletion.evidence(),
            BinaryOperator.maxBy(Comparator.naturalOrder()));
      }
    }
  }

  /** Returns the pods whose entries the kernel must supply, or an empty set for the whole table. */
  public Set<IpAddress> filter() {
    return targets.size() > MAX_FILTERED_PODS ? Set.of() : targets;
  }

  /** Records a conntrack entry, and returns whether it must be deleted. */
  public boolean visit(Flow flow) {
    if ((!flow.isTcp() && !flow.isUdp()) || !covers(flow.pod())) {
      return false;
    }
    Set<IpAddress> listed = listedPods.apply(flow.destination()).orElse(null);
    boolean unlisted = flow.isTcp() && listed != null && !listed.contains(flow.pod());
    Evidence evidence = evidenceAgainst(flow);
    if (evidence != null && flow.isWorking()) {
      spared.add(podOf(flow));
    } else if (evidence != null || (unlisted && !flow.answered())) {
      recordDeletion(flow, evidence, unlisted);
      return true;
    }
    if (listed != null && flow.isEstablished()) {
      addressesInUse.add(flow.destination());
      // An entry that is not translated belongs to a server on the node's own address.
      if (unlisted
          ? !flow.pod().equals(flow.destination())
          : mayHaveEnded.test(flow.destination(), flow.pod())) {
        collect(flow);
      }
    }
    return false;
  }

  private @Nullable Evidence evidenceAgainst(Flow flow) {
    if (deletions.isEmpty()) {
      return null;
    }
    var port = new ServicePort(flow.isTcp() ? Ports.TCP : Ports.UDP, flow.port());
    Evidence evidence = deletions.get(new PodPort(podOf(flow), port));
    return evidence != null && evidence.covers(flow) ? evidence : null;
  }

  private void recordDeletion(Flow flow, @Nullable Evidence evidence, boolean unlisted) {
    if (!flow.isEstablished()) {
      return;
    }
    if (evidence != null && flow.answered()) {
      resets.merge(new Reset(podOf(flow), evidence), 1, Integer::sum);
    }
    if (unlisted || (evidence != null && evidence.needsStall())) {
      abandonedPods.add(flow.pod());
    }
  }

  private void collect(Flow flow) {
    ServicePod pod = podOf(flow);
    if (found.size() < (flow.isStalled() ? 2 * MAX_PODS : MAX_PODS) || found.containsKey(pod)) {
      found.computeIfAbsent(pod, unused -> new Sample()).add(flow);
    }
  }

  private static ServicePod podOf(Flow flow) {
    return new ServicePod(flow.destination(), flow.pod());
  }

  boolean isFull() {
    return targets.isEmpty();
  }

  boolean covers(IpAddress pod) {
    return isFull() || targets.contains(pod);
  }

  long startedAt() {
    return startedAt;
  }

  Map<ServicePod, Sample> collected() {
    return found;
  }

  /** Returns the Service addresses to which the sweep has seen an established connection. */
  Set<IpAddress> addressesInUse() {
    return addressesInUse;
  }

  /** Returns how many established connections were deleted for each pod. */
  public Map<Reset, Integer> resets() {
    return resets;
  }

  /** Returns the pods that seemed to have ended, but have a working connection. */
  Set<ServicePod> spared() {
    return spared;
  }

  /** Returns the pods that have lost a connection, and that no detour keeps kube-proxy from. */
  Set<IpAddress> abandonedPods() {
    return abandonedPods;
  }
}
