package io.herald.announcer.sharding;

import akka.actor.ActorRef;
import akka.actor.Address;
import akka.cluster.Cluster;
import akka.cluster.sharding.ShardCoordinator;
import io.herald.actors.replication.Members;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import scala.collection.immutable.IndexedSeq;
import scala.concurrent.Future;
import scala.concurrent.Future$;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Pins each shard to the speaker whose cluster member ID is the shard's ID. The methods run on the
 * shard coordinator's thread.
 *
 * <p>If that speaker has left the cluster, the shard goes to the region that asked for it, where
 * its entities see the foreign ID and stop. Leaving the request unanswered would block the
 * coordinator's shutdown.
 */
public final class PinnedShardAllocationStrategy
    extends ShardCoordinator.AbstractShardAllocationStrategy {

  private final Cluster cluster;

  public PinnedShardAllocationStrategy(Cluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public Future<ActorRef> allocateShard(
      ActorRef requester, String shardId, Map<ActorRef, IndexedSeq<String>> current) {
    return Future$.MODULE$.successful(
        memberAddressOf(shardId)
            .flatMap(home -> regionAt(home, current.keySet()))
            .orElse(requester));
  }

  @Override
  public Future<Set<String>> rebalance(
      Map<ActorRef, IndexedSeq<String>> current, Set<String> rebalanceInProgress) {
    Map<String, ActorRef> misplaced = new TreeMap<>();
    current.forEach(
        (region, shards) ->
            CollectionConverters.asJava(shards).stream()
                .filter(shard -> belongsElsewhere(shard, region, current.keySet()))
                .forEach(shard -> misplaced.put(shard, region)));
    misplaced.keySet().removeAll(rebalanceInProgress);
    return Future$.MODULE$.successful(misplaced.keySet());
  }

  private boolean belongsElsewhere(String shard, ActorRef region, Set<ActorRef> regions) {
    return memberAddressOf(shard)
        .flatMap(home -> regionAt(home, regions))
        .filter(right -> !right.equals(region))
        .isPresent();
  }

  /**
   * Returns the Akka address of the cluster member with this ID ({@code host:port#uid}), or empty
   * if there is no such member, for example because its speaker has restarted with a new UID.
   */
  private Optional<Address> memberAddressOf(String shard) {
    for (var member : cluster.state().getMembers()) {
      if (Members.memberId(member.uniqueAddress()).id().equals(shard)) {
        return Optional.of(member.uniqueAddress().address());
      }
    }
    return Optional.empty();
  }

  private Optional<ActorRef> regionAt(Address home, Set<ActorRef> regions) {
    return regions.stream().filter(region -> Objects.equals(addressOf(region), home)).findFirst();
  }

  /**
   * Returns the Akka address of a shard region's node. A reference to the coordinator's own region
   * has no host and port, so the cluster's own address is used for it.
   */
  private Address addressOf(ActorRef region) {
    Address address = region.path().address();
    return address.hasLocalScope() ? cluster.selfAddress() : address;
  }
}
