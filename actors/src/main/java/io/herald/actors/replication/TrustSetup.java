package io.herald.actors.replication;

import akka.actor.ClassicActorSystemProvider;
import akka.actor.setup.Setup;
import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import io.herald.actors.nodes.HeartbeatTrust;
import io.herald.model.net.IpAddress;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * An Akka {@link Setup} that gives all parts of a speaker's actor system the same {@link
 * HeartbeatTrust}, which decides when UDP heartbeats overrule Akka's failure detector.
 */
public final class TrustSetup extends Setup {
  private final HeartbeatTrust trust;

  public TrustSetup(HeartbeatTrust trust) {
    this.trust = trust;
  }

  /**
   * Returns the instance with which the actor system was started. Without one, it returns an
   * instance that has seen no heartbeats, and so never overrules Akka's failure detector.
   */
  public static TrustSetup of(ClassicActorSystemProvider system) {
    return system
        .classicSystem()
        .settings()
        .setup()
        .get(TrustSetup.class)
        .orElseGet(() -> new TrustSetup(new HeartbeatTrust(System::nanoTime)));
  }

  public HeartbeatTrust trust() {
    return trust;
  }

  /**
   * Returns the members that Akka lists as unreachable, except those whose UDP heartbeats arrive
   * during the grace period after a partition. Call this method regularly, also while all members
   * are reachable, because it tracks how long each member has been listed.
   */
  public Set<Member> unreachable(CurrentClusterState state) {
    Set<Member> marked = state.getUnreachable();
    trust.retainMarks(
        marked.stream().flatMap(member -> address(member).stream()).collect(Collectors.toSet()));
    return marked.stream()
        .filter(member -> address(member).filter(trust::overrulesMark).isEmpty())
        .collect(Collectors.toSet());
  }

  public boolean hasRecentHeartbeat(Member member) {
    return address(member).filter(trust::hasRecentHeartbeat).isPresent();
  }

  private static Optional<IpAddress> address(Member member) {
    return IpAddress.tryParse(Members.host(member));
  }
}
