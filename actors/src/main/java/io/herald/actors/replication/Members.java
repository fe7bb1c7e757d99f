package io.herald.actors.replication;

import akka.actor.Address;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.ClusterEvent.ClusterDomainEvent;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.UniqueAddress;
import akka.cluster.typed.Subscribe;
import io.herald.model.net.Hosts;
import io.herald.model.plan.Lane;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

public final class Members {

  public static final Comparator<Member> BY_AGE =
      (member, other) -> member.isOlderThan(other) ? -1 : other.isOlderThan(member) ? 1 : 0;

  private Members() {}

  /** Returns all members, the oldest first. */
  public static List<Member> byAge(CurrentClusterState state) {
    List<Member> members = new ArrayList<>();
    state.getMembers().forEach(members::add);
    members.sort(BY_AGE);
    return members;
  }

  /** Returns the shard that holds the announcers of a member. */
  public static Lane lane(UniqueAddress member) {
    Address address = member.address();
    return new Lane(
        address.getHost().orElseThrow()
            + ":"
            + address.getPort().orElseThrow()
            + "#"
            + member.longUid());
  }

  /** The address of a member, without brackets. */
  public static String host(Member member) {
    return host(member.address());
  }

  /** The host of an actor system, without brackets; empty for this one. */
  public static String host(Address address) {
    return Hosts.bare(address.getHost().orElse(""));
  }

  /**
   * Sends {@code poll} to an actor at each change of the cluster. Akka may update {@code
   * cluster.state()} after its event, so the message is also sent every second.
   */
  public static <T> void poll(ActorContext<T> context, TimerScheduler<T> timers, T poll) {
    var changes = context.messageAdapter(ClusterDomainEvent.class, event -> poll);
    akka.cluster.typed.Cluster.get(context.getSystem())
        .subscriptions()
        .tell(Subscribe.create(changes, ClusterDomainEvent.class));
    timers.startTimerWithFixedDelay(poll, Duration.ofSeconds(1));
  }
}
