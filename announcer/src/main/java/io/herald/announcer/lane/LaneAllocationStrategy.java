package io.herald.announcer.lane;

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
 * Pins each lane (a speaker's own shard) to the speaker it is named after. The lane of a speaker
 * that is gone goes to the requesting region, where its entities notice that and stop. Leaving the
 * request unanswered would block the coordinator's shutdown. Runs on the coordinator's thread.
 */
public final class LaneAllocationStrategy extends ShardCoordinator.AbstractShardAllocationStrategy {

  private final Cluster cluster;

  public LaneAllocationStrategy(Cluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public Future<ActorRef> allocateShard(
      ActorRef requester, String shardId, Map<ActorRef, IndexedSeq<String>> current) {
    return Future$.MODULE$.successful(
        homeOf(shardId).flatMap(home -> regionAt(home, current.keySet())).orElse(requester));
  }

  @Override
  public Future<Set<String>> rebalance(
      Map<ActorRef, IndexedSeq<String>> current, Set<String> rebalanceInProgress) {
    Map<String, ActorRef> misplaced = new TreeMap<>();
    current.forEach(
        (region, lanes) ->
            CollectionConverters.asJava(lanes).stream()
                .filter(lane -> belongsElsewhere(lane, region, current.keySet()))
                .forEach(lane -> misplaced.put(lane, region)));
    misplaced.keySet().removeAll(rebalanceInProgress);
    return Future$.MODULE$.successful(misplaced.keySet());
  }

  private boolean belongsElsewhere(String lane, ActorRef region, Set<ActorRef> regions) {
    return homeOf(lane)
        .flatMap(home -> regionAt(home, regions))
        .filter(right -> !right.equals(region))
        .isPresent();
  }

  /** Returns the address of the member incarnation that the lane is named after, if any. */
  private Optional<Address> homeOf(String lane) {
    for (var member : cluster.state().getMembers()) {
      if (Members.lane(member.uniqueAddress()).id().equals(lane)) {
        return Optional.of(member.uniqueAddress().address());
      }
    }
    return Optional.empty();
  }

  private Optional<ActorRef> regionAt(Address home, Set<ActorRef> regions) {
    return regions.stream().filter(region -> Objects.equals(addressOf(region), home)).findFirst();
  }

  /** References to the coordinator's own node carry no host and port. */
  private Address addressOf(ActorRef region) {
    Address address = region.path().address();
    return address.hasLocalScope() ? cluster.selfAddress() : address;
  }
}
