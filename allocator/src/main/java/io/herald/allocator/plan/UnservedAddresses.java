package io.herald.allocator.plan;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides which addresses move because their Service answers through another node but not through
 * their owner. An overload follows the address, so each address moves only once until its trouble
 * has ended. Not thread-safe.
 */
final class UnservedAddresses {

  /** The trouble has ended when no owner has reported it for this long. */
  static final Duration QUIET_PERIOD = Duration.ofMinutes(10);

  /**
   * The trouble of one address.
   *
   * @param moved whether the address has left the node on which the trouble began
   */
  private record Trouble(String firstOwner, boolean moved, long reportedAt) {}

  private final Map<IpAddress, Trouble> troubles = new HashMap<>();

  /** Returns the addresses that should move, each with the node through which it answers. */
  Map<IpAddress, String> update(Collection<SpeakerReport> speakers, Plan plan, long now) {
    troubles.keySet().retainAll(plan.assignments().keySet());
    troubles.values().removeIf(trouble -> now - trouble.reportedAt() > QUIET_PERIOD.toNanos());
    troubles.replaceAll(
        (address, trouble) ->
            owns(plan, trouble.firstOwner(), address)
                ? trouble
                : new Trouble(trouble.firstOwner(), true, trouble.reportedAt()));
    Map<IpAddress, String> moves = new HashMap<>();
    for (SpeakerReport speaker : speakers) {
      speaker
          .checks()
          .servedElsewhere()
          .forEach(
              (address, other) -> {
                if (!speaker.unreachable()
                    && owns(plan, speaker.node(), address)
                    && !record(address, speaker.node(), now).moved()) {
                  moves.put(address, other);
                }
              });
    }
    return moves;
  }

  private Trouble record(IpAddress address, String owner, long now) {
    return troubles.merge(
        address,
        new Trouble(owner, false, now),
        (known, next) -> new Trouble(known.firstOwner(), known.moved(), now));
  }

  private static boolean owns(Plan plan, String node, IpAddress address) {
    return plan.assignment(address).filter(planned -> planned.isOwnedBy(node)).isPresent();
  }
}
