package io.herald.speaker.adapters;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent.CurrentClusterState;
import io.herald.actors.replication.Members;
import io.herald.bootstrap.downing.OldReleases;
import io.herald.bootstrap.keys.PeerOutages;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An actor that passes Akka's cluster membership to two classes that are not actors. {@link
 * PeerOutages} gets the unreachable hosts, and {@link OldReleases} removes the members whose
 * release cannot read the plan.
 */
public final class MembershipRelay {
  /**
   * The message that makes the actor read the cluster state. It also arrives periodically, because
   * {@link PeerOutages} acts when a member has been unreachable for a long time, and no cluster
   * event marks that moment.
   */
  private enum Poll {
    NOW
  }

  private final Cluster cluster;
  private final PeerOutages outages;

  private final OldReleases oldReleases;

  /**
   * The cluster state at the previous poll. Akka creates a new instance for each change, so
   * comparing references detects a change.
   */
  private @Nullable CurrentClusterState lastState;

  private MembershipRelay(ActorSystem<?> system) {
    cluster = Cluster.get(system);
    outages = PeerOutages.of(system);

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

      oldReleases.removeFrom(state);
    }
    return Behaviors.same();
  }
}
