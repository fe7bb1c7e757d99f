package io.herald.datapath.pods.ledger;

import io.herald.datapath.pods.ledger.Treatment.NodeCondition;
import io.herald.model.nodes.NodeView;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The outages of other nodes, as this node sees them. A node is <i>silent</i> while it is down or
 * declared dead, and its outage lasts until {@link #RETURN_DELAY} after it has returned. Not
 * thread-safe; times are those of {@link System#nanoTime}.
 */
final class NodeOutages {

  /**
   * The minimum time for which a node must be dead and show no life before its pods are reset. A
   * paused virtual machine or a replugged cable is back within this time with its connections
   * intact.
   */
  static final Duration MIN_WAIT = Duration.ofSeconds(20);

  /**
   * How long an outage lasts after its node has returned. The other nodes need this time to pass
   * packets to that node again.
   */
  static final Duration RETURN_DELAY = Duration.ofSeconds(10);

  /**
   * How long a node must stay silent after one of its pods has accepted a probe, before its pods
   * count as reachable. A returning node's pod can answer just before its speaker does, and that
   * must not shorten the {@link #RETURN_DELAY}.
   */
  static final Duration CONFIRMATION_DELAY = Duration.ofSeconds(2);

  private static final class Outage {
    long beganAt;
    long lastSilentAt;
    OptionalLong podAnsweredAt = OptionalLong.empty();

    /** The last time at which the node's kernel or one of its pods has answered. */
    OptionalLong aliveAt = OptionalLong.empty();

    /** True if the pod network still works, for example through another interface. */
    boolean podsReachable;
  }

  private final Duration wait;
  private final Map<String, Outage> outages = new HashMap<>();
  private Map<String, Long> deadSince = Map.of();
  private Set<String> silent = Set.of();
  private NodeView view = NodeView.EMPTY;

  // Each of these two sets also has the empty name, unless it has no node.
  private final Set<String> brieflySilent = new HashSet<>();
  private final Set<String> returned = new HashSet<>();

  private OptionalLong cutOffAt = OptionalLong.empty();
  private long now;

  NodeOutages(Duration silentNodeTimeout) {
    wait = Collections.max(List.of(MIN_WAIT, silentNodeTimeout));
  }

  /**
   * Records the present state of the nodes, and returns those whose outage has just begun.
   *
   * @param declaredDeadAt for each dead node, the time since which it has been declared dead
   *     without interruption
   */
  Set<String> update(Map<String, Long> declaredDeadAt, NodeView nodes, long time) {
    now = time;
    deadSince = declaredDeadAt;
    view = nodes;
    Set<String> silentBefore = silent;
    silent = new HashSet<>(nodes.down());
    silent.addAll(declaredDeadAt.keySet());
    if (!Collections.disjoint(nodes.awaited(), declaredDeadAt.keySet())
        || nodes.isolatedSince().isPresent()) {
      cutOffAt = OptionalLong.of(now);
    }
    Set<String> begun = new HashSet<>(silent);
    begun.removeAll(silentBefore);
    for (String node : begun) {
      outages.put(node, new Outage());
      outages.get(node).beganAt = now;
    }
    for (String node : silent) {
      Outage outage = outages.get(node);
      outage.lastSilentAt = now;
      if (nodes.entry(node).kernelAnswered()) {
        recordLife(node, now);
      }
      outage.podsReachable = now - outage.podAnsweredAt.orElse(now) >= CONFIRMATION_DELAY.toNanos();
    }
    outages.values().removeIf(outage -> now - outage.lastSilentAt >= RETURN_DELAY.toNanos());
    brieflySilent.clear();
    returned.clear();
    outages.forEach(
        (node, outage) -> {
          if (!silent.contains(node)) {
            Collections.addAll(returned, node, "");
          } else if (remainingWait(outage.beganAt) > 0) {
            Collections.addAll(brieflySilent, node, "");
          }
        });
    return begun;
  }

  /** Records that a pod on this node has accepted a probe. */
  void recordAnswer(String node, long time) {
    if (needsProbe(node)) {
      outages.get(node).podAnsweredAt = OptionalLong.of(time);
    }
    recordLife(node, time);
  }

  /** Records a sign that a silent node still runs, after which the wait for it begins again. */
  void recordLife(String node, long time) {
    if (silent.contains(node)) {
      outages.get(node).aliveAt = OptionalLong.of(time);
    }
  }

  /** Returns whether the node is silent, and has shown no life for the whole wait. */
  boolean isLifeless(String node) {
    return silent.contains(node) && remainingWait(node, outages.get(node).beganAt) <= 0;
  }

  /** Returns whether the node is silent, and none of its pods has accepted a probe since. */
  boolean needsProbe(String node) {
    return silent.contains(node) && outages.get(node).podAnsweredAt.isEmpty();
  }

  boolean isEmpty() {
    return outages.isEmpty();
  }

  /** Returns whether it is proven that the node has failed, so that sessions may be ended. */
  boolean hasFailed(String node) {
    return view.hasFailed(node);
  }

  boolean isSilent(String node) {
    return silent.contains(node);
  }

  /** Returns whether the node has an outage, during which its pods have not been reached. */
  boolean hidesPods(String node) {
    return outages.containsKey(node) && !outages.get(node).podsReachable;
  }

  /**
   * Returns whether a node is silent, but not yet for long enough to treat its pods as ended. If
   * the name is empty, because the pod's node is unknown, the result is true if it is for any node.
   *
   * @param evenIfReturned whether the result is also true during the {@link #RETURN_DELAY}
   */
  boolean isBrieflySilent(String node, boolean evenIfReturned) {
    return brieflySilent.contains(node) || (evenIfReturned && returned.contains(node));
  }

  NodeCondition condition(String node) {
    if (deadSince.containsKey(node)) {
      return remainingWait(node, deadSince.get(node)) > 0
          ? NodeCondition.DEAD
          : NodeCondition.LONG_DEAD;
    }
    return hidesPods(node) ? NodeCondition.SILENT : NodeCondition.UP;
  }

  /** Returns the nanoseconds until a dead node becomes long dead, or {@code Long.MAX_VALUE}. */
  long nextChangeIn() {
    return deadSince.keySet().stream()
        .mapToLong(node -> remainingWait(node, deadSince.get(node)))
        .filter(remaining -> remaining > 0)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** Returns the remaining wait for a silent node, which begins again with each sign of life. */
  private long remainingWait(String node, long since) {
    return Math.max(remainingWait(since), remainingWait(outages.get(node).aliveAt.orElse(since)));
  }

  /**
   * Returns how much longer a node must stay silent before its pods are given up. The wait begins
   * again while this node may itself be cut off, because it would not notice that a node returns.
   */
  private long remainingWait(long since) {
    return wait.toNanos() - Math.min(now - since, now - cutOffAt.orElse(since));
  }
}
