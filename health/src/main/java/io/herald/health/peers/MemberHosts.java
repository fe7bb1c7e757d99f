package io.herald.health.peers;

import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import io.herald.actors.replication.Members;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Reads the IP addresses and the reachability of the Akka cluster's members. The failure detector
 * falls back on these for speakers from which it has never received a heartbeat.
 */
public final class MemberHosts {
  private static final Set<MemberStatus> PRESENT =
      Set.of(MemberStatus.up(), MemberStatus.leaving(), MemberStatus.exiting());

  private static final Set<MemberStatus> JOINING =
      Set.of(MemberStatus.joining(), MemberStatus.weaklyUp());

  private final Cluster cluster;

  public MemberHosts(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Returns the IP addresses of the cluster members, oldest member first. */
  public List<String> byAge() {
    return Members.byAge(cluster.state()).stream()
        .filter(member -> PRESENT.contains(member.status()))
        .map(Members::host)
        .toList();
  }

  /** Returns the IP addresses of the speakers that have asked to join, and are not admitted yet. */
  public List<String> joining() {
    return Members.byAge(cluster.state()).stream()
        .filter(member -> JOINING.contains(member.status()))
        .map(Members::host)
        .toList();
  }

  /**
   * Returns a predicate that matches an IP address unless a reachable cluster member has it. A
   * speaker at a matching address counts as down if none of its heartbeats has ever arrived. The
   * predicate matches nothing until this speaker is a member itself.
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
