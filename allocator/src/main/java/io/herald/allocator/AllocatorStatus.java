package io.herald.allocator;

import io.herald.allocator.allocation.Occupant;
import io.herald.allocator.allocation.PoolUsage;
import io.herald.allocator.explain.LastDecision;
import io.herald.model.api.Move;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.ServiceKey;
import io.herald.placement.owners.Unannounced;
import java.util.List;
import java.util.Map;

/**
 * The state of this speaker's allocator, as shown by the metrics and {@code /state}.
 *
 * @param running whether this speaker holds the Lease, contends for it, or plans without it
 * @param planning whether the allocator chooses owners for addresses, which it may do without the
 *     Lease
 * @param holding whether the allocator holds the Lease, and therefore also assigns addresses to
 *     Services
 * @param term the number under which the Lease was acquired, which grows with each new holder; 0
 *     before it was acquired
 * @param configured whether a valid configuration was ever read
 * @param problems the problems of the newest configuration
 * @param unassigned the reason for each Service that has no address
 * @param unannounced the reason for each address that no node announces
 * @param quarantined the pool addresses that are not allocated because a host uses them, with that
 *     host
 * @param moves the last change of owner that this allocator has made for each address
 * @param planMessageShare the size of the plan's largest message, as a fraction of the size that
 *     Akka can send
 * @param passDifferences in how many facts the small passes have differed from the full ones
 * @param decision the details of the last allocation pass, for {@code kubectl herald explain}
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
    long passDifferences,
    LastDecision decision) {

  /** The status on a node that does not run the allocator. */
  public static final AllocatorStatus ELSEWHERE = inactive(false, 0);

  /** Returns the status of a speaker that contends for the Lease, but does not plan yet. */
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
        0,
        LastDecision.NONE);
  }
}
