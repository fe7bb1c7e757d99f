package io.herald.announcer.arpndp;

import io.herald.model.net.MacAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The MAC addresses that the speakers report or recently reported. A new actor system receives the
 * reports one by one, and must not mistake speakers for foreign hosts meanwhile. Old entries
 * expire, since a machine may stop being a node.
 *
 * <p>Thread-safe. Times are those of {@link System#nanoTime}.
 */
public final class SpeakerMacs {

  /** By then a speaker has joined a cluster and knows all reports. */
  static final Duration RETENTION = Duration.ofMinutes(1);

  /** An immutable snapshot. {@code former} has the time when each address was last reported. */
  private record Known(Set<MacAddress> reported, Map<MacAddress, Long> former) {}

  private volatile Known known = new Known(Set.of(), Map.of());

  public synchronized void update(Set<MacAddress> reported, long now) {
    Map<MacAddress, Long> former = new HashMap<>(known.former());
    known.reported().forEach(mac -> former.put(mac, now));
    former.keySet().removeAll(reported);
    former.values().removeIf(since -> !isRemembered(since, now));
    known = new Known(Set.copyOf(reported), former);
  }

  public boolean contains(MacAddress mac, long now) {
    Known all = known;
    Long since = all.former().get(mac);
    return all.reported().contains(mac) || (since != null && isRemembered(since, now));
  }

  private static boolean isRemembered(long since, long now) {
    return now - since <= RETENTION.toNanos();
  }
}
