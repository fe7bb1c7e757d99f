package io.herald.placement.plan;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Plan;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the addresses that got their owners during a cold start, before the last speaker had
 * joined. Placement may move each of them once for balance, after the speakers have stopped
 * joining. Not thread-safe.
 */
final class EarlyPlacements {

  /** A cold start is over if no speaker has joined for this long, even if some Nodes have none. */
  static final Duration JOIN_TIMEOUT = Duration.ofMinutes(1);

  /**
   * Replaces {@link #JOIN_TIMEOUT} while a speaker that has a pod has not joined, because a server
   * can take minutes to boot.
   */
  static final Duration BOOT_TIMEOUT = Duration.ofMinutes(10);

  /**
   * How long the rebalancing after a cold start goes on without any address moving. After that, the
   * addresses stay where they are. A speaker of a large cluster needs up to a minute to report that
   * connections would survive a move.
   */
  static final Duration MOVE_TIMEOUT = Duration.ofMinutes(2);

  private enum Phase {
    JOINING,
    MOVING,
    OVER
  }

  private final Set<String> seen = new HashSet<>();
  private final Map<IpAddress, String> owners = new HashMap<>();
  private Plan inherited;
  private Phase phase;
  private long changedAt;

  /**
   * Creates a tracker of the addresses that may move once for balance after a cold start.
   *
   * @param inherited the plan that the allocator found. An address that keeps its owner from that
   *     plan never moves for balance
   * @param coldStart whether the allocator's speaker has founded the Akka cluster
   */
  EarlyPlacements(Plan inherited, boolean coldStart) {
    this.inherited = coldStart ? inherited : Plan.EMPTY;
    phase = coldStart ? Phase.JOINING : Phase.OVER;
  }

  /**
   * Returns the addresses that the next plan may move for balance.
   *
   * @param speakers the nodes whose speakers have reported
   * @param expected the nodes that have a speaker's pod
   * @param nodes the number of Nodes in Kubernetes
   * @param plan the current plan
   */
  Set<IpAddress> update(
      Set<String> speakers, Set<String> expected, int nodes, Plan plan, long nanos) {
    if (phase == Phase.JOINING) {
      if (seen.addAll(speakers)) {
        recordOwners(plan);
        changedAt = nanos;
      }
      Duration timeout = seen.containsAll(expected) ? JOIN_TIMEOUT : BOOT_TIMEOUT;
      if (seen.size() >= nodes || nanos - changedAt >= timeout.toNanos()) {
        phase = Phase.MOVING;
        changedAt = nanos;
        inherited = Plan.EMPTY;
      }
    }
    if (phase != Phase.MOVING) {
      return Set.of();
    }
    if (owners.entrySet().removeIf(early -> !isOwner(early.getValue(), plan, early.getKey()))) {
      changedAt = nanos;
    }
    if (nanos - changedAt >= MOVE_TIMEOUT.toNanos()) {
      phase = Phase.OVER;
      owners.clear();
    }
    return Set.copyOf(owners.keySet());
  }

  private void recordOwners(Plan plan) {
    owners.clear();
    for (Assignment planned : plan.assignments().values()) {
      planned
          .owner()
          .map(Candidate::node)
          .filter(owner -> !isOwner(owner, inherited, planned.address()))
          .ifPresent(owner -> owners.put(planned.address(), owner));
    }
  }

  private static boolean isOwner(String node, Plan plan, IpAddress address) {
    return plan.assignment(address).filter(planned -> planned.isOwnedBy(node)).isPresent();
  }
}
