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
import io.herald.model.plan.Lane;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses consistency levels that count only responsive members. A dead or cut-off speaker stays a
 * member, and waiting for it would delay every write; gossip delivers what it missed. The heartbeat
 * detects a silent speaker seconds before the cluster marks it unreachable, and the next allocator
 * reads the plan in exactly these seconds. Thread-safe.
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

  /** Returns the hosts whose speaker process is gone: they are silent, or run a new process. */
  public Set<String> lostHosts() {
    return nodes.current().lostHosts();
  }

  /** Returns the lanes of the members that respond. */
  public Set<Lane> lanes() {
    CurrentClusterState state = cluster.state();
    Set<String> lost = lostHosts();
    return Members.byAge(state).stream()
        .filter(
            member ->
                !state.getUnreachable().contains(member) && !lost.contains(Members.host(member)))
        .map(member -> Members.lane(member.uniqueAddress()))
        .collect(Collectors.toSet());
  }

  /** Returns the consistency for writing to all reachable members. */
  public Replicator.WriteConsistency write(Duration timeout) {
    int members = count();
    return members == 0
        ? new Replicator.WriteAll(timeout)
        : members == 1 ? Replicator.writeLocal() : new Replicator.WriteTo(members, timeout);
  }

  /** Returns the consistency for reading from all reachable members. */
  public Replicator.ReadConsistency read(Duration timeout) {
    int members = count();
    return members == 0
        ? new Replicator.ReadAll(timeout)
        : members == 1 ? Replicator.readLocal() : new Replicator.ReadFrom(members, timeout);
  }

  /** Returns the consistency for reading from a majority of the reachable members. */
  public Replicator.ReadConsistency readMajority(Duration timeout) {
    int members = count();
    return members == 0
        ? new Replicator.ReadMajority(timeout)
        : members == 1 ? Replicator.readLocal() : new Replicator.ReadFrom(members / 2 + 1, timeout);
  }

  /** Returns the number of reachable members, or 0 if all are reachable. */
  private int count() {
    CurrentClusterState state = cluster.state();
    Set<Member> unreachable = state.getUnreachable();
    // A restarted speaker still counts: it may have rejoined, with the newest plan on disk.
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
