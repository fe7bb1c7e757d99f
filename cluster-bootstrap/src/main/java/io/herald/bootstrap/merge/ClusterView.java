package io.herald.bootstrap.merge;

import akka.actor.Address;
import io.herald.model.plan.Lane;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** This speaker's cluster and known outside speakers. Thread-safe; outlives actor systems. */
public final class ClusterView {
  private static final int MAX_FOREIGN_HOSTS = 64;

  private volatile ClusterSummary own = ClusterSummary.NONE;
  private volatile Consumer<Optional<UUID>> identityListener = identity -> {};
  private volatile Set<Address> allocators = Set.of();
  private volatile Set<Lane> lanes = Set.of();

  private final Set<String> foreignHosts = ConcurrentHashMap.newKeySet();

  /** Returns the current cluster, or {@link ClusterSummary#NONE} if there is none. */
  public ClusterSummary own() {
    return own;
  }

  /** Records a speaker of another cluster, whose management port will be queried. */
  public void foreign(String host) {
    foreignHosts.add(Membership.normalize(host));
  }

  /** Records a host that requested the summary. Any client can, so the number is limited. */
  public void recordRequester(String host) {
    if (foreignHosts.size() < MAX_FOREIGN_HOSTS) {
      foreignHosts.add(Membership.normalize(host));
    }
  }

  public void allocators(Set<Address> speakers) {
    allocators = Set.copyOf(speakers);
  }

  /** Returns the reachable speakers whose allocators plan. */
  public Set<Address> allocators() {
    return allocators;
  }

  public void lanes(Set<Lane> known) {
    lanes = Set.copyOf(known);
  }

  /** Returns the lanes (shards) that speakers have reported. A speaker needs one to announce. */
  public Set<Lane> lanes() {
    return lanes;
  }

  /** Replaces the listener, which is called whenever this cluster's identity changes. */
  public void onIdentity(Consumer<Optional<UUID>> listener) {
    identityListener = listener;
    listener.accept(own.identity());
  }

  void own(ClusterSummary summary) {
    boolean changed = !summary.identity().equals(own.identity());
    own = summary;
    if (changed) {
      identityListener.accept(summary.identity());
    }
  }

  Set<String> foreignHosts() {
    return Set.copyOf(foreignHosts);
  }

  void forget(String host) {
    foreignHosts.remove(host);
  }
}
