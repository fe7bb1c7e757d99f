package io.herald.announcer.takeover;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Claim;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Records for each address the highest epoch that any node is known to have used, and the epoch up
 * to which this node must probe the LAN before it follows the plan.
 */
final class EpochHistory {

  private final Map<IpAddress, Long> highestSeen = new HashMap<>();
  private final Map<IpAddress, Long> probeUpTo = new HashMap<>();
  private final Map<IpAddress, Claim> claims = new HashMap<>();

  /** Records another node's message that it announces an address. */
  void recordClaim(Claim claim) {
    claims.merge(
        claim.address(), claim, (before, next) -> next.epoch() >= before.epoch() ? next : before);
    recordSeen(claim.address(), claim.epoch());
  }

  /**
   * Returns the other node that has announced the address with an epoch above the plan's, if any.
   */
  Optional<String> nodeAheadOf(Assignment planned) {
    return Optional.ofNullable(claims.get(planned.address()))
        .filter(claim -> claim.epoch() > planned.epoch())
        .map(Claim::node);
  }

  void recordSeen(IpAddress address, long epoch) {
    highestSeen.merge(address, epoch, Math::max);
  }

  /**
   * Records that this node must probe the LAN before it announces the address under a plan with
   * this epoch or a lower one. Another node may have taken the address over since such a plan was
   * made.
   */
  void requireProbe(IpAddress address, long epoch) {
    probeUpTo.merge(address, epoch, Math::max);
  }

  void remove(IpAddress address) {
    highestSeen.remove(address);
    probeUpTo.remove(address);
    claims.remove(address);
  }

  long highestSeen(IpAddress address) {
    return highestSeen.getOrDefault(address, 0L);
  }

  boolean needsProbe(Assignment planned) {
    return probeUpTo.getOrDefault(planned.address(), 0L) >= planned.epoch();
  }
}
