package io.herald.bootstrap.merge;

import akka.actor.Address;
import io.herald.model.plan.MemberId;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * What this speaker knows about its own cluster, and the hosts of speakers that may be in another
 * one. The actors that merge clusters and remove members share this object with the heartbeats and
 * the HTTP routes. It is thread-safe, and is kept when the actor system is replaced.
 */
public final class ClusterView {
  private static final int MAX_FOREIGN_HOSTS = 64;

  private volatile ClusterSummary own = ClusterSummary.NONE;
  private volatile Optional<UUID> identity = Optional.empty();
  private volatile Consumer<Optional<UUID>> identityListener = next -> {};
  private volatile Set<Address> allocators = Set.of();
  private volatile Set<MemberId> memberIds = Set.of();

  private final Set<String> foreignHosts = ConcurrentHashMap.newKeySet();

  /**
   * Returns the summary of this speaker's cluster, or {@link ClusterSummary#NONE} if it is not a
   * full member of one.
   */
  public ClusterSummary own() {
    return own;
  }

  /**
   * Records the host of a speaker that may be in another cluster, so that {@link ClusterMerge} asks
   * it to describe that cluster.
   */
  public void addForeignHost(String host) {
    foreignHosts.add(Membership.normalize(host));
  }

  /**
   * Records a host that has requested this speaker's cluster summary, so that it is asked for its
   * own in return. Any client can send such a request, so the host is ignored if {@link
   * #MAX_FOREIGN_HOSTS} hosts are already recorded.
   */
  public void recordRequester(String host) {
    if (foreignHosts.size() < MAX_FOREIGN_HOSTS) {
      foreignHosts.add(Membership.normalize(host));
    }
  }

  public void allocators(Set<Address> speakers) {
    allocators = Set.copyOf(speakers);
  }

  /**
   * Returns the addresses of the reachable speakers that run an active allocator. Normally there is
   * exactly one.
   */
  public Set<Address> allocators() {
    return allocators;
  }

  public void memberIds(Set<MemberId> known) {
    memberIds = Set.copyOf(known);
  }

  /**
   * Returns the member IDs of the speakers that have reported that Akka Cluster Sharding has
   * started their announcer actor. The other members cannot announce addresses yet.
   */
  public Set<MemberId> memberIds() {
    return memberIds;
  }

  /**
   * Sets the listener that receives the identity of this speaker's cluster, at once and after each
   * change. It replaces any previous listener. A joining speaker already has the identity, so that
   * the members recognize its UDP heartbeats and do not mark it unreachable during the TLS
   * handshakes.
   */
  public void onIdentity(Consumer<Optional<UUID>> listener) {
    identityListener = listener;
    listener.accept(identity);
  }

  void own(ClusterSummary summary) {
    own = summary;
  }

  void updateIdentity(Optional<UUID> next) {
    if (!next.equals(identity)) {
      identity = next;
      identityListener.accept(next);
    }
  }

  Set<String> foreignHosts() {
    return Set.copyOf(foreignHosts);
  }

  void removeForeignHost(String host) {
    foreignHosts.remove(host);
  }
}
