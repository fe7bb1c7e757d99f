package io.herald.actors.replication;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.UniqueAddress;
import io.herald.model.net.Hosts;
import io.herald.model.plan.MemberId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Utilities for the members of the Akka cluster: their order, their addresses and their IDs. */
public final class Members {

  public static final Comparator<Member> BY_AGE =
      (member, other) -> member.isOlderThan(other) ? -1 : other.isOlderThan(member) ? 1 : 0;

  private Members() {}

  /** Returns all cluster members, with the oldest first. */
  public static List<Member> byAge(CurrentClusterState state) {
    List<Member> members = new ArrayList<>();
    state.getMembers().forEach(members::add);
    members.sort(BY_AGE);
    return members;
  }

  /**
   * Returns Herald's ID for a cluster member, which is also the ID of the shard that holds the
   * member's announcers.
   */
  public static MemberId memberId(UniqueAddress member) {
    Address address = member.address();
    return new MemberId(
        address.getHost().orElseThrow()
            + ":"
            + address.getPort().orElseThrow()
            + "#"
            + member.longUid());
  }

  /** Returns the IP address of a cluster member, without the brackets around an IPv6 address. */
  public static String host(Member member) {
    return host(member.address());
  }

  /**
   * Returns the host in an Akka address, without the brackets around an IPv6 address. The result is
   * an empty string for a local address, which has no host.
   */
  public static String host(Address address) {
    return Hosts.bare(address.getHost().orElse(""));
  }

  /**
   * Makes an actor receive the message {@code poll} whenever the Akka cluster changes, and also
   * once a second. The timer is needed because Akka may update {@code cluster.state()} only after
   * it has published the event. A burst of changes causes only a few messages.
   */
  public static <T> void poll(ActorContext<T> context, TimerScheduler<T> timers, T poll) {
    ActorRef<T> self = context.getSelf();
    context.spawnAnonymous(
        ClusterChanges.create(() -> self.tell(poll)), DispatcherSelector.sameAsParent());
    timers.startTimerWithFixedDelay(poll, Duration.ofSeconds(1));
  }
}
