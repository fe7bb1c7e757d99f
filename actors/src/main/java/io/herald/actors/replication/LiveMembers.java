package io.herald.actors.replication;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.ddata.typed.javadsl.Replicator;
import io.herald.actors.nodes.NodeFeed;
import io.herald.model.plan.MemberId;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses consistency levels for Akka Distributed Data that count only the responsive cluster
 * members. A speaker that is dead or cut off remains a member, and waiting for it would delay every
 * read and write. Gossip later delivers the writes that it has missed.
 *
 * <p>A member also counts as unresponsive if its heartbeats have stopped. These reveal a dead
 * speaker seconds before Akka marks it as unreachable, and if that speaker ran the allocator, its
 * successor reads the plan in exactly those seconds. Thread-safe.
 */
public final class LiveMembers implements Extension {

  private static final ExtensionId<LiveMembers> ID =
      new ExtensionId<>() {
        @Override
        public LiveMembers createExtension(ActorSystem<?> system) {
          return new LiveMembers(system);
        }
      };

  private final Cluster cluster;
  private final NodeFeed nodes;

  private LiveMembers(ActorSystem<?> system) {
    cluster = Cluster.get(system);
    nodes = NodeFeed.of(system);
  }

  public static LiveMembers of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Returns the IP addresses of the cluster members whose speaker process is gone: its heartbeats
   * have stopped, or they come from a new process.
   */
  public Set<String> lostHosts() {
    return nodes.current().lostHosts();
  }

  /**
   * Returns the IDs of the cluster members that Akka can reach, except those whose speaker process
   * has stopped sending heartbeats or has been replaced.
   */
  public Set<MemberId> memberIds() {
    CurrentClusterState state = cluster.state();
    Set<String> lost = lostHosts();
    return Members.byAge(state).stream()
        .filter(
            member ->
                !state.getUnreachable().contains(member) && !lost.contains(Members.host(member)))
        .map(member -> Members.memberId(member.uniqueAddress()))
        .collect(Collectors.toSet());
  }

  /** Returns the consistency level for writing to all responsive cluster members. */
  public Replicator.WriteConsistency write(Duration timeout) {
    int members = count();
    return members == 0
        ? new Replicator.WriteAll(timeout)
        : members == 1 ? Replicator.writeLocal() : new Replicator.WriteTo(members, timeout);
  }

  /** Returns the consistency level for reading from all responsive cluster members. */
  public Replicator.ReadConsistency read(Duration timeout) {
    int members = count();
    return members == 0
        ? new Replicator.ReadAll(timeout)
        : members == 1 ? Replicator.readLocal() : new Replicator.ReadFrom(members, timeout);
  }

  public Replicator.ReadConsistency readMajority(Duration timeout) {
    int members = count();
    return members == 0
        ? new Replicator.ReadMajority(timeout)
        : members == 1 ? Replicator.readLocal() : new Replicator.ReadFrom(members / 2 + 1, timeout);
  }

  /**
   * Returns the number of cluster members that are up and responsive. If no member is unresponsive,
   * it returns 0 instead, and the callers then use Akka's own levels for all members or a majority.
   */
  private int count() {
    CurrentClusterState state = cluster.state();
    Set<Member> unreachable = state.getUnreachable();
    // Do not wait for the speakers whose heartbeats have stopped. A restarted speaker still counts
    // as responsive, because it may have rejoined the cluster with the newest plan on its disk.
    Set<String> silent = nodes.current().silentHosts();
    boolean all = true;
    int members = 0;
    for (Member member : state.getMembers()) {
      boolean unresponsive = unreachable.contains(member) || silent.contains(Members.host(member));
      all &= !unresponsive;
      members += member.status().equals(MemberStatus.up()) && !unresponsive ? 1 : 0;
    }
    return all ? 0 : members;
  }
}
