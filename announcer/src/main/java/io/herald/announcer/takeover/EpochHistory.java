package io.herald.announcer.takeover;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Remembers which epochs of each address have been used, here or on another node. */
final class EpochHistory {

  private final Map<IpAddress, Long> highestSeen = new HashMap<>();
  private final Map<IpAddress, Long> probeUpTo = new HashMap<>();

  void recordSeen(IpAddress address, long epoch) {
    highestSeen.merge(address, epoch, Math::max);
  }

  /** Records that a plan with this epoch, or a lower one, may be older than a takeover. */
  void requireProbe(IpAddress address, long epoch) {
    probeUpTo.merge(address, epoch, Math::max);
  }

  void retain(Set<IpAddress> addresses) {
    highestSeen.keySet().retainAll(addresses);
    probeUpTo.keySet().retainAll(addresses);
  }

  long highestSeen(IpAddress address) {
    return highestSeen.getOrDefault(address, 0L);
  }

  boolean needsProbe(Assignment planned) {
    return probeUpTo.getOrDefault(planned.address(), 0L) >= planned.epoch();
  }
}
