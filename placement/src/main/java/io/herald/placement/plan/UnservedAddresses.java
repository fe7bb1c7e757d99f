package io.herald.placement.plan;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides which addresses move because their Service answers the speakers' probes through another
 * node, but not through the owner. The cause may be an overload, which would follow the address
 * from node to node. So an address moves only once, and may move again only after {@link
 * #QUIET_PERIOD} without such a failure. Not thread-safe.
 */
final class UnservedAddresses {

  /**
   * An address that has moved because its Service did not answer probes through the owner may move
   * for that reason again only after this long without such a failure.
   */
  static final Duration QUIET_PERIOD = Duration.ofMinutes(10);

  /**
   * A period in which the owners of an address keep reporting that its Service does not answer
   * through them.
   *
   * @param firstOwner the owner that reported the failure first
   * @param moved whether the address has left that node since
   * @param reportedAt the time of the latest report
   */
  private record Outage(String firstOwner, boolean moved, long reportedAt) {}

  private final Map<IpAddress, Outage> outages = new HashMap<>();

  /**
   * Returns the addresses that should move because their Service does not answer through the owner.
   * Each maps to a node through which the Service does answer.
   */
  Map<IpAddress, String> update(Collection<SpeakerReport> speakers, Plan plan, long now) {
    outages.keySet().retainAll(plan.assignments().keySet());
    outages.values().removeIf(outage -> now - outage.reportedAt() > QUIET_PERIOD.toNanos());
    outages.replaceAll(
        (address, outage) ->
            owns(plan, outage.firstOwner(), address)
                ? outage
                : new Outage(outage.firstOwner(), true, outage.reportedAt()));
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

  private Outage record(IpAddress address, String owner, long now) {
    return outages.merge(
        address,
        new Outage(owner, false, now),
        (known, next) -> new Outage(known.firstOwner(), known.moved(), now));
  }

  private static boolean owns(Plan plan, String node, IpAddress address) {
    return plan.assignment(address).filter(planned -> planned.isOwnedBy(node)).isPresent();
  }
}
