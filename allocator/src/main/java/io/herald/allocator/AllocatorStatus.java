package io.herald.allocator;

import io.herald.allocator.allocation.Occupant;
import io.herald.allocator.allocation.PoolUsage;
import io.herald.allocator.explain.LastDecision;
import io.herald.allocator.placement.Unannounced;
import io.herald.allocator.plan.Move;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Map;

/**
 * The current state of the allocator.
 *
 * @param running whether the allocator runs on this node at all
 * @param planning whether it places addresses, which it may do without the Lease
 * @param holding whether it holds the Lease, and therefore allocates addresses too
 * @param term the term of the Lease, 0 before the first
 * @param configured whether a valid configuration was ever read
 * @param problems the problems of the newest configuration
 * @param quarantined pool addresses that are not allocated, and the hosts that use them
 * @param moves the last change of owner of each address in this term
 * @param planMessageShare the size of the plan's largest message as a fraction of the limit
 */
public record AllocatorStatus(
    boolean running,
    boolean planning,
    boolean holding,
    long term,
    boolean apiReachable,
    boolean configured,
    Plan plan,
    List<ConfigurationProblem> problems,
    Map<ServiceKey, String> unassigned,
    Map<IpAddress, Unannounced> unannounced,
    List<PoolUsage> pools,
    Map<IpAddress, Occupant> quarantined,
    Map<IpAddress, Move> moves,
    double planMessageShare,
    LastDecision decision) {

  /** The status on a node that does not run the allocator. */
  public static final AllocatorStatus ELSEWHERE = inactive(false, 0);

  /** The status while another allocator plans. */
  static AllocatorStatus waiting(long term) {
    return inactive(true, term);
  }

  private static AllocatorStatus inactive(boolean running, long term) {
    return new AllocatorStatus(
        running,
        false,
        false,
        term,
        false,
        false,
        Plan.EMPTY,
        List.of(),
        Map.of(),
        Map.of(),
        List.of(),
        Map.of(),
        Map.of(),
        0,
        LastDecision.NONE);
  }
}
