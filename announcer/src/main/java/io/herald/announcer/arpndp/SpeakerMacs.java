package io.herald.announcer.arpndp;

import io.herald.model.net.MacAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The MAC addresses of the speakers' nodes, by which their frames are distinguished from those of
 * other hosts. An address stays in the set for {@link #RETENTION} after the speakers have stopped
 * reporting it. After the actor system restarts, the speakers' reports arrive one by one, and a
 * speaker whose report is still missing must not be mistaken for a conflicting host. Addresses do
 * expire, because a machine may be removed from the cluster.
 *
 * <p>Thread-safe. Times are those of {@link System#nanoTime}.
 */
public final class SpeakerMacs {

  /**
   * The time for which a MAC address still counts as a speaker's after no speaker reports it any
   * more. A restarted actor system needs less than that to join the cluster and receive the reports
   * of all speakers.
   */
  static final Duration RETENTION = Duration.ofMinutes(1);

  /**
   * An immutable snapshot of the speakers' MAC addresses.
   *
   * @param reported the addresses that speakers currently report
   * @param former the addresses that are no longer reported, each with the time when that began
   */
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
