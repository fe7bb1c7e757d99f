package io.herald.speaker.metrics;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** The other hosts that recently claimed an address that this node announces. Thread-safe. */
final class ConflictingHosts {

  /** Covers two refresh intervals, each of which probes for other hosts. */
  static final Duration RETENTION = Duration.ofSeconds(150);

  /** The limit is per address, because each forged frame may have a new MAC address. */
  static final int MAX_HOSTS = 4;

  private final Map<IpAddress, Map<MacAddress, Long>> seen = new HashMap<>();

  /** Records a claim. Hosts beyond the limit are ignored. */
  synchronized void saw(IpAddress address, MacAddress mac, long nanos) {
    Map<MacAddress, Long> hosts = seen.computeIfAbsent(address, unused -> new HashMap<>());
    forgetBefore(hosts, nanos - RETENTION.toNanos());
    if (hosts.size() < MAX_HOSTS || hosts.containsKey(mac)) {
      hosts.put(mac, nanos);
    }
  }

  synchronized Set<MacAddress> others(IpAddress address, long nanos) {
    Map<MacAddress, Long> hosts = seen.get(address);
    if (hosts == null) {
      return Set.of();
    }
    forgetBefore(hosts, nanos - RETENTION.toNanos());
    return Set.copyOf(hosts.keySet());
  }

  private static void forgetBefore(Map<MacAddress, Long> hosts, long start) {
    hosts.values().removeIf(at -> at - start < 0);
  }

  synchronized void forget(IpAddress address) {
    seen.remove(address);
  }
}
