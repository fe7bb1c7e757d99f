package io.herald.actors.replication;

import akka.actor.Address;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import io.herald.actors.net.Hosts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

public final class Members {

  public static final Comparator<Member> BY_AGE =
      (one, other) -> one.isOlderThan(other) ? -1 : other.isOlderThan(one) ? 1 : 0;

  private Members() {}

  /** Returns all members, the oldest first. */
  public static List<Member> byAge(CurrentClusterState state) {
    List<Member> members = new ArrayList<>();
    state.getMembers().forEach(members::add);
    members.sort(BY_AGE);
    return members;
  }

  /** The address of a member, without brackets. */
  public static String host(Member member) {
    return host(member.address());
  }

  /** The host of an actor system, without brackets; empty for this one. */
  public static String host(Address address) {
    return Hosts.bare(address.getHost().orElse(""));
  }
}
