package io.herald.speaker.metrics;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Records which other hosts have recently sent ARP or NDP for an address that this node announces.
 * Thread-safe.
 */
final class ConflictingHosts {

  /**
   * How long a host counts as conflicting after its last frame for the address. By default the
   * speaker repeats its announcements every 60 s, which makes such a host answer again, so this
   * time spans two repetitions.
   */
  static final Duration RETENTION = Duration.ofSeconds(150);

  /**
   * The maximum number of conflicting hosts that are recorded for one address. Without a limit,
   * forged frames with ever new MAC addresses would fill the heap and the metrics.
   */
  static final int MAX_HOSTS = 4;

  /** A host's last frame: when it arrived, and whether the host was then a speaker's node. */
  private record Frame(long nanos, boolean fromSpeaker) {}

  private final Map<IpAddress, Map<MacAddress, Frame>> seen = new HashMap<>();

  /**
   * Records that the host with this MAC address sent ARP or NDP for {@code address} at the time
   * {@code nanos}. A new host is ignored if the address already has {@link #MAX_HOSTS}.
   */
  synchronized void recordClaim(
      IpAddress address, MacAddress mac, boolean fromSpeaker, long nanos) {
    Map<MacAddress, Frame> hosts = seen.computeIfAbsent(address, unused -> new HashMap<>());
    removeBefore(hosts, nanos - RETENTION.toNanos());
    if (hosts.size() < MAX_HOSTS || hosts.containsKey(mac)) {
      hosts.put(mac, new Frame(nanos, fromSpeaker));
    }
  }

  /**
   * Returns the hosts that have recently claimed the address. A speaker's node is left out once it
   * has left the cluster, because its frames from a move would then look like a foreign host's.
   */
  synchronized Set<MacAddress> others(
      IpAddress address, Predicate<MacAddress> isSpeaker, long nanos) {
    Map<MacAddress, Frame> hosts = seen.get(address);
    if (hosts == null) {
      return Set.of();
    }
    removeBefore(hosts, nanos - RETENTION.toNanos());
    return hosts.entrySet().stream()
        .filter(host -> !host.getValue().fromSpeaker() || isSpeaker.test(host.getKey()))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  private static void removeBefore(Map<MacAddress, Frame> hosts, long start) {
    hosts.values().removeIf(frame -> frame.nanos() - start < 0);
  }

  synchronized void remove(IpAddress address) {
    seen.remove(address);
  }
}
