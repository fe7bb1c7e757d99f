package io.herald.announcer;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.sharding.typed.ClusterShardingSettings;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import io.herald.actors.protocol.AnnouncerCommand;
import io.herald.announcer.lane.LaneAllocationStrategy;
import io.herald.announcer.lane.LaneEntityId;
import io.herald.announcer.lane.LaneMessageExtractor;

/** Sets up and addresses the cluster sharding of the announcers. */
final class AnnouncerSharding {

  /** The sharding type of announcers; {@code GET /cluster/shards/announcer} lists the lanes. */
  private static final EntityTypeKey<AnnouncerCommand> TYPE =
      EntityTypeKey.create(AnnouncerCommand.class, "announcer");

  private AnnouncerSharding() {}

  /** Starts this node's shard region. */
  static void start(ActorSystem<?> system, AnnouncerContext speaker) {
    ClusterSharding.get(system)
        .init(
            Entity.of(TYPE, entity -> entity(speaker, entity.getEntityId()))
                .withStopMessage(AnnouncerActor.Stop.INSTANCE)
                .withSettings(ClusterShardingSettings.create(system))
                .withAllocationStrategy(
                    new LaneAllocationStrategy(Cluster.get(Adapter.toClassic(system))))
                .withMessageExtractor(new LaneMessageExtractor<>()));
  }

  static Behavior<AnnouncerCommand> entity(AnnouncerContext speaker, String entityId) {
    LaneEntityId id = LaneEntityId.parse(entityId);
    return Behaviors.setup(
        context -> {
          if (!id.lane().equals(speaker.lane())) {
            // This drops a message for the lane of a speaker that is gone. See
            // LaneAllocationStrategy.
            return Behaviors.stopped();
          }
          AnnouncerActor announcer = new AnnouncerActor(context.getSelf(), speaker, id.address());
          return Behaviors.receiveMessage(
              message -> announcer.handle(message) ? Behaviors.same() : Behaviors.stopped());
        });
  }

  /** Sends a message to an announcer, which is started if necessary. */
  static void tell(ActorSystem<?> system, LaneEntityId id, AnnouncerCommand message) {
    ClusterSharding.get(system).entityRefFor(TYPE, id.toString()).tell(message);
  }
}
