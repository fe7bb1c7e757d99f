package io.herald.bootstrap.merge;

import akka.actor.Address;
import io.herald.actors.plan.Lane;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The cluster that this speaker belongs to, and the speakers of other clusters that were heard.
 * Outlives the actor systems. Thread-safe.
 */
public final class ClusterView {
  private static final int MAX_FOREIGN_HOSTS = 64;

  private volatile ClusterSummary own = ClusterSummary.NONE;
  private volatile Consumer<Optional<UUID>> identityListener = identity -> {};
  private volatile Set<Address> allocators = Set.of();
  private volatile Set<Lane> lanes = Set.of();
  private final Set<String> foreignHosts = ConcurrentHashMap.newKeySet();

  /** The present cluster; {@link ClusterSummary#NONE} while there is none. */
  public ClusterSummary own() {
    return own;
  }

  /**
   * A speaker of another cluster was heard at this address. Its management port is asked for
   * details.
   */
  public void foreign(String host) {
    foreignHosts.add(Membership.normalize(host));
  }

  /**
   * A host asked which cluster this is, as speakers of other clusters do. Anyone can ask, so only
   * some are kept.
   */
  public void asked(String host) {
    if (foreignHosts.size() < MAX_FOREIGN_HOSTS) {
      foreignHosts.add(Membership.normalize(host));
    }
  }

  public void allocators(Set<Address> speakers) {
    allocators = Set.copyOf(speakers);
  }

  /** The speakers whose allocators hold the Lease, as far as speakers in reach have said. */
  public Set<Address> allocators() {
    return allocators;
  }

  public void lanes(Set<Lane> known) {
    lanes = Set.copyOf(known);
  }

  /** The lanes of the speakers that have reported one: only they can announce. */
  public Set<Lane> lanes() {
    return lanes;
  }

  /** Replaces the listener, which gets each new identity of the own cluster. */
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
