package io.herald.bootstrap.forming;

import io.herald.kubernetes.pods.PodList;
import io.herald.model.net.IpAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * The addresses of all speakers that this process has seen, which discovery falls back on while the
 * API server is down. Thread-safe.
 *
 * <p>Addresses are never removed. Probing a stale one costs a few seconds, whereas missing a live
 * one would create two clusters.
 */
public final class KnownSpeakers {
  private final Set<String> hosts = ConcurrentHashMap.newKeySet();

  private Set<String> listed = Set.of();
  private Duration firstListed = Duration.ZERO;
  private Duration lastListed = Duration.ZERO;
  private PodList pods = PodList.EMPTY;

  /**
   * Records the addresses of the speakers' pods as the API server has just listed them. {@code now}
   * must come from a monotonic clock.
   */
  synchronized void listed(Collection<String> pods, Duration now) {
    add(pods);
    var previous = listed;
    listed = Set.copyOf(pods);
    if (!listed.equals(previous)) {
      firstListed = now;
    }
    lastListed = now;
  }

  /**
   * Returns how long the API server has kept listing exactly these pod addresses, measured up to
   * its latest answer. The result is zero if the latest answer had other addresses.
   */
  synchronized Duration stableFor(Collection<String> pods) {
    return listed.equals(Set.copyOf(pods)) ? lastListed.minus(firstListed) : Duration.ZERO;
  }

  /** Stores the speakers' pods from the API server's latest list, for {@link #podsListedSince}. */
  synchronized void recordPods(PodList latest) {
    pods = latest;
  }

  /**
   * Returns the speakers' pods if the API server last listed them at {@code since} or later, and
   * otherwise none. The list becomes outdated on most speakers, because only the oldest member of a
   * cluster keeps requesting it.
   */
  public synchronized PodList podsListedSince(Duration since) {
    return lastListed.compareTo(since) >= 0 ? pods : PodList.EMPTY;
  }

  /** Returns the nodes that had a speaker's pod in the API server's latest list. */
  public synchronized Set<String> nodesWithPods() {
    return pods.pods().stream()
        .map(PodList.Pod::node)
        .filter(node -> !node.isEmpty())
        .collect(Collectors.toSet());
  }

  public void add(Collection<String> seen) {
    hosts.addAll(seen);
  }

  /** Returns whether a speaker was seen at this IP address, in any notation. */
  public boolean contains(String address) {
    Optional<IpAddress> wanted = IpAddress.tryParse(address);
    return wanted.isPresent() && hosts.stream().map(IpAddress::tryParse).anyMatch(wanted::equals);
  }

  public List<String> all() {
    return hosts.stream().sorted().toList();
  }
}
