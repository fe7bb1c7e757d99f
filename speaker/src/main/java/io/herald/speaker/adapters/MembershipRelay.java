package io.herald.speaker.adapters;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import io.herald.actors.replication.Members;
import io.herald.bootstrap.keys.PeerOutages;
import java.util.stream.Collectors;

/**
 * An actor that tells {@link PeerOutages} which hosts Akka's failure detector finds unreachable.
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

  private MembershipRelay(ActorSystem<?> system) {
    cluster = Cluster.get(system);
    outages = PeerOutages.of(system);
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
    return Behaviors.same();
  }
}
