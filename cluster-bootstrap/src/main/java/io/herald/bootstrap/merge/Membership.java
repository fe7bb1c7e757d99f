package io.herald.bootstrap.merge;

import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import io.herald.actors.replication.Members;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.MemberId;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * A speaker's view of the members of its own cluster, in the form that {@link MergeRule} needs.
 *
 * @param members the oldest first, without those that are marked as down; empty before the speaker
 *     has joined
 */
public record Membership(MemberId self, List<Entry> members) {
  private static final Set<MemberStatus> FULL =
      Set.of(MemberStatus.up(), MemberStatus.leaving(), MemberStatus.exiting());
  private static final Set<MemberStatus> GONE = Set.of(MemberStatus.down(), MemberStatus.removed());

  /**
   * One member of this speaker's cluster.
   *
   * @param admitted whether it is a full member; false while its Akka status is Joining or WeaklyUp
   * @param seenGossip whether it is known to have seen the same version of Akka's membership gossip
   *     as this speaker
   */
  public record Entry(MemberId memberId, boolean admitted, boolean reachable, boolean seenGossip) {
    public String host() {
      return normalize(memberId.host());
    }
  }

  public Membership {
    members = List.copyOf(members);
  }

  public static Membership of(UniqueAddress self, CurrentClusterState state) {
    return new Membership(
        Members.memberId(self),
        Members.byAge(state).stream()
            .filter(member -> !GONE.contains(member.status()))
            .map(
                member ->
                    new Entry(
                        Members.memberId(member.uniqueAddress()),
                        FULL.contains(member.status()),
                        !state.unreachable().contains(member),
                        state.seenBy().contains(member.address())))
            .toList());
  }

  /**
   * Returns an IP address in its canonical text form, and a host name unchanged, so that hosts can
   * be compared as strings. Sockets, Kubernetes and Akka format the same IPv6 address differently.
   */
  static String normalize(String host) {
    return IpAddress.tryParse(host).map(IpAddress::toString).orElse(host);
  }

  public boolean hasJoined() {
    return members.stream().anyMatch(member -> member.memberId().equals(self));
  }

  /** Returns whether this speaker is a full member: its Akka status is Up, Leaving or Exiting. */
  public boolean isFullMember() {
    return members.stream().anyMatch(member -> member.memberId().equals(self) && member.admitted());
  }

  /** Returns whether this speaker is the oldest of the full members that it can reach. */
  public boolean isOldestReachable() {
    return reachableFull().stream().limit(1).anyMatch(member -> member.memberId().equals(self));
  }

  public List<Entry> reachableFull() {
    return members.stream().filter(member -> member.admitted() && member.reachable()).toList();
  }

  public Set<String> hosts() {
    return members.stream().map(Entry::host).collect(Collectors.toSet());
  }

  /**
   * Returns the description of this cluster that other speakers can request, or {@link
   * ClusterSummary#NONE} if this speaker is not a full member.
   */
  public ClusterSummary summary() {
    if (!isFullMember()) {
      return ClusterSummary.NONE;
    }
    return new ClusterSummary(identity(), memberIds(true), memberIds(false));
  }

  /**
   * Returns the identity of the cluster in which this speaker is a member, even if it is still
   * joining. The identity is derived from the ID of the oldest member.
   */
  Optional<UUID> identity() {
    return members.stream()
        .filter(member -> member.admitted() && hasJoined())
        .findFirst()
        .map(oldest -> oldest.memberId().id().getBytes(StandardCharsets.UTF_8))
        .map(UUID::nameUUIDFromBytes);
  }

  private Set<String> memberIds(boolean full) {
    return members.stream()
        .filter(member -> member.admitted() == full)
        .map(member -> member.memberId().id())
        .collect(Collectors.toSet());
  }
}
