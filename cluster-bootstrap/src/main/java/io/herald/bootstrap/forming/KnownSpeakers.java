package io.herald.bootstrap.forming;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The last known addresses of speakers, for use while the API server is down. Thread-safe.
 *
 * <p>Addresses are never removed: probing a stale one costs a few seconds, whereas missing a live
 * one would create two clusters.
 */
public final class KnownSpeakers {
  private final Set<String> hosts = ConcurrentHashMap.newKeySet();

  public void add(Collection<String> seen) {
    hosts.addAll(seen);
  }

  public List<String> all() {
    return hosts.stream().sorted().toList();
  }
}
