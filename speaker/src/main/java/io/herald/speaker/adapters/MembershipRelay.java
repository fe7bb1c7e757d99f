package io.herald.speaker.adapters;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent.CurrentClusterState;
import io.herald.actors.replication.Members;
import io.herald.bootstrap.downing.OldReleases;
import io.herald.bootstrap.internals.ClusterSize;
import io.herald.bootstrap.keys.Outages;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Passes Akka's membership to the components that have no actor of their own to follow it. */
public final class MembershipRelay {
  /** Polling is needed because an outage becomes a long one without any cluster event. */
  private enum Poll {
    NOW
  }

  private final Cluster cluster;
  private final Outages outages;
  private final ClusterSize size;
  private final OldReleases oldReleases;

  /** The last state seen. Akka creates a new instance for each change. */
  private @Nullable CurrentClusterState lastState;

  private MembershipRelay(ActorSystem<?> system) {
    cluster = Cluster.get(system);
    outages = Outages.of(system);
    size = ClusterSize.of(system.classicSystem().eventStream());
    oldReleases = new OldReleases(cluster);
  }

  public static Behavior<?> create() {
    return Behaviors.<Poll>setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  Members.poll(context, timers, Poll.NOW);
                  var relay = new MembershipRelay(context.getSystem());
                  return Behaviors.receiveMessage(poll -> relay.onPoll());
                }));
  }

  private Behavior<Poll> onPoll() {
    var state = cluster.state();
    outages.update(
        state.getUnreachable().stream().map(Members::host).collect(Collectors.toSet()),
        System.nanoTime());
    if (state != lastState) {
      lastState = state;
      size.set(state.members().size());
      oldReleases.removeFrom(state);
    }
    return Behaviors.same();
  }
}
