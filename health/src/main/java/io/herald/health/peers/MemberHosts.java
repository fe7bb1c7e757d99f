package io.herald.health.peers;

import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import io.herald.actors.replication.Members;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** The addresses of the cluster's members, for speakers whose heartbeats never arrived. */
public final class MemberHosts {
  private static final Set<MemberStatus> PRESENT =
      Set.of(MemberStatus.up(), MemberStatus.leaving(), MemberStatus.exiting());

  private final Cluster cluster;

  public MemberHosts(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Returns the hosts of the members, the oldest first. */
  public List<String> byAge() {
    return Members.byAge(cluster.state()).stream()
        .filter(member -> PRESENT.contains(member.status()))
        .map(Members::host)
        .toList();
  }

  /**
   * Returns a test for hosts that are unreachable or not members. Their speakers count as dead if
   * they were never heard. It matches nothing until this speaker is a member itself.
   */
  public Predicate<String> lost() {
    if (!cluster.selfMember().status().equals(MemberStatus.up())) {
      return host -> false;
    }
    Set<Member> unreachable = cluster.state().getUnreachable();
    Set<String> reachable = new HashSet<>();
    for (Member member : cluster.state().getMembers()) {
      if (!unreachable.contains(member)) {
        reachable.add(Members.host(member));
      }
    }
    return host -> !reachable.contains(host);
  }
}
